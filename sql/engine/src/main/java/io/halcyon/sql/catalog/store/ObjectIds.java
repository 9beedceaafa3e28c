package io.halcyon.sql.catalog.store;

import io.halcyon.sql.storage.Storage;

/// Ids for the objects that one transaction makes. They are taken in transactions of their own, so
/// that those who make objects are not in each other's way; the more it has needed, the more at
/// once. What is not used is lost. Owned by one thread.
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

  /// About so many are about to be taken.
  public void expect(int count) {
    expected = Math.max(expected, count);
  }

  /// Returns the first of some that follow each other.
  public int take(int count) {
    if (end - next < count) {
      int taken = Math.max(count, Math.min(Math.max(used, expected), AHEAD_MAX));
      next = storage.transact(apart -> CatalogStore.takeIds(apart, taken));
      end = next + taken;
    }
    used += count;
    next += count;
    return next - count;
  }

  /// The transaction goes by another catalog: if that was restored, it may have those taken ahead.
  public void forget() {
    next = end;
  }
}
