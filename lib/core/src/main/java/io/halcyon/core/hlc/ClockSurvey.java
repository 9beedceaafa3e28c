package io.halcyon.core.hlc;

import io.halcyon.core.runtime.Lists;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// The clock readings of the nodes at one moment, from which the majority's time is derived.
/// Immutable.
///
/// The voters are the nodes with a replica of the system shard. An available cluster has a quorum
/// of them.
///
/// @param nodes one reading for each node that responded, including the local node
/// @param quorum the number of voters that form a majority
public record ClockSurvey(List<Vote> nodes, int quorum) {
  /// One node's reading.
  ///
  /// @param own whether the reading is the local process's
  public record Vote(ClockReading reading, boolean voter, boolean own) {}

  public ClockSurvey {
    nodes = List.copyOf(nodes);
  }

  /// Returns the cluster times of the nodes that have one, in ascending order.
  long[] times(boolean withOwn) {
    return nodes.stream()
        .filter(node -> node.reading().checked() && (withOwn || !node.own()))
        .mapToLong(node -> node.reading().timeMillis())
        .sorted()
        .toArray();
  }

  /// Returns whether the wall clocks of a quorum of voters, and of at least half of all nodes, are
  /// near `millis`.
  boolean wallsAgreeOn(long millis, long toleranceMillis) {
    List<Vote> near =
        Lists.filter(
            nodes, node -> Math.abs(node.reading().wallMillis() - millis) <= toleranceMillis);
    return near.stream().filter(Vote::voter).count() >= quorum && 2 * near.size() >= nodes.size();
  }

  /// Returns the initial time of a cluster in which no node has a cluster time yet. This is the
  /// majority's wall clock, unless the majority's persisted bounds are ahead of it. Returns empty
  /// while there is no majority for either.
  ///
  /// @param ownWallMillis the local wall clock, which is preferred if the majority agrees with it
  OptionalLong startTime(long ownWallMillis, long toleranceMillis) {
    OptionalLong wall =
        LongStream.concat(
                LongStream.of(ownWallMillis),
                nodes.stream().mapToLong(node -> node.reading().wallMillis()).sorted())
            .filter(millis -> wallsAgreeOn(millis, toleranceMillis))
            .findFirst();
    if (wall.isEmpty()) {
      return wall;
    }
    long[] bounds =
        nodes.stream()
            .filter(Vote::voter)
            .mapToLong(node -> node.reading().timeMillis())
            .sorted()
            .toArray();
    long latest = wall.getAsLong() + toleranceMillis;
    long ahead = Arrays.stream(bounds).filter(bound -> bound > latest).count();
    if (bounds.length - ahead >= quorum) {
      return wall;
    }
    // One node's bound must not take the whole cluster into the future.
    return ahead >= quorum ? OptionalLong.of(bounds[quorum - 1]) : OptionalLong.empty();
  }
}
