package io.halcyon.cli.admin;

import io.halcyon.cli.admin.rpc.AdminConnection;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ReplicaRecord;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// Waits until decommissioned nodes have no replicas left; a picocli mixin.
final class DecommissionWaiter {
  private static final long POLL_MILLIS = 500;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "1h",
      description = "How long to wait for completion (${DEFAULT-VALUE}); exit code 1 on timeout.")
  private Duration timeout = Duration.ZERO;

  /// Waits until the nodes have no replicas or the timeout expires, and returns how many are left.
  ///
  /// @param before how many they have now
  long await(AdminConnection admin, Set<Long> nodes, long before, Terminal terminal) {
    long left = before;
    double done = 0;
    try (var progress = new Progress(terminal, "replicas moved")) {
      while (left > 0 && progress.elapsed().compareTo(timeout) < 0) {
        new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
        GetClusterResponse cluster = admin.cluster();
        left = replicas(cluster.getState(), nodes);
        double copied =
            cluster.getState().getShardsList().stream()
                .filter(shard -> nodes.contains(shard.getMove().getFrom()))
                .mapToDouble(shard -> MoveReport.of(shard, cluster).copied())
                .sum();
        // Never go backwards: between the end of a copy and the end of its move, neither is
        // counted.
        done = Math.max(done, (before - left + copied) / before);
        progress.at(before - left, done);
      }
      progress.clear();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted; the move continues"));
    }
    return left;
  }

  /// Counts the nodes' replicas, including incoming ones, which may already be voters.
  static long replicas(ClusterState state, Set<Long> nodes) {
    return state.getShardsList().stream()
        .flatMap(shard ->
            Stream.concat(
                    shard.getReplicasList().stream().map(ReplicaRecord::getNode),
                    Stream.of(shard.getMove().getTo()))
                .distinct())
        .filter(nodes::contains)
        .count();
  }
}
