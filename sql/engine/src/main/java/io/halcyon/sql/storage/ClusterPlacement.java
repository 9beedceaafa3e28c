package io.halcyon.sql.storage;

import io.halcyon.sql.catalog.PlacementOptions;
import java.util.List;

/// The cluster's placement groups. Thread-safe. Calls block, and throw `HalcyonException` if the
/// cluster does not answer in time.
public interface ClusterPlacement {
  /// The rule of one group.
  ///
  /// @param problem empty if it is met
  record Rule(int group, String name, PlacementOptions options, String problem) {}

  /// Returns the rules as this process last heard of them. Never blocks.
  List<Rule> rules();

  /// @throws io.halcyon.sql.error.SqlError 22023 if the cluster's nodes cannot meet a rule
  void check(PlacementOptions options);

  /// Creates a group or changes its rule, and returns its number when its shards serve.
  ///
  /// @param group 0 for a new one
  /// @throws io.halcyon.sql.error.SqlError as {@link #check}
  int define(String name, int group, PlacementOptions options);

  /// Deletes a group's shards with their data, once that can no longer be read. Idempotent.
  void drop(int group);
}
