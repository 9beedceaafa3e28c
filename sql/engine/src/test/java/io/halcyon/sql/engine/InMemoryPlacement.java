package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.ClusterPlacement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// The placement rules of a cluster that has nodes in some regions.
public final class InMemoryPlacement implements ClusterPlacement {
  final Set<String> regions = new HashSet<>(Set.of("eu", "us"));

  /// Whether changes reach the cluster.
  public volatile boolean reachable = true;

  /// Whether the nodes' disks are nearly full.
  public volatile boolean diskFull;

  /// Over how many shards the colocation groups are dealt out.
  public volatile int shards = 1;

  /// The sizes that the colocation groups report.
  public final Map<Integer, Long> groupBytes = new ConcurrentSkipListMap<>();

  private final Map<Integer, Rule> rules = new ConcurrentSkipListMap<>();
  private final AtomicInteger lastGroup = new AtomicInteger();

  @Override
  public List<Rule> rules() {
    return List.copyOf(rules.values());
  }

  @Override
  public List<Integer> colocationShards() {
    return IntStream.range(0, ColocationGroups.COUNT).mapToObj(group -> group % shards).toList();
  }

  @Override
  public Map<Integer, Long> colocatedBytes() {
    return Map.copyOf(groupBytes);
  }

  @Override
  public void checkRoomForNew(List<PlacementOptions> rules) {}

  @Override
  public void checkRoomFor(int group, PlacementOptions options) {}

  @Override
  public void checkDiskSpace(Set<StorageLocation> locations) {
    if (diskFull) {
      throw new SqlError(SqlState.DISK_FULL, "the disk is full");
    }
  }

  @Override
  public void check(PlacementOptions options) {
    String region = options.labels().get("region");
    if (region != null && !regions.contains(region)) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "no nodes in " + region);
    }
  }

  @Override
  public int define(String name, int group, PlacementOptions options) {
    requireReachable();
    check(options);
    int number = group == 0 ? lastGroup.incrementAndGet() : group;
    rules.put(number, new Rule(number, name, options, ""));
    return number;
  }

  @Override
  public void drop(int group) {
    requireReachable();
    rules.remove(group);
  }

  private void requireReachable() {
    if (!reachable) {
      throw new HalcyonException(new Failure.Unavailable("no system leader"));
    }
  }
}
