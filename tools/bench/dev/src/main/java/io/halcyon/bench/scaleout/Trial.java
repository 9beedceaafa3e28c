package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What the suites of one command share.
///
/// @param directory for the clusters' data and logs
/// @param length of each measurement
/// @param problems takes each reason why a figure is invalid
record Trial(
    Path launcher,
    List<String> jvmFlags,
    Path directory,
    Duration warmUp,
    Duration length,
    PrintWriter out,
    Consumer<String> problems) {
  private static final List<String> JVM_FLAGS =
      List.of("-Xmx256m", ProcessUsage.KEEP_COMPILER_THREADS);

  /// Prepares a cluster whose shards and leaders stay in place.
  Cluster cluster(String name, int nodes, int shards) {
    var profile =
        new Cluster.Profile(
            Backend.LOCAL,
            shards,
            Cluster.withFixedLayout(launcher, List.of()),
            _ -> Stream.concat(JVM_FLAGS.stream(), jvmFlags.stream()).toList());
    return new Cluster(nodes, profile, launcher, directory.resolve(name));
  }

  static List<Optional<ServerId>> leaders(Cluster cluster) {
    return cluster.admin().topology().dataShards().stream().map(Topology.Shard::leader).toList();
  }

  /// Reports a problem if the leaders are no longer those that {@link #leaders} returned.
  void requireLeaders(String name, Cluster cluster, List<Optional<ServerId>> before) {
    if (!before.equals(leaders(cluster))) {
      problems.accept(name + ": shards or leaders moved during the run");
    }
  }
}
