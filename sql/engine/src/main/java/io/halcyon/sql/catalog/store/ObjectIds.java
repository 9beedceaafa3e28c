package io.halcyon.sql.catalog.store;

import io.halcyon.sql.storage.Storage;

/// Allocates ids for the objects that one transaction creates. The ids are taken in separate
/// transactions, so that concurrent DDL does not contend on the counter. The batch size grows with
/// the number of ids used. Unused ids are lost. Owned by one thread.
public final class ObjectIds {
  private static final int AHEAD_MAX = 64;

  private final Storage storage;
  private int next;
  private int end;
  private int used;
  private int expected;

  public ObjectIds(Storage storage) {
    this.storage = storage;
  }

  /// Hints that about `count` ids will be needed.
  public void expect(int count) {
    expected = Math.max(expected, count);
  }

  /// Allocates consecutive ids, and returns the first.
  public int take(int count) {
    if (end - next < count) {
      int taken = Math.max(count, Math.min(Math.max(used, expected), AHEAD_MAX));
      next = storage.transact(transaction -> CatalogStore.allocateIds(transaction, taken));
      end = next + taken;
    }
    used += count;
    next += count;
    return next - count;
  }

  /// Discards the preallocated ids when the transaction switches to another catalog. A restored
  /// catalog may already use them.
  public void discardPreallocated() {
    next = end;
  }
}
