package io.halcyon.sql.storage;

import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.StorageLocation;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The cluster's placement groups and colocation groups. Thread-safe. Calls block, and throw
/// `HalcyonException` if the cluster does not respond in time.
public interface ClusterPlacement {
  /// The placement rule of one group.
  ///
  /// @param problem why the rule is not satisfied; empty if it is
  record Rule(int group, String name, PlacementOptions options, String problem) {}

  /// Returns this process's cached copy of the rules. Never blocks.
  List<Rule> rules();

  /// Returns the shard of each colocation group, by the group's number, as this process knows it.
  /// Never blocks.
  List<Integer> colocationShards();

  /// Returns the approximate size of the colocation groups that have data, by their numbers. The
  /// groups of a node that does not respond within a second are left out.
  Map<Integer, Long> colocatedBytes();

  /// @throws io.halcyon.sql.error.SqlError 22023 if the cluster's nodes cannot meet a rule
  void check(PlacementOptions options);

  /// @throws io.halcyon.sql.error.SqlError 22023 if the nodes have no room for all these new rules
  void checkRoomForNew(List<PlacementOptions> rules);

  /// @throws io.halcyon.sql.error.SqlError 22023 if a group's shards would not fit under a rule
  void checkRoomFor(int group, PlacementOptions options);

  /// Asks the nodes that store some locations whether their disks have room for more data.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53100 if one is nearly full
  void checkDiskSpace(Set<StorageLocation> locations);

  /// Creates a group or changes its rule, and returns its number once its shards serve requests.
  ///
  /// @param group 0 for a new group
  /// @throws io.halcyon.sql.error.SqlError as {@link #check}
  int define(String name, int group, PlacementOptions options);

  /// Deletes a group's shards and their data, once the data can no longer be read. Idempotent.
  void drop(int group);
}
