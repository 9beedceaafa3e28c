package io.halcyon.txn.floor;

import io.halcyon.core.id.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The nodes that grant timestamp leases (rule C4). A lease and the floor each need a quorum of
/// them, and any two quorums intersect.
///
/// The set changes through a joint configuration, in which a quorum is a majority of the old set
/// and a majority of the new one (Ongaro and Ousterhout 2014, section 6). Only committed
/// configurations circulate, so a node adopts any with a greater epoch.
///
/// @param epoch grows with every change
/// @param current empty only in {@link #NONE}, which a process has until it learns the grantors
/// @param next the new set during a change, otherwise empty
/// @param minHlc at or above everything shown without a majority of `current`
public record Grantors(long epoch, List<NodeId> current, List<NodeId> next, long minHlc) {
  public static final Grantors NONE = new Grantors(0, List.of(), List.of(), 0);

  public Grantors {
    current = current.stream().sorted().toList();
    next = next.stream().sorted().toList();
  }

  /// Returns whether the grantors are known.
  public boolean enabled() {
    return epoch > 0;
  }

  public boolean joint() {
    return !next.isEmpty();
  }

  /// Returns the nodes of both sets.
  public List<NodeId> all() {
    return joint() ? Stream.concat(current.stream(), next.stream()).distinct().toList() : current;
  }

  /// Returns the joint configuration that begins a change to `target`.
  public Grantors changingTo(List<NodeId> target) {
    return new Grantors(epoch + 1, current, target, minHlc);
  }

  /// Returns the configuration that ends this joint one; see {@link GrantorChange}.
  public Grantors completed(long hlc) {
    return new Grantors(epoch + 1, next, List.of(), Math.max(minHlc, hlc));
  }

  /// Returns the greatest value that a quorum has reached; `Long.MAX_VALUE` without grantors.
  long quorumValue(ToLongFunction<NodeId> value) {
    return Math.min(majorityValue(current, value), majorityValue(next, value));
  }

  private static long majorityValue(List<NodeId> nodes, ToLongFunction<NodeId> value) {
    if (nodes.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long[] values = new long[nodes.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value.applyAsLong(nodes.get(i));
    }
    Arrays.sort(values);
    return values[(values.length - 1) / 2];
  }
}
