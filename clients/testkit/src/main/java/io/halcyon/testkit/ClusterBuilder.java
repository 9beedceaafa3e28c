package io.halcyon.testkit;

import io.halcyon.node.NodeConfig;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.sql.DefaultIsolation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Configures and starts an {@link EmbeddedCluster}. Not thread-safe.
public final class ClusterBuilder {
  private static final int NODES_MAX = 15;
  private static final int REPLICATION_MAX = 3;

  private final int nodes;
  private int shards = 3;
  private int replication;
  private @Nullable Path directory;
  private ClusterPorts.Choice ports = ClusterPorts.Choice.FREE;
  private boolean tls;
  private boolean spreadsTables;
  private @Nullable DefaultIsolation isolation;
  private Duration readyWithin = Duration.ofSeconds(60);
  private UnaryOperator<NodeConfig> nodeSettings = UnaryOperator.identity();
  private UnaryOperator<RouterConfig> routerSettings = UnaryOperator.identity();

  ClusterBuilder(int nodes) {
    if (nodes < 1 || nodes > NODES_MAX) {
      throw new IllegalArgumentException("nodes must be 1 to " + NODES_MAX + ": " + nodes);
    }
    this.nodes = nodes;
    this.replication = nodes >= REPLICATION_MAX ? REPLICATION_MAX : 1;
  }

  /// Sets the number of data shards of a new cluster. The default is 3, so that tests of keys and
  /// of {@linkplain #spreadTables spread tables} exercise two-phase commit. With 0, the cluster
  /// starts with one shard, as a production cluster does.
  public ClusterBuilder shards(int count) {
    shards = count;
    return this;
  }

  /// Sets the replication factor of a new cluster. The default is 3, or 1 with fewer than three
  /// nodes.
  public ClusterBuilder replication(int replicas) {
    replication = replicas;
    return this;
  }

  /// Stores the data in a directory, which is created if necessary. A later cluster with the same
  /// directory and node count reuses the data. By default the data is in a temporary directory that
  /// is deleted on close.
  public ClusterBuilder directory(Path place) {
    directory = place;
    return this;
  }

  /// Prefers Halcyon's default ports (router 7400 and 7480, nodes from 7410). A port that is in use
  /// is replaced by a free one.
  public ClusterBuilder usualPorts() {
    ports = ClusterPorts.Choice.USUAL;
    return this;
  }

  /// Enables TLS on all connections. The certificates are created under `certificates` in the
  /// cluster's directory. {@link EmbeddedCluster#client} uses the initial user's certificate.
  public ClusterBuilder tls() {
    tls = true;
    return this;
  }

  /// Sets the isolation level of SQL transactions that name none; SERIALIZABLE by default.
  public ClusterBuilder defaultIsolation(DefaultIsolation level) {
    isolation = level;
    return this;
  }

  /// Spreads the rows of new tables over all shards, so that a test with a few rows takes the paths
  /// of a large table. By default small tables are colocated on one shard. This sets
  /// `default_table_placement` and `default_key_blocks` by `ALTER SYSTEM`.
  public ClusterBuilder spreadTables() {
    spreadsTables = true;
    return this;
  }

  /// Sets how long {@link #start} waits for the cluster to become ready; 60 s by default.
  public ClusterBuilder readyWithin(Duration timeout) {
    readyWithin = timeout;
    return this;
  }

  /// Customizes the settings of each node. The cluster overrides directories and addresses.
  public ClusterBuilder nodeSettings(UnaryOperator<NodeConfig> change) {
    nodeSettings = change;
    return this;
  }

  /// Customizes the settings of the router. The cluster overrides its addresses.
  public ClusterBuilder routerSettings(UnaryOperator<RouterConfig> change) {
    routerSettings = change;
    return this;
  }

  /// Starts the cluster and waits until it can serve.
  ///
  /// @throws IllegalStateException if it is not ready in time; then nothing is left running
  /// @throws IOException if the directory or a port cannot be used; then nothing is left running
  public EmbeddedCluster start() throws IOException {
    return EmbeddedCluster.start(
        new ClusterSpec(
            nodes,
            shards,
            replication,
            directory,
            ports,
            tls,
            spreadsTables,
            readyWithin,
            nodeSettings,
            withIsolation(routerSettings, isolation)));
  }

  private static UnaryOperator<RouterConfig> withIsolation(
      UnaryOperator<RouterConfig> change, @Nullable DefaultIsolation level) {
    return given -> {
      RouterConfig changed = change.apply(given);
      return level == null ? changed : changed.withSql(changed.sql().withDefaultIsolation(level));
    };
  }
}
