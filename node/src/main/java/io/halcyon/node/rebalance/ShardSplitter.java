package io.halcyon.node.rebalance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensRequest.Step;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardSplit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the recorded split, at the system shard's leader.
///
/// | cluster state | step | then |
/// |---|---|---|
/// | child not on the ring | the parent's replicas flush, and its leader commits the split entry | publish the ring |
/// | child on the ring | wait until the child has committed an entry | remove the record |
///
/// A split is never undone and each step may be repeated, so a successor needs no fencing against a
/// deposed driver. {@link #round} is called by one thread at a time.
public final class ShardSplitter {
  private static final Logger log = LoggerFactory.getLogger(ShardSplitter.class);
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final int TRIES = 40;
  private static final int FLUSH_SECONDS_MAX = 2;

  private final TokenMover.Records records;
  private final MoveCalls calls;

  public ShardSplitter(TokenMover.Records records, Peers peers) {
    this.records = records;
    this.calls = new MoveCalls(peers);
  }

  /// Finishes the split in progress. After repeated failures, leaves it to the next call.
  public void round() {
    int failures = 0;
    for (ClusterState state = records.current(); state.hasSplit(); state = records.current()) {
      try {
        if (ShardSplits.isPublished(state)) {
          finish(state);
        } else {
          if (failures == 0) {
            flush(state);
          }
          commit(state);
        }
      } catch (HalcyonException e) {
        if (++failures == TRIES) {
          log.atInfo()
              .addKeyValue("shard", new ShardId(state.getSplit().getParent()))
              .addKeyValue("failure", e.failure().message())
              .log("split is waiting");
          return;
        }
        RecordCopy.pause(PAUSE);
      }
    }
  }

  /// Flushes the parent's replicas, so that the split entry has little left to flush. A replica
  /// that misses this only takes longer.
  private void flush(ClusterState state) {
    int parent = state.getSplit().getParent();
    CompletableFuture.allOf(
            MoveCalls.hosts(state, parent).stream()
                .map(host ->
                    CompletableFuture.supplyAsync(
                        () ->
                            calls.callNode(
                                host.getRpcAddress(), parent, request(Step.PREPARE_SPLIT)),
                        Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new))
        .orTimeout(FLUSH_SECONDS_MAX, TimeUnit.SECONDS)
        .exceptionally(e -> {
          log.atDebug().setCause(e).log("a replica did not flush before the split");
          return null;
        })
        .join();
  }

  private void commit(ClusterState state) {
    ShardSplit split = state.getSplit();
    var _ =
        calls.callLeader(
            state,
            split.getParent(),
            request(Step.SPLIT).setChild(split.getChild()).setRing(ShardSplits.ownership(state)));
    records.change(now -> ShardSplits.published(now, split));
  }

  private void finish(ClusterState state) {
    ShardSplit split = state.getSplit();
    var _ = calls.callLeader(state, split.getChild(), request(Step.CONFIRM_SPLIT));
    records.change(now -> ShardSplits.finished(now, split));
    log.atInfo()
        .addKeyValue("shard", new ShardId(split.getParent()))
        .addKeyValue("child", new ShardId(split.getChild()))
        .log("shard split");
  }

  private static MoveTokensRequest.Builder request(Step step) {
    return MoveTokensRequest.newBuilder().setStep(step);
  }
}
