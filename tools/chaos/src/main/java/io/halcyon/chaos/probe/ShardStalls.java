package io.halcyon.chaos.probe;

import io.halcyon.chaos.cluster.Topology;
import io.halcyon.chaos.nemesis.Impact;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The longest stall of the shards that a fault affected, and of the others.
///
/// A stall runs from the start of a read or write until it, or a later one of its lane, succeeds.
public record ShardStalls(Group affected, Group unaffected) {
  /// Some shards and their longest stall.
  ///
  /// @param longest empty if none of them was probed, as the system shard never is
  public record Group(List<Integer> shards, Optional<Duration> longest) {
    public Group {
      shards = shards.stream().sorted().toList();
    }

    /// Returns the shards as `s1 s3`.
    public String names() {
      return shards.isEmpty()
          ? "none"
          : shards.stream().map(shard -> "s" + shard).collect(Collectors.joining(" "));
    }
  }

  /// Calls through a router that the fault hit say nothing about an unaffected shard, and are left
  /// out.
  ///
  /// @param lanes by their number in the samples
  /// @param samples of each lane in order
  public static ShardStalls of(
      Impact impact,
      Topology topology,
      List<Probe.Lane> lanes,
      List<Sample> samples,
      long fromNanos,
      long untilNanos) {
    Map<Integer, List<Sample>> byLane =
        samples.stream()
            .filter(each -> each.toNanos() >= fromNanos && each.fromNanos() <= untilNanos)
            .collect(Collectors.groupingBy(Sample::lane));
    List<Duration> affected = new ArrayList<>();
    List<Duration> unaffected = new ArrayList<>();
    for (int i = 0; i < lanes.size(); i++) {
      List<Sample> own = byLane.getOrDefault(i, List.of());
      Duration stall =
          Duration.ofNanos(
              Math.max(
                  longestNanos(own, true, fromNanos, untilNanos),
                  longestNanos(own, false, fromNanos, untilNanos)));
      if (impact.shards().contains(topology.shardOf(lanes.get(i).key()))) {
        affected.add(stall);
      } else if (!impact.routers().contains(lanes.get(i).router())) {
        unaffected.add(stall);
      }
    }
    List<Integer> others =
        topology.shards().stream()
            .map(Topology.Shard::id)
            .filter(id -> !impact.shards().contains(id))
            .toList();
    return new ShardStalls(
        new Group(List.copyOf(impact.shards()), affected.stream().max(Duration::compareTo)),
        new Group(others, unaffected.stream().max(Duration::compareTo)));
  }

  private static long longestNanos(
      List<Sample> lane, boolean write, long fromNanos, long untilNanos) {
    List<Sample> calls = lane.stream().filter(each -> each.write() == write).toList();
    long longest = 0;
    long since = fromNanos;
    boolean stalled = calls.isEmpty();
    for (Sample call : calls) {
      if (!stalled) {
        since = Math.max(fromNanos, call.fromNanos());
      }
      longest = Math.max(longest, call.toNanos() - since);
      stalled = !call.ok();
    }
    return stalled ? Math.max(longest, untilNanos - since) : longest;
  }
}
