package io.halcyon.sql.catalog.store;

import java.util.List;

/// The services of a session that knows where colocation groups are.
public interface ColocationListing {
  /// Returns the shard of each colocation group, by the group's number.
  List<Integer> colocationShards();
}
