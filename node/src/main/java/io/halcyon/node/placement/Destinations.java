package io.halcyon.node.placement;

import io.halcyon.proto.v1.ShardRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/// Chooses the node for another replica of a shard. The node must have the labels of the shard's
/// rule, and room. Then spread over zones counts most, then easy room, then the copyset, then the
/// fewest replicas.
record Destinations(Layout layout, Headroom headroom) {
  /// Returns the best node for a replica beside those on `others`.
  Optional<Long> best(ShardRecord shard, Collection<Long> others) {
    return best(shard, others, node -> headroom.fits(node, shard.getId()));
  }

  /// As {@link #best(ShardRecord, Collection)}, with another test for room.
  Optional<Long> best(ShardRecord shard, Collection<Long> others, LongPredicate hasRoom) {
    List<Long> hosts = Layout.hosts(shard);
    return layout.targets(shard.getGroup()).stream()
        .filter(node -> !others.contains(node) && !hosts.contains(node) && hasRoom.test(node))
        .max(
            Comparator.<Long>comparingLong(
                    node -> layout.score(shard.getGroup(), Layout.with(others, node)))
                .thenComparing(node -> headroom.fitsEasily(node, shard.getId()))
                .thenComparing(shard.getCopysetList()::contains)
                .thenComparing(Comparator.comparingInt(layout::load).reversed())
                .thenComparing(Comparator.reverseOrder()));
  }
}
