package io.halcyon.router.admin;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.ClusterPlacement;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The cluster's placement rules as SQL sees them. Thread-safe; blocks.
public record SqlPlacement(PlacementRules cluster) implements ClusterPlacement {
  @Override
  public List<Rule> rules() {
    return cluster.list().stream()
        .map(rule ->
            new Rule(
                rule.group(),
                rule.name(),
                new PlacementOptions(rule.labels(), rule.leaderZone()),
                rule.problem()))
        .toList();
  }

  @Override
  public List<Integer> colocationShards() {
    return cluster.colocationShards();
  }

  @Override
  public Map<Integer, Long> colocatedBytes() {
    return cluster.colocatedBytes();
  }

  @Override
  public void check(PlacementOptions options) {
    translating(() -> cluster.check(options.labels(), options.leaderZone()));
  }

  @Override
  public void checkRoomForNew(List<PlacementOptions> rules) {
    translating(() -> cluster.checkRoomForNew(Lists.map(rules, PlacementOptions::labels)));
  }

  @Override
  public void checkRoomFor(int group, PlacementOptions options) {
    translating(() -> cluster.checkRoomFor(group, options.labels()));
  }

  @Override
  public void checkDiskSpace(Set<StorageLocation> locations) {
    List<Integer> colocationShards = cluster.colocationShards();
    List<Long> full =
        cluster.fullNodes(shard ->
            Lists.any(
                locations,
                location ->
                    location.colocated()
                        ? shard.getId() == colocationShards.get(location.colocationGroup())
                        : shard.getGroup() == location.group()));
    if (!full.isEmpty()) {
      throw new SqlError(
              SqlState.DISK_FULL,
              "the disk of node %d is over %.0f%% full"
                  .formatted(full.getFirst(), 100 * DiskLimits.REPAIR))
          .withHint("Enlarge its volume, or add nodes.");
    }
  }

  private static void translating(Runnable check) {
    try {
      check.run();
    } catch (HalcyonException e) {
      throw translated(e);
    }
  }

  @Override
  public int define(String name, int group, PlacementOptions options) {
    try {
      return cluster.define(name, group, options.labels(), options.leaderZone());
    } catch (HalcyonException e) {
      throw translated(e);
    }
  }

  @Override
  public void drop(int group) {
    cluster.drop(group);
  }

  private static RuntimeException translated(HalcyonException e) {
    return e.failure() instanceof Failure.Invalid(String detail)
        ? new SqlError(SqlState.INVALID_PARAMETER_VALUE, detail)
        : e;
  }
}
