package io.halcyon.chaos.run;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.Endpoints;
import io.halcyon.verify.database.ClientDatabase;
import io.halcyon.verify.run.Runner;
import io.halcyon.verify.run.Verification;
import io.halcyon.verify.run.Watcher;
import io.halcyon.verify.workload.HistoryChecker;
import java.util.ArrayList;
import java.util.List;

/// Runs workloads against a dedicated cluster while injecting faults. It checks the clients'
/// histories, the time to recover availability, and the servers' logs.
///
/// For one run; driven by one thread.
public final class ChaosRun {
  private static final String PREFIX = "chaos/";

  private final ChaosSpec spec;
  private final ClusterDriver cluster;
  private final Watcher watcher;

  /// @param cluster not started yet; the run closes it
  public ChaosRun(ChaosSpec spec, ClusterDriver cluster, Watcher watcher) {
    this.spec = spec;
    this.cluster = cluster;
    this.watcher = watcher;
  }

  /// @throws IllegalStateException if the cluster does not become ready, or a fault cannot be
  ///   injected
  /// @throws HalcyonException if no router responds at the start
  public ChaosReport run(HistoryChecker checker) throws InterruptedException {
    try (cluster;
        AdminClient admin = new AdminClient(cluster)) {
      cluster.servers().stream()
          .filter(server -> !spec.addedNodes().contains(server))
          .forEach(cluster::start);
      awaitStart();
      Chaos chaos = new Chaos(spec, cluster, admin);
      Verification verification;
      try (ClientDatabase database =
          new ClientDatabase(Endpoints.plain(cluster.routerAddresses()), PREFIX, spec.timeout())) {
        verification =
            new Runner(spec.traffic(), database, SystemClock.INSTANCE, watcher)
                .run(spec.workloads(), chaos, checker);
      }
      List<String> problems = new ArrayList<>(chaos.problems());
      ReplicaCheck replicas = ReplicaCheck.of(cluster, spec.recoveryTimeout());
      if (!replicas.equal()) {
        problems.add("replicas " + replicas.summary());
      }
      problems.addAll(cluster.unexpectedExits());
      cluster.close();
      problems.addAll(ServerLogs.errors(cluster.logs(), spec.kinds()));
      return new ChaosReport(
          verification,
          chaos.outages(),
          chaos.samples(),
          replicas,
          chaos.splitKills(),
          chaos.growth(),
          problems);
    }
  }

  private void awaitStart() {
    try {
      cluster.awaitReady(spec.startTimeout());
    } catch (IllegalStateException e) {
      // The thread dumps in the logs show what the processes are waiting for.
      cluster.dumpThreads();
      throw e;
    }
  }
}
