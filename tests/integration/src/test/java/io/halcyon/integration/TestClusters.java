package io.halcyon.integration;

import io.halcyon.cluster.TestCluster;

/// Test clusters that look like real ones to clients and commands.
public final class TestClusters {
  private TestClusters() {}

  /// Returns a cluster with ports and background work. It has not started.
  public static TestCluster ofShards(int shards) {
    return TestCluster.ofShards(shards).withPorts().startBackgroundWork();
  }
}
