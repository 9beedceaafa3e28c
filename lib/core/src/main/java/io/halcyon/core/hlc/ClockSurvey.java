package io.halcyon.core.hlc;

import io.halcyon.core.runtime.Lists;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// The clocks of the nodes at one moment, and what a majority of them agrees on. Immutable.
///
/// The voters are the nodes with a replica of the system shard: a cluster that can serve has a
/// quorum of them.
///
/// @param nodes one reading of each node that has answered; a node's own is among them
/// @param quorum how many voters make a majority
public record ClockSurvey(List<Vote> nodes, int quorum) {
  /// One node's reading.
  ///
  /// @param own whether it is that of the process that asks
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

  /// Returns whether a quorum of the voters' wall clocks, and half of all, are near `millis`.
  boolean wallsAgreeOn(long millis, long toleranceMillis) {
    List<Vote> near =
        Lists.filter(
            nodes, node -> Math.abs(node.reading().wallMillis() - millis) <= toleranceMillis);
    return near.stream().filter(Vote::voter).count() >= quorum && 2 * near.size() >= nodes.size();
  }

  /// Returns the time at which a cluster begins in which no node has a time yet: the wall clock of
  /// the majority, unless the majority's stored bounds lie ahead of that. Empty while there is no
  /// majority for either.
  ///
  /// @param ownWallMillis preferred to the others' if the majority agrees with it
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
