package io.halcyon.bench.isolation;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.Network;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.Partition;
import java.util.List;

/// A way in which a node stops responding.
enum NodeOutage {
  FROZEN("frozen"),
  CUT_OFF("cut off");

  private final String title;

  NodeOutage(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  void begin(ClusterDriver cluster, ServerId node) {
    switch (this) {
      case FROZEN -> cluster.pause(node);
      case CUT_OFF ->
          network(cluster)
              .setFaults(
                  Network.Disorder.cutting(
                      Partition.between(title, List.of(node), cluster.servers()).cut()));
    }
  }

  void end(ClusterDriver cluster, ServerId node) {
    switch (this) {
      case FROZEN -> cluster.resume(node);
      case CUT_OFF -> network(cluster).setFaults(Network.Disorder.NONE);
    }
  }

  private static Network network(ClusterDriver cluster) {
    return cluster
        .network()
        .orElseThrow(() -> new IllegalStateException("this cluster cannot be partitioned"));
  }
}
