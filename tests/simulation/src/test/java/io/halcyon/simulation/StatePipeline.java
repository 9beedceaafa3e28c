package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.placement.Placer;
import io.halcyon.node.rebalance.TokenMover;
import io.halcyon.node.system.StateRecords;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.state.ClusterDeltas;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// Passes each cluster state change through the stored records to a node and a router, and counts
/// the bytes.
final class StatePipeline implements Placer.Records, TokenMover.Records {
  /// Bytes per change.
  ///
  /// @param sent the bytes sent to one process that follows every change
  record Costs(LongSummaryStatistics proposed, LongSummaryStatistics sent) {
    Costs() {
      this(new LongSummaryStatistics(), new LongSummaryStatistics());
    }
  }

  final ClusterView leader = new ClusterView();
  final io.halcyon.router.shardmap.ClusterView router =
      new io.halcyon.router.shardmap.ClusterView();

  private final RandomGenerator random;
  private final Map<ByteString, ByteString> store = new HashMap<>();
  private StateRecords records = StateRecords.NONE;
  // The state of a node that receives changes only when it renews its lease.
  private ClusterState lagging = ClusterState.getDefaultInstance();
  private Costs costs = new Costs();

  StatePipeline(ClusterState initial, RandomGenerator random) {
    this.random = random;
    commit(initial);
    costs = new Costs();
  }

  @Override
  public ClusterState current() {
    return records.state();
  }

  @Override
  public ClusterState change(UnaryOperator<ClusterState> change) {
    ClusterState next = change.apply(current());
    if (!next.equals(current())) {
      commit(next.toBuilder().setVersion(current().getVersion() + 1).build());
    }
    return current();
  }

  private void commit(ClusterState next) {
    ClusterState before = current();
    Map<ByteString, ByteString> writes = records.writes(next);
    store.putAll(writes);
    costs.proposed().accept(bytes(writes));
    boolean restarted = random.nextInt(100) == 0;
    records =
        (restarted ? StateRecords.NONE : records)
            .read(stored(StateRecords.HEAD), () -> List.of(stored(StateRecords.SNAPSHOT)));
    requireSame("system shard", current(), next);
    leader.offer(current());

    ClusterState message = ClusterDeltas.encode(before, current());
    costs.sent().accept(message.getSerializedSize());
    router.accept(ClusterDeltas.decode(router.current().state(), message));
    if (random.nextInt(10) == 0) {
      lagging = ClusterDeltas.decode(lagging, leader.updateFrom(lagging.getVersion()));
      requireSame("lagging node", lagging, next);
    }
  }

  /// Checks the router's copy, and returns the costs since the last call.
  Costs takeCosts() {
    requireSame("router", router.current().state(), current());
    Costs taken = costs;
    costs = new Costs();
    return taken;
  }

  int storedBytes() {
    return bytes(store);
  }

  private ByteString stored(ByteString key) {
    return Objects.requireNonNull(store.get(key));
  }

  private static int bytes(Map<ByteString, ByteString> values) {
    return values.values().stream().mapToInt(ByteString::size).sum();
  }

  /// Compares two states without printing them, because they take megabytes.
  private static void requireSame(String where, ClusterState actual, ClusterState expected) {
    assertThat(actual.equals(expected))
        .as("%s has version %d", where, expected.getVersion())
        .isTrue();
  }
}
