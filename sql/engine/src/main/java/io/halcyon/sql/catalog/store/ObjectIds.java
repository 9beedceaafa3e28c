package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.storage.Storage;

/// Allocates ids for the objects that one transaction creates. The ids are taken in separate
/// transactions, so that concurrent DDL does not contend on the counter. The batch size grows with
/// the number of ids used. Unused ids are lost, unless {@link SpareObjectIds} passes them on. Owned
/// by one thread at a time.
public final class ObjectIds {
  private static final int AHEAD_MAX = 64;

  private final Storage storage;
  private int next;
  private int end;
  private int used;
  private int expected;
  // The preallocated storage ids for colocated tables, and the location that they were taken for.
  private StorageLocation colocation = StorageLocation.SPREAD;
  private int nextColocated;
  private int endColocated;
  private int usedColocated;
  private boolean expectsColocated;

  ObjectIds(Storage storage) {
    this.storage = storage;
  }

  /// Hints that about `count` ids will be needed.
  public void expect(int count) {
    expected = Math.max(expected, count);
  }

  void forgetHints() {
    expected = 0;
    expectsColocated = false;
  }

  /// Allocates consecutive ids, and returns the first.
  public int take(int count) {
    if (end - next < count) {
      int taken = Math.max(count, Math.min(Math.max(used, expected), AHEAD_MAX));
      int colocated = expectsColocated && nextColocated == endColocated ? colocatedAhead() : 0;
      Firsts firsts =
          storage.transact(transaction ->
              new Firsts(
                  CatalogStore.allocateIds(transaction, taken),
                  colocated == 0
                      ? nextColocated
                      : StorageIdAllocator.allocate(transaction, colocation, colocated)));
      next = firsts.object();
      end = next + taken;
      if (colocated > 0) {
        nextColocated = firsts.storage();
        endColocated = nextColocated + colocated;
      }
    }
    expectsColocated = false;
    used = Math.min(used + count, AHEAD_MAX);
    next += count;
    return next - count;
  }

  private record Firsts(int object, int storage) {}

  /// Hints that a storage id for a colocated table will be needed after the next object id, so that
  /// one transaction allocates both.
  public void expectColocated(StorageLocation location) {
    switchTo(location);
    expectsColocated = true;
  }

  /// Allocates a storage id for a colocated table.
  public int takeColocated(StorageLocation location) {
    switchTo(location);
    if (nextColocated == endColocated) {
      int taken = colocatedAhead();
      nextColocated =
          storage.transact(
              transaction -> StorageIdAllocator.allocate(transaction, location, taken));
      endColocated = nextColocated + taken;
    }
    usedColocated++;
    return nextColocated++;
  }

  private void switchTo(StorageLocation location) {
    if (!location.equals(colocation)) {
      colocation = location;
      nextColocated = endColocated;
    }
  }

  private int colocatedAhead() {
    return Math.clamp(usedColocated, 1, AHEAD_MAX);
  }

  /// Discards the preallocated ids when the transaction switches to another catalog. A restored
  /// catalog may already use them.
  public void discardPreallocated() {
    next = end;
  }
}
