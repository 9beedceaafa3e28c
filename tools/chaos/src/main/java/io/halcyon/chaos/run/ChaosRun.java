package io.halcyon.chaos.run;

import io.halcyon.chaos.application.ClusterEnvironment;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.LoadBalancer;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.chaos.launcher.HttpProbe;
import io.halcyon.chaos.nemesis.BootstrapKills;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.chaos.progress.ProgressMonitor;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.rpc.Endpoints;
import io.halcyon.verify.database.ClientDatabase;
import io.halcyon.verify.run.Runner;
import io.halcyon.verify.run.Verification;
import io.halcyon.verify.run.Watcher;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.WorkloadKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Runs workloads against a dedicated cluster while injecting faults. It checks the clients'
/// histories, the time to recover, the progress of uncontended transactions, and the servers' logs.
///
/// For one run; driven by one thread.
public final class ChaosRun {
  private static final String PREFIX = "chaos/";
  private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(3);

  private final ChaosSpec spec;
  private final ClusterDriver cluster;
  private final Watcher watcher;

  /// @param cluster not started yet; the run closes it
  public ChaosRun(ChaosSpec spec, ClusterDriver cluster, Watcher watcher) {
    this.spec = spec;
    this.cluster = cluster;
    this.watcher = watcher;
  }

  /// Lists all routers, so that a subscription fails over between them.
  static String connectionString(ClusterDriver cluster) {
    StringJoiner hosts = new StringJoiner(",");
    StringJoiner ports = new StringJoiner(",");
    for (String address : cluster.routerPostgresAddresses()) {
      int colon = address.lastIndexOf(':');
      hosts.add(address.substring(0, colon));
      ports.add(address.substring(colon + 1));
    }
    return "host=%s port=%s user=halcyon".formatted(hosts, ports);
  }

  /// @throws IllegalStateException if the cluster does not become ready, or a fault cannot be
  ///   injected
  /// @throws HalcyonException if no router responds at the start
  public ChaosReport run(HistoryChecker checker) throws InterruptedException {
    try (cluster;
        AdminClient admin = new AdminClient(cluster)) {
      List<String> bootstrapKills = start();
      Chaos chaos;
      Verification verification;
      // Clients close before the cluster, whose addresses then lead off this machine.
      try (ProgressMonitor monitor = monitor(admin);
          LoadBalancer balancer =
              loadBalancer(
                  spec.workloads().contains(WorkloadKind.STREAMS), cluster.routerAddresses());
          LoadBalancer postgres =
              loadBalancer(!spec.application().isEmpty(), cluster.routerPostgresAddresses());
          ClientDatabase database =
              new ClientDatabase(
                  Endpoints.plain(cluster.routerAddresses()),
                  PREFIX,
                  spec.timeout(),
                  spec.layout(),
                  connectionString(cluster),
                  balancer == null ? null : Endpoints.plain(List.of(balancer.address())))) {
        if (monitor != null) {
          monitor.setUp();
        }
        chaos =
            new Chaos(spec, cluster, admin, Optional.ofNullable(monitor), environment(postgres));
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
          bootstrapKills,
          chaos.effects(),
          chaos.progress(),
          chaos.commands(),
          problems);
    }
  }

  private ClusterEnvironment environment(@Nullable LoadBalancer postgres) {
    List<String> each = cluster.routerPostgresAddresses();
    return new ClusterEnvironment(
        cluster.routerAddresses(),
        postgres == null ? each.getFirst() : postgres.address(),
        each,
        cluster.directory(),
        spec.traffic().seed());
  }

  /// Returns one address in front of a port of each router; null unless it is needed.
  private @Nullable LoadBalancer loadBalancer(boolean needed, List<String> addresses) {
    if (!needed) {
      return null;
    }
    List<LoadBalancer.Target> routers = new ArrayList<>();
    for (int i = 0; i < addresses.size(); i++) {
      HttpProbe probe = new HttpProbe(cluster.routerHttpAddresses().get(i), READINESS_TIMEOUT);
      routers.add(new LoadBalancer.Target(addresses.get(i), () -> isReady(probe)));
    }
    return new LoadBalancer(routers, Randomness.seeded(spec.traffic().seed()));
  }

  private static boolean isReady(HttpProbe router) {
    try {
      return router.unready().isEmpty();
    } catch (IOException noAnswer) {
      return false;
    }
  }

  private @Nullable ProgressMonitor monitor(AdminClient admin) {
    return spec.checksProgress()
        ? new ProgressMonitor(
            cluster.routerAddresses(),
            admin,
            spec.placement(),
            spec.throughputWindow(),
            spec.recoveryTimeout())
        : null;
  }

  /// Starts the cluster, and waits until it is ready.
  ///
  /// @return a description of each kill meanwhile
  private List<String> start() throws InterruptedException {
    List<ServerId> servers =
        cluster.servers().stream().filter(server -> !spec.addedNodes().contains(server)).toList();
    try {
      List<String> kills = List.of();
      if (spec.kinds().contains(NemesisKind.KILL_BOOTSTRAP)) {
        kills =
            new BootstrapKills(cluster, spec.traffic().seed(), spec.startTimeout())
                .bootstrap(servers);
        kills.forEach(kill -> watcher.onEvent(Duration.ZERO, kill));
      } else {
        servers.forEach(cluster::start);
      }
      cluster.awaitReady(spec.startTimeout());
      return kills;
    } catch (IllegalStateException e) {
      // The thread dumps in the logs show what the processes are waiting for.
      cluster.dumpThreads();
      throw e;
    }
  }
}
