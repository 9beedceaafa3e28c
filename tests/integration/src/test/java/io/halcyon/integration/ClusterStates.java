package io.halcyon.integration;

import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import java.util.function.Predicate;

/// Reads the state of an embedded cluster. The router's and the nodes' views may lag behind the
/// admin API.
public final class ClusterStates {
  private ClusterStates() {}

  /// Requests the state through the admin API.
  public static ClusterState state(EmbeddedCluster cluster) {
    return cluster.admin().cluster().getState();
  }

  public static ClusterState routerView(EmbeddedCluster cluster) {
    return cluster.router().view().current().state();
  }

  public static ClusterState nodeView(EmbeddedNode node) {
    return node.running().orElseThrow().view().current();
  }

  /// Polls the admin API until the state meets a condition.
  public static void await(EmbeddedCluster cluster, Predicate<ClusterState> condition) {
    Eventually.matches("a cluster state", () -> state(cluster), condition);
  }
}
