package io.halcyon.testkit;

import io.halcyon.node.NodeConfig;
import io.halcyon.router.RouterConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The options collected by a {@link ClusterBuilder}.
///
/// @param directory the data directory; null for a temporary one
/// @param tls whether all connections use TLS
/// @param spreadsTables whether new tables are spread, without key blocks
record ClusterSpec(
    int nodes,
    int shards,
    int replication,
    @Nullable Path directory,
    ClusterPorts.Choice ports,
    boolean tls,
    boolean spreadsTables,
    Duration readyWithin,
    UnaryOperator<NodeConfig> nodeSettings,
    UnaryOperator<RouterConfig> routerSettings) {}
