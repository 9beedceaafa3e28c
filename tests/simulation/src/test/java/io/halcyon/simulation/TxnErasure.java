package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.TxnRef;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Repeatedly runs the parts of an erasure that affect transactions: the fence, and then the
/// removal of commit records (docs/internals/erasure.md). The grace period is short enough to
/// affect running transactions.
final class TxnErasure {
  private static final List<ShardId> SHARDS =
      List.of(SimulatedCluster.FIRST, SimulatedCluster.SECOND);

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final SimulatedProcess process;

  /// One erasure. Late responses go to the run that sent the request.
  private static final class Run {
    private final long horizonMillis;
    private final long epoch;
    private final Set<ShardId> fenced = new HashSet<>();
    private final Set<ShardId> swept = new HashSet<>();
    private boolean sweeping;

    Run(long horizonMillis, long epoch) {
      this.horizonMillis = horizonMillis;
      this.epoch = epoch;
    }

    boolean covers(TxnRef txn) {
      return txn.id().request().createdMillis() < horizonMillis;
    }
  }

  TxnErasure(SimulatedCluster cluster, TxnSimulationContext context, SimulatedProcess process) {
    this.cluster = cluster;
    this.context = context;
    this.process = process;
  }

  void start() {
    long now = VirtualClock.EPOCH_MILLIS + cluster.scheduler().now() / Scheduler.MILLI;
    later(
        new Run(now - cluster.scheduler().random().nextInt(100), context.ring().current().epoch()));
  }

  private void later(Run run) {
    cluster.scheduler().after(cluster.scheduler().between(5, 60), process, () -> step(run));
  }

  private void step(Run run) {
    boolean moved = context.ring().move() != null || context.ring().current().epoch() != run.epoch;
    if (run.sweeping ? run.swept.containsAll(SHARDS) : moved) {
      start();
      return;
    }
    run.sweeping = run.fenced.containsAll(SHARDS);
    for (ShardId shard : SHARDS) {
      for (NodeId voter : cluster.voters(shard)) {
        NodeProcess node = cluster.machine(voter).running();
        TxnReplica replica = node == null ? null : node.txnReplica(shard);
        if (node != null && replica != null) {
          node.later(() -> atReplica(run, shard, replica));
        }
      }
    }
    later(run);
  }

  private void atReplica(Run run, ShardId shard, TxnReplica replica) {
    if (!replica.leads() || replica.ownership().busy()) {
      return;
    }
    if (run.sweeping) {
      sweep(run, shard, replica);
    } else if (!run.fenced.contains(shard)) {
      fence(run, shard, replica);
    }
  }

  private void fence(Run run, ShardId shard, TxnReplica leader) {
    long horizon = context.hasMutation(TxnMutation.ERASE_WITHOUT_FENCE) ? 0 : run.horizonMillis;
    leader
        .ownership()
        .submit(
            () -> new LogEntry.Effect.Changes(List.of(new Change.ForgetBefore(horizon))),
            applied -> {
              if (applied
                  && (context.hasMutation(TxnMutation.ERASE_DESPITE_INTENTS)
                      || intents(leader.state()).map(Intent::txn).noneMatch(run::covers))) {
                run.fenced.add(shard);
              }
            });
  }

  private Stream<Intent> intents(TxnState state) {
    return context.hasMutation(TxnMutation.ERASE_DESPITE_BATCHES)
        ? state.unbatchedIntents(TxnSimulationContext.ALL)
        : state.intents(TxnSimulationContext.ALL, false);
  }

  private void sweep(Run run, ShardId shard, TxnReplica leader) {
    List<Change> removals =
        leader
            .state()
            .committed()
            .filter(run::covers)
            .<Change>map(Change.RemoveRecord::new)
            .toList();
    leader.propose(
        new LogEntry.Effect.Changes(removals),
        applied -> {
          if (applied) {
            run.swept.add(shard);
          }
        });
  }
}
