package io.halcyon.cli.migrate.check;

import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;

/// An empty, temporary cluster in which the check tries a schema.
///
/// @param postgresAddress `host:port`
public record TrialCluster(String postgresAddress, Runnable stop) implements AutoCloseable {
  @FunctionalInterface
  public interface Factory {
    TrialCluster start() throws IOException;
  }

  /// Starts a node and a router in this process.
  public static TrialCluster embedded() throws IOException {
    EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).start();
    return new TrialCluster(cluster.routerPostgresAddress(), cluster::close);
  }

  @Override
  public void close() {
    stop.run();
  }
}
