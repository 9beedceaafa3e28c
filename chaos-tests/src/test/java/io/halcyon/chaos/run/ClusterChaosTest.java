package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.FileSystem;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.checker.report.Fault;
import io.halcyon.core.testing.Seeds;
import io.halcyon.core.testing.Tier;
import io.halcyon.verify.run.RunFiles;
import io.halcyon.verify.run.RunSpec;
import io.halcyon.verify.run.Watcher;
import io.halcyon.verify.workload.Decision;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.WorkloadKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Real processes, killed, frozen and cut off from each other under load; T2 to T5.
///
/// One fault of each basic kind by default; the profile `chaos` goes on with every kind and
/// workload, and `-Dhalcyon.seed=N` repeats the faults of a run (not how they meet the operations).
/// Below the release tier, the clusters and the load are as small as the faults allow. What is
/// found, and the servers' data and logs, are in `target/chaos`.
@Tag("chaos")
class ClusterChaosTest {
  private static final int NODES = 3;
  private static final int LAST_EVENTS = 4;
  private static final int EVENT_CHARS_MAX = 160;

  /// So few that a node which was away often needs a checkpoint.
  private static final int LOG_ENTRIES = 20;

  /// A run in rounds ends when they are over; this is only a bound.
  private static final Duration BRIEF = Duration.ofMinutes(20);

  private static final List<WorkloadKind> WORKLOADS =
      List.of(
          WorkloadKind.REGISTER,
          WorkloadKind.LIST_APPEND,
          WorkloadKind.BANK,
          WorkloadKind.MONOTONIC,
          WorkloadKind.SETS);

  private final long seed = Seeds.configured().one(1);
  private final long seconds = property("halcyon.chaos.seconds", 0);

  /// All faults that restart servers share this cluster, which has the least load. On btrfs even
  /// what is written over needs space.
  @Test
  void promisesAreKeptWhileProcessesAndDisksFail() throws IOException, InterruptedException {
    List<NemesisKind> faults =
        new ArrayList<>(List.of(NemesisKind.KILL_NODE, NemesisKind.PAUSE_NODE));
    if (Tier.configured().compareTo(Tier.ALL) < 0) {
      run(Backend.LOCAL, faults);
      return;
    }
    // In a namespace, a starting server gets its full share of a busy machine.
    Backend backend = seconds > 0 ? Backend.LOCAL : Backend.NETNS;
    assertThat(backend.obstacle().or(FileSystem.BTRFS::obstacle))
        .as("what this test needs of the machine")
        .isEmpty();
    faults.addAll(
        List.of(
            NemesisKind.KILL_ROUTER,
            NemesisKind.KILL_ALL,
            NemesisKind.KILL_BOOTSTRAP,
            NemesisKind.KILL_JOINING,
            NemesisKind.TORN_TAIL,
            NemesisKind.READ_ERROR,
            NemesisKind.LOG_READ_ERROR));
    faults.addAll(ofTier(NemesisKind.FULL_DISK, NemesisKind.POWER_ALL));
    run(backend, faults, Optional.of(FileSystem.BTRFS));
  }

  @Test
  @Tag("environment")
  void commitsGoOnWhileTheNetworkFails() throws IOException, InterruptedException {
    Optional<String> obstacle = Backend.NETNS.obstacle();
    assertThat(obstacle).as("what this test needs of the machine").isEmpty();
    List<NemesisKind> faults =
        new ArrayList<>(
            List.of(
                NemesisKind.ISOLATE_LEADER,
                NemesisKind.MAJORITY,
                NemesisKind.ONE_WAY,
                NemesisKind.CLIENT_LINK,
                NemesisKind.SLOW_LINKS,
                NemesisKind.STARVE_NODE));
    faults.addAll(ofTier(NemesisKind.ROUTER_LINK, NemesisKind.NODE_LINK));
    run(Backend.NETNS, faults);
  }

  @Test
  @Tag("environment")
  void promisesAreKeptInContainers() throws IOException, InterruptedException {
    Optional<String> obstacle = ThisBuild.imageObstacle();
    assertThat(obstacle).as("what this test needs of the machine").isEmpty();
    run(Backend.CONTAINERS, ofTier(NemesisKind.POWER_NODE, NemesisKind.ONE_WAY));
  }

  /// Returns both faults in the release tier, and otherwise the first.
  private static List<NemesisKind> ofTier(NemesisKind first, NemesisKind second) {
    return Tier.configured() == Tier.RELEASE ? List.of(first, second) : List.of(first);
  }

  private void run(Backend backend, List<NemesisKind> brief)
      throws IOException, InterruptedException {
    run(
        backend,
        brief,
        Optional.of(FileSystem.TMPFS).filter(type -> seconds > 0 && type.obstacle().isEmpty()));
  }

  private void run(Backend backend, List<NemesisKind> brief, Optional<FileSystem> disks)
      throws IOException, InterruptedException {
    boolean thorough = seconds > 0 || Tier.configured() == Tier.RELEASE;
    boolean checksProgress = seconds > 0 || brief.contains(NemesisKind.SLOW_LINKS);
    List<NemesisKind> full =
        NemesisKind.named("all").orElseThrow().stream()
            .filter(kind -> backend.losesPackets() || !kind.needsPacketLoss())
            .filter(kind -> kind.nodesMin() <= NODES)
            .filter(kind -> disks.isPresent() || !kind.needsDisks())
            .toList();
    String name = backend.title() + disks.map(type -> "-" + type.title()).orElse("");
    Path directory =
        ThisBuild.FILES.resolve(name + "-" + seed + "-" + ProcessHandle.current().pid());
    RunSpec traffic =
        new RunSpec(
            seed,
            seconds == 0 ? BRIEF : Duration.ofSeconds(seconds),
            3,
            thorough ? 60 : 6,
            200_000,
            Duration.ofSeconds(60));
    ChaosSpec spec =
        ChaosSpec.of(
                traffic,
                seconds == 0 ? WORKLOADS : List.of(WorkloadKind.values()),
                seconds == 0 ? brief : full,
                seconds == 0 ? 1 : 0,
                Duration.ofMinutes(3),
                Duration.ofSeconds(1))
            .withProgressChecks(checksProgress);
    String image = backend == Backend.CONTAINERS ? ThisBuild.image() : LocalSpec.IMAGE;
    LocalSpec cluster =
        new LocalSpec(
            backend,
            NODES,
            thorough || checksProgress ? 2 : 1,
            thorough ? 3 : 2,
            directory,
            ThisBuild.launch(),
            image,
            LocalSpec.shortLogs(LOG_ENTRIES),
            spec.kinds().stream().flatMap(kind -> kind.routerFlags().stream()).toList(),
            disks,
            Set.of());

    ChaosReport report =
        new ChaosRun(spec, new LocalCluster(cluster, cluster.launch()), Watcher.NONE)
            .run(new HistoryChecker(256L << 20));

    RunFiles.write(report.verification(), Map.of(), report::addTo, directory);
    System.out.println(describe(report));
    assertThat(report.problems())
        .as(describe(report) + lastEvents(directory) + directory)
        .isEmpty();
    assertThat(report.replicas().summary()).startsWith("equal");
    if (brief.contains(NemesisKind.READ_ERROR) && seconds == 0) {
      assertThat(serverLogs(directory))
          .as("the faults have hit")
          .contains("cut a torn end off the log", "replica replaced")
          .containsPattern("read error: .*\\.sst")
          .containsPattern("read error: .*/log_");
      assertThat(report.bootstrapKills()).hasSize(5);
    }
    if (brief.contains(NemesisKind.SLOW_LINKS) && seconds == 0) {
      assertThatTheLinksWereSlow(report);
      assertThat(report.progress().orElseThrow().pauses())
          .as("the clients were cut off from one of two routers")
          .filteredOn(check -> check.fault().startsWith("cut the clients"))
          .singleElement()
          .satisfies(check -> assertThat(check.during()).hasSize(2));
      assertThat(report.progress().orElseThrow().aborts().committed()).isPositive();
      assertThat(report.progress().orElseThrow().recoveries()).hasSize(3);
    }
    assertThat(report.verification().workloads())
        .as(describe(report) + directory)
        .allSatisfy(
            each -> assertThat(each.decision()).as(each.headline()).isEqualTo(Decision.VALID));
  }

  /// A write needs two round trips of 112 ms at least, which a busy machine only lengthens. The
  /// margins leave out the moments at which the delay is switched on and off.
  private static void assertThatTheLinksWereSlow(ChaosReport report) {
    Fault slow =
        report.outages().stream()
            .filter(outage -> outage.kind().equals(NemesisKind.SLOW_LINKS.title()))
            .findAny()
            .orElseThrow()
            .fault();
    long margin = (slow.toNanos() - slow.fromNanos()) / 3;
    assertThat(report.samples())
        .filteredOn(call -> call.write() && call.ok())
        .filteredOn(call -> call.fromNanos() > slow.fromNanos() + margin)
        .filteredOn(call -> call.fromNanos() < slow.toNanos() - margin)
        .allMatch(call -> call.toNanos() - call.fromNanos() > Duration.ofMillis(200).toNanos());
  }

  private static String serverLogs(Path directory) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int node = 1; node <= NODES; node++) {
      text.append(
          Files.readString(directory.resolve("n" + node + ".log"), StandardCharsets.ISO_8859_1));
    }
    return text.toString();
  }

  /// Returns the end of each node's log, because a build server may keep no files.
  private static String lastEvents(Path directory) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int node = 1; node <= NODES; node++) {
      String name = "n" + node + ".log";
      // Without stack traces, but with the first line of a thread dump.
      List<String> events =
          Files.readAllLines(directory.resolve(name), StandardCharsets.ISO_8859_1).stream()
              .filter(line -> line.matches("[0-9]{4}-.*"))
              .map(line -> line.substring(0, Math.min(line.length(), EVENT_CHARS_MAX)))
              .toList();
      events
          .subList(Math.max(0, events.size() - LAST_EVENTS), events.size())
          .forEach(event -> text.append(name).append(": ").append(event).append('\n'));
    }
    return text.toString();
  }

  private static String describe(ChaosReport report) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "chaos: seed %d, %d operations, %.2f %% ambiguous; worst recovery and gaps:%n",
            report.verification().seed(),
            report.verification().sum(stats -> stats.operations()),
            report.ambiguousPercent()));
    report
        .byKind()
        .forEach(kind -> text.append("  ").append(String.join(", ", kind.cells())).append('\n'));
    report.effects().forEach(effect -> text.append("  ").append(effect).append('\n'));
    report.progress().stream()
        .flatMap(progress -> progress.pauses().stream())
        .forEach(check -> text.append("  ").append(check.describe()).append('\n'));
    report.progressFacts().values().forEach(fact -> text.append("  ").append(fact).append('\n'));
    return text.toString();
  }

  private static long property(String name, long otherwise) {
    String value = System.getProperty(name, "");
    return value.isBlank() ? otherwise : Long.parseLong(value.strip());
  }
}
