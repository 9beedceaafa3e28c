package io.halcyon.cli.admin;

import io.halcyon.cli.admin.rpc.AdminConnection;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.admin.ClusterSummary;
import io.halcyon.rpc.state.Placements;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows and changes the replication factor.
@Command(
    name = "replication",
    header = "Shows or changes the replication factor of all shards.",
    description = "Waits for completion; interrupting the wait does not stop the change.",
    footerHeading = "%nExamples:%n",
    footer = {"  halcyon admin replication", "  halcyon admin replication 5"})
final class ReplicationCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(500);

  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  @Parameters(
      arity = "0..1",
      paramLabel = "FACTOR",
      description = "1, 3, 5 or 7. With 1, the loss of any disk loses data.")
  private @Nullable Integer factor;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "1h",
      description =
          "How long to wait for completion (${DEFAULT-VALUE}); exit code 1 on timeout. 0s only starts the change.")
  private Duration timeout = Duration.ZERO;

  ReplicationCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (var admin = options.connect()) {
      ClusterState state = factor == null ? admin.cluster().getState() : change(admin, factor);
      int wanted = factor == null ? ClusterSummary.replicationFactor(state) : factor;
      long pending = pending(state, wanted);
      new Printer(terminal, options.format())
          .single(
              Row.of("replication", wanted).with("shardsPending", pending),
              "the replication factor is "
                  + wanted
                  + (pending == 0 ? "" : "; shards that have yet to reach it: " + pending));
      return factor == null || timeout.isZero() || pending == 0 ? 0 : 1;
    }
  }

  private ClusterState change(AdminConnection admin, int wanted) {
    long version = admin.setReplication(wanted);
    try (var progress = new Progress(terminal, "shards changed")) {
      while (true) {
        ClusterState state = admin.cluster().getState();
        long done = state.getShardsCount() - pending(state, wanted);
        boolean over = state.getVersion() >= version && done == state.getShardsCount();
        if (over
            || progress.elapsed().compareTo(timeout) >= 0
            || Thread.currentThread().isInterrupted()) {
          progress.clear();
          return state;
        }
        progress.at(done, (double) done / state.getShardsCount());
        LockSupport.parkNanos(POLL.toNanos());
      }
    }
  }

  private static long pending(ClusterState state, int wanted) {
    return state.getShardsList().stream()
        .filter(shard -> !Placements.isDropped(Placements.rule(state, shard.getGroup())))
        .filter(shard -> !hasReached(state, shard, wanted))
        .count();
  }

  /// A move between two nodes lists both for a moment, and does not change the count.
  private static boolean hasReached(ClusterState state, ShardRecord shard, int wanted) {
    ReplicaMove move = shard.getMove();
    long replicas =
        shard.getReplicasList().stream()
            .filter(replica -> replica.getNode() != move.getTo())
            .count();
    int most =
        shard.getId() == ShardId.SYSTEM.value()
            ? Placements.systemReplicas(wanted, Placements.members(state).size())
            : wanted;
    return (move.getTo() == 0) == (move.getFrom() == 0) && replicas >= wanted && replicas <= most;
  }
}
