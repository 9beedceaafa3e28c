package io.halcyon.sql.catalog.store;

import java.util.Map;

/// The measured size of tables, materialized views and indexes, in one replica.
///
/// @param byDatabase bytes by database id
/// @param byOwner bytes by the id of the role that owns the tables. A role with a limit on them is
///   also charged for its keys; see {@link KeyQuotas}
public record StoredBytes(Map<Integer, Long> byDatabase, Map<Integer, Long> byOwner) {
  public StoredBytes {
    byDatabase = Map.copyOf(byDatabase);
    byOwner = Map.copyOf(byOwner);
  }

  public long ofDatabase(int id) {
    return byDatabase.getOrDefault(id, 0L);
  }

  public long ofRole(int id) {
    return byOwner.getOrDefault(id, 0L);
  }
}
