package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.ClusterDriver.State;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.ServerLaunch;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.chaos.probe.Probe;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.testing.Seeds;
import io.halcyon.core.version.Finalization;
import io.halcyon.rpc.Endpoints;
import io.halcyon.verify.database.ClientDatabase;
import io.halcyon.verify.database.Placement;
import io.halcyon.verify.database.TableLayout;
import io.halcyon.verify.run.FaultInjector;
import io.halcyon.verify.run.FaultLog;
import io.halcyon.verify.run.RunFiles;
import io.halcyon.verify.run.RunSpec;
import io.halcyon.verify.run.Runner;
import io.halcyon.verify.run.Stop;
import io.halcyon.verify.run.Verification;
import io.halcyon.verify.run.Watcher;
import io.halcyon.verify.workload.Decision;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.WorkloadKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades real processes of the previous release, rolls them back, upgrades them again and
/// finalizes, while all workloads of `halcyon verify` run. The report and the servers' logs are in
/// `target/chaos`.
@Tag("release")
class RollingUpgradeIT {
  private static final int FOUNDERS = 3;
  private static final int SHARDS = 3;
  private static final List<ServerId> NODES =
      List.of(ServerId.node(1), ServerId.node(2), ServerId.node(3));
  private static final List<ServerId> ROUTERS = List.of(ServerId.router(1), ServerId.router(2));

  /// In the order of an upgrade.
  private static final List<ServerId> SERVERS =
      Stream.concat(NODES.stream(), ROUTERS.stream()).toList();

  /// Runs the previous release, and tries to join only after the upgrade is finalized.
  private static final ServerId LATECOMER = ServerId.node(FOUNDERS + 1);

  private static final String TOO_OLD = "too old for cluster version " + Finalization.AFTER;
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(15);

  /// How many operations must succeed in each mixture of the releases.
  private static final int OPERATIONS_PER_STEP = 500;

  private final long seed = Seeds.configured().one(1);
  private final ServerLaunch previous = EarlierRelease.PREVIOUS.launch();
  private final ServerLaunch current = ThisBuild.launch();
  private final Progress progress = new Progress();

  RollingUpgradeIT() throws IOException, InterruptedException {}

  @Test
  void anUpgradeItsRollbackAndAFinalizedUpgradeKeepAllPromises()
      throws IOException, InterruptedException {
    Path directory = ThisBuild.FILES.resolve("upgrade-" + ProcessHandle.current().pid());
    var spec =
        new LocalSpec(
            Backend.LOCAL,
            FOUNDERS + 1,
            ROUTERS.size(),
            SHARDS,
            directory,
            previous,
            LocalSpec.IMAGE,
            Optional.empty());
    try (var cluster = new LocalCluster(spec, current, FOUNDERS);
        var admin = new AdminClient(cluster)) {
      SERVERS.forEach(cluster::start);
      cluster.awaitReady(PATIENCE);

      Verification verification = verify(cluster, new Procedure(cluster, admin));

      RunFiles.write(verification, Map.of(), _ -> {}, directory);
      assertThat(verification.workloads())
          .as("the workloads, whose report is in %s", directory)
          .allSatisfy(
              each -> assertThat(each.decision()).as(each.headline()).isEqualTo(Decision.VALID));
      assertThat(ReplicaCheck.of(cluster, PATIENCE).summary()).startsWith("equal");
      assertThat(cluster.unexpectedExits()).isEmpty();
      assertThat(ServerLogs.errors(cluster.logs(), List.of())).isEmpty();
      assertThatThePreviousReleaseIsRefused(cluster, admin);
    }
  }

  private Verification verify(LocalCluster cluster, Procedure procedure)
      throws InterruptedException {
    Endpoints routers = Endpoints.plain(cluster.routerAddresses());
    var traffic = new RunSpec(seed, Duration.ofHours(1), 2, 4, 200_000, PATIENCE);
    try (var database =
        new ClientDatabase(
            routers,
            "upgrade/",
            OPERATION_TIMEOUT,
            new TableLayout(Placement.MIXED, seed),
            ChaosRun.connectionString(cluster),
            null)) {
      return new Runner(traffic, database, SystemClock.INSTANCE, progress)
          .run(List.of(WorkloadKind.values()), procedure, new HistoryChecker(256L << 20));
    }
  }

  private void assertThatThePreviousReleaseIsRefused(LocalCluster cluster, AdminClient admin) {
    ServerId member = NODES.getLast();
    restart(cluster, member, previous);
    Eventually.holds("the old node exits", () -> cluster.state(member) == State.DOWN);
    assertThat(log(cluster, member)).contains(TOO_OLD);
    cluster.install(member, current);
    cluster.start(member);
    cluster.awaitReady(PATIENCE);

    cluster.start(LATECOMER);
    Eventually.holds("the new node is refused", () -> log(cluster, LATECOMER).contains(TOO_OLD));
    assertThat(admin.state().getNodesCount()).isEqualTo(FOUNDERS);

    ServerId router = ROUTERS.getLast();
    restart(cluster, router, previous);
    Eventually.holds(
        "the old router says why it is not ready",
        () -> cluster.unready(router).orElse("").contains(TOO_OLD));
  }

  private static void restart(LocalCluster cluster, ServerId server, ServerLaunch release) {
    assertThat(cluster.stop(server, PATIENCE)).as("%s stops by itself", server).isTrue();
    cluster.install(server, release);
    cluster.start(server);
  }

  private static String log(LocalCluster cluster, ServerId server) {
    try {
      return Files.readString(
          cluster.directory().resolve(server + ".log"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The operator's steps, as in docs/operate/rolling-upgrades.md.
  private final class Procedure implements FaultInjector {
    private final LocalCluster cluster;
    private final AdminClient admin;

    Procedure(LocalCluster cluster, AdminClient admin) {
      this.cluster = cluster;
      this.admin = admin;
    }

    @Override
    public boolean endsRun() {
      return true;
    }

    @Override
    public void run(Stop stop, FaultLog faults) throws InterruptedException {
      awaitTraffic(faults);
      for (ServerId server : SERVERS) {
        roll(server, current, faults);
        if (server.equals(NODES.getFirst())) {
          assertThatFinalizeIsRefused("n2");
          faults.report("split into s" + admin.split(1));
        } else if (server.equals(ROUTERS.getFirst())) {
          assertThatFinalizeIsRefused("router");
        }
      }
      for (ServerId server : SERVERS) {
        roll(server, previous, faults);
      }
      for (ServerId server : SERVERS) {
        roll(server, current, faults);
      }
      faults.report(cluster.operate("admin", "upgrade", "finalize").strip());
      awaitTraffic(faults);
      assertThat(admin.state().getLevel()).isEqualTo(Finalization.AFTER);
    }

    private void roll(ServerId server, ServerLaunch release, FaultLog faults)
        throws InterruptedException {
      String name = release.equals(previous) ? EarlierRelease.PREVIOUS.name() : "this build";
      long step = faults.begin("restart " + server + " with " + name);
      restart(cluster, server, release);
      cluster.awaitReady(PATIENCE);
      faults.healed(step);
      awaitTraffic(faults);
      assertThat(admin.state().getLevel()).isEqualTo(Finalization.BEFORE);
    }

    /// Waits until each router has read and written each shard, and the workloads have advanced.
    private void awaitTraffic(FaultLog faults) throws InterruptedException {
      long wanted = progress.succeeded + OPERATIONS_PER_STEP;
      long since = faults.nowNanos();
      try (var probe = new Probe(cluster.routerAddresses(), admin.topology(), faults::nowNanos)) {
        assertThat(probe.awaitFlow(since, PATIENCE))
            .as(() -> "stuck: " + probe.stuck(since))
            .isTrue();
      }
      Eventually.holds("the workloads advance", () -> progress.succeeded >= wanted);
    }

    /// Tries the command of each release through each router.
    private void assertThatFinalizeIsRefused(String oldServer) {
      for (ServerLaunch command : List.of(previous, current)) {
        for (String router : cluster.routerAddresses()) {
          assertThatThrownBy(() -> command.run(router, "admin", "upgrade", "finalize"))
              .hasMessageContainingAll(
                  "cannot be finalized: " + oldServer, EarlierRelease.PREVIOUS.name());
        }
      }
      assertThat(admin.state().getLevel()).isEqualTo(Finalization.BEFORE);
    }
  }

  private static final class Progress implements Watcher {
    private volatile long succeeded;

    @Override
    public void onEvent(Duration at, String what) {
      System.out.printf("%4d s  %s (%d operations)%n", at.toSeconds(), what, succeeded);
    }

    @Override
    public void progress(Duration at, long succeeded, long ambiguous, List<String> faults) {
      this.succeeded = succeeded;
    }
  }
}
