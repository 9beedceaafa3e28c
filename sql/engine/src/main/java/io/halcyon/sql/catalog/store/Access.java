package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.CatalogSnapshot;

/// What a role may do with an object, which transactions rely on and other transactions revoke
/// (docs/internals/catalog-and-ddl.md#revocations).
///
/// @param object the id of an object, of a role that this one may assume, or {@link #ATTRIBUTES}
record Access(int role, int object) {
  /// Stands for the role's existence and its attributes.
  static final int ATTRIBUTES = CatalogSnapshot.CLUSTER;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
  private static final int HASH_BITS = 30;

  /// Returns the id of its metadata lock and its read version, which no object has. Routers must
  /// agree on it. Two accesses with the same id cause a needless wait.
  int id() {
    long hash = (((long) role << Integer.SIZE) | object) * GOLDEN_RATIO;
    return StorageIdAllocator.FIRST + (int) (hash >>> (Long.SIZE - HASH_BITS));
  }
}
