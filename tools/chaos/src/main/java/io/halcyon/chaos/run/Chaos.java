package io.halcyon.chaos.run;

import io.halcyon.chaos.application.ApplicationRun;
import io.halcyon.chaos.application.ClusterEnvironment;
import io.halcyon.chaos.application.CommandResult;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.Network;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.chaos.cluster.rpc.NodeViews;
import io.halcyon.chaos.nemesis.Fault;
import io.halcyon.chaos.nemesis.FaultPlan;
import io.halcyon.chaos.nemesis.Impact;
import io.halcyon.chaos.nemesis.Nemesis;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.chaos.nemesis.SplitKills;
import io.halcyon.chaos.probe.Outage;
import io.halcyon.chaos.probe.Probe;
import io.halcyon.chaos.probe.Sample;
import io.halcyon.chaos.probe.ShardStalls;
import io.halcyon.chaos.progress.ProgressMonitor;
import io.halcyon.chaos.progress.ProgressReport;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.verify.run.FaultInjector;
import io.halcyon.verify.run.FaultLog;
import io.halcyon.verify.run.Stop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// Injects faults one after the other. The cluster must become available again after each, or the
/// run ends.
///
/// Owned by the thread that runs it. Read the results only after the run.
final class Chaos implements FaultInjector {
  /// The end of a run has no faults, to show that the cluster recovers.
  private static final long CALM_END_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  /// How long the workloads run before nodes are added, and after the cluster has grown.
  private static final Duration AROUND_GROWTH = Duration.ofSeconds(10);

  private static final Duration GROWTH_CHECK = Duration.ofSeconds(1);

  private record Healed(
      NemesisKind kind, Fault fault, io.halcyon.checker.report.Fault times, Topology topology) {}

  private final ChaosSpec spec;
  private final ClusterDriver cluster;
  private final AdminClient admin;
  private final ClusterEnvironment environment;
  private final FaultPlan plan;
  private final Nemesis nemesis;
  private final Optional<ProgressMonitor> monitor;

  /// Decides whether the next fault waits until every server is ready, or starts while some are
  /// still recovering from the previous fault.
  private final RandomGenerator timing;

  private final List<Outage> outages = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private List<Sample> samples = List.of();
  private List<CommandResult> commands = List.of();
  private Optional<String> growth = Optional.empty();
  private final List<String> effects = new ArrayList<>();
  private Optional<ProgressReport> progress = Optional.empty();

  /// @param monitor empty if progress is not checked
  Chaos(
      ChaosSpec spec,
      ClusterDriver cluster,
      AdminClient admin,
      Optional<ProgressMonitor> monitor,
      ClusterEnvironment environment) {
    this.environment = environment;
    this.monitor = monitor;
    this.admin = admin;
    this.spec = spec;
    this.cluster = cluster;
    this.nemesis = new Nemesis(cluster, spec.recoveryTimeout());
    this.plan =
        new FaultPlan(
            spec.traffic().seed(),
            cluster.servers(),
            spec.kinds(),
            spec.slowdown(),
            cluster.network().filter(Network::losesPackets).isPresent()
                ? spec.partitionMax()
                : Duration.ZERO,
            spec.faultDuration());
    this.timing = Randomness.seeded(~spec.traffic().seed());
  }

  @Override
  public boolean endsRun() {
    return spec.rounds() > 0
        || spec.grows()
        || !problems.isEmpty()
        || !spec.application().isEmpty();
  }

  /// Throughput must return under load: a retry storm may end when the clients do.
  @Override
  public boolean prolongsRun() {
    return monitor.isPresent() || hasTraffic();
  }

  @Override
  public boolean hasTraffic() {
    return spec.workloads().isEmpty() || !spec.application().isEmpty();
  }

  @Override
  public void run(Stop stop, FaultLog faults) throws InterruptedException {
    try (Probe probe = new Probe(cluster.routerAddresses(), admin.topology(), faults::nowNanos)) {
      try {
        if (spec.grows()) {
          grow(probe, stop, faults);
        } else {
          test(probe, stop, faults);
        }
      } finally {
        samples = probe.samples();
      }
    }
  }

  private void test(Probe probe, Stop stop, FaultLog faults) throws InterruptedException {
    try (var application = new ApplicationRun(spec.application(), environment, faults)) {
      if (available(probe, faults.nowNanos(), "at the start", faults) && application.begin()) {
        boolean recovered = disturb(probe, application, stop, faults);
        progress = monitor.map(each -> each.finish(faults));
        progress.ifPresent(report -> problems.addAll(report.problems()));
        application.stop(spec.recoveryTimeout());
        if (recovered) {
          application.check();
        }
      }
      commands = application.results();
    }
  }

  /// Injects faults until the time is over or the user's program exits.
  ///
  /// @return whether the cluster has recovered from all of them
  private boolean disturb(Probe probe, ApplicationRun application, Stop stop, FaultLog faults)
      throws InterruptedException {
    long length = spec.traffic().length().toNanos();
    long calmEnd = Math.min(length / 10, CALM_END_NANOS_MAX);
    // The run's clock includes the setup of the workloads.
    long end = faults.nowNanos() + length - calmEnd;
    int most = spec.rounds() == 0 ? Integer.MAX_VALUE : spec.rounds() * plan.roundLength();
    monitor.ifPresent(each -> each.start(faults));
    for (int i = 0; i < most && plan.hasNext(); i++) {
      // A fixed pause, not a wait for a condition: the next fault should hit a settled cluster
      // under load.
      if (stop.await(spec.calm())
          || application.awaitExit(Duration.ZERO)
          || (spec.rounds() == 0 && faults.nowNanos() >= end)) {
        break;
      }
      if (!one(probe, faults)) {
        return false;
      }
    }
    if (!prolongsRun()) {
      return true;
    }
    if (!ready("after the last fault", faults) || !throughputReturns("the last fault", faults)) {
      return false;
    }
    long rest = spec.rounds() == 0 ? Math.max(0, end - faults.nowNanos()) : 0;
    var _ = application.awaitExit(Duration.ofNanos(rest + calmEnd));
    return true;
  }

  /// Adds nodes, and then shards until there is one for each node. The cluster must spread them.
  private void grow(Probe probe, Stop stop, FaultLog faults) throws InterruptedException {
    if (!available(probe, faults.nowNanos(), "at the start", faults)) {
      return;
    }
    ClusterState before = admin.state();
    int nodes = before.getNodesCount() + spec.addedNodes().size();
    stop.await(AROUND_GROWTH);
    faults.report("adding " + spec.addedNodes());
    spec.addedNodes().forEach(cluster::start);
    ClusterState state = before;
    try (NodeViews views = new NodeViews(cluster)) {
      while (Growth.missing(state, nodes).isPresent() && problems.isEmpty() && !stop.isNow()) {
        if (Growth.awaitsShard(state, nodes)) {
          addShard(views, probe, faults);
        }
        stop.await(GROWTH_CHECK);
        state = admin.state();
      }
    }
    growth = Optional.of(Growth.summary(before, state));
    Growth.missing(state, nodes)
        .ifPresent(missing -> problems.add("the cluster did not finish growing: " + missing));
    stop.await(AROUND_GROWTH);
  }

  /// Adds a shard, kills nodes during its split, and waits for the recovery.
  private void addShard(NodeViews views, Probe probe, FaultLog faults) throws InterruptedException {
    CompletableFuture<Void> command = nemesis.addShard();
    Optional<ClusterState> splitting = nemesis.splitKills().awaitSplit(views, command::isDone);
    if (splitting.isPresent()) {
      Fault.Split fault = plan.split();
      long number = faults.begin(fault.describe());
      faults.report(nemesis.splitKills().kill(views, splitting.get(), fault));
      var healed = new Healed(NemesisKind.SPLIT, fault, faults.healed(number), admin.topology());
      recovered(healed, probe, faults);
    }
    try {
      Nemesis.finished(command);
    } catch (IllegalStateException e) {
      problems.add("no shard was added: " + e.getMessage());
    }
  }

  private Duration patienceLeft(long sinceNanos, FaultLog faults) {
    return spec.recoveryTimeout().minusNanos(faults.nowNanos() - sinceNanos);
  }

  private boolean one(Probe probe, FaultLog faults) throws InterruptedException {
    FaultPlan.Planned planned = plan.next();
    NemesisKind kind = planned.kind();
    // A partition beside a server that is still starting may leave no majority.
    Optional<ProgressMonitor> pauses = Optional.empty();
    if (kind.buildsBacklog()) {
      if (!ready("before: " + planned.fault().describe(), faults)) {
        return false;
      }
      monitor.ifPresent(each -> each.remeasure(faults));
    } else if (monitor.isPresent() && cluster.unready().isEmpty()) {
      monitor.get().ready(faults.nowNanos());
      pauses = monitor.filter(_ -> kind.cutsLinks());
    }
    Fault fault = planned.fault();
    Topology topology;
    long number;
    Optional<String> effect;
    try {
      fault = nemesis.aim(fault);
      topology = admin.topology();
      String name = fault.describe();
      monitor.ifPresent(each -> each.injected(name, faults.nowNanos(), kind.explains()));
      pauses.ifPresent(each -> each.beforePartition(faults));
      number = faults.begin(name);
      effect = nemesis.inflict(fault);
    } catch (IllegalStateException e) {
      problems.add(fault.describe() + " could not be completed: " + e.getMessage());
      cluster.dumpThreads();
      return false;
    }
    Healed healed = new Healed(kind, fault, faults.healed(number), topology);
    effect.ifPresent(measured -> recordEffect(healed, measured, probe, faults));
    boolean available = recovered(healed, probe, faults);
    pauses.filter(_ -> available).ifPresent(each -> judgePauses(each, healed, faults));
    boolean impatient = spec.rounds() == 0 && timing.nextBoolean();
    return available
        && (impatient || ready("after: " + fault.describe(), faults))
        && (!kind.buildsBacklog() || throughputReturns(fault.describe(), faults));
  }

  private void judgePauses(ProgressMonitor monitor, Healed healed, FaultLog faults) {
    io.halcyon.checker.report.Fault times = healed.times();
    monitor.judgePauses(
        times,
        Impact.serving(healed.fault(), healed.topology(), cluster.servers()),
        times.toNanos() - times.fromNanos() >= FaultPlan.LONG_CUT_MIN.toNanos(),
        faults);
  }

  private void recordEffect(Healed healed, String measured, Probe probe, FaultLog faults) {
    long from = healed.times().fromNanos();
    long[] writes =
        probe.samples().stream()
            .filter(each -> each.write() && each.fromNanos() >= from)
            .mapToLong(each -> (each.toNanos() - each.fromNanos()) / 1_000_000)
            .sorted()
            .toArray();
    String effect =
        writes.length == 0
            ? measured
            : "%s; the probe's writes took %d ms at the median, %d ms at the 90th percentile"
                .formatted(measured, writes[writes.length / 2], writes[writes.length * 9 / 10]);
    faults.report(effect);
    effects.add(
        String.format(Locale.ROOT, "%.1f s, %s: %s", from / 1e9, healed.times().name(), effect));
  }

  private boolean throughputReturns(String after, FaultLog faults) {
    if (monitor.isEmpty() || monitor.get().awaitRecovery(after, faults)) {
      return true;
    }
    cluster.dumpThreads();
    return false;
  }

  /// Waits until the cluster is available after a fault, and records the outage.
  private boolean recovered(Healed healed, Probe probe, FaultLog faults)
      throws InterruptedException {
    Fault fault = healed.fault();
    io.halcyon.checker.report.Fault done = healed.times();
    Topology topology = healed.topology();
    boolean available = available(probe, done.toNanos(), "after: " + fault.describe(), faults);
    List<Sample> calls = probe.samples();
    long now = faults.nowNanos();
    Impact impact = Impact.of(fault, topology, cluster.servers());
    ShardStalls stalls =
        ShardStalls.of(impact, topology, probe.lanes(), calls, done.fromNanos(), now);
    Outage outage =
        Outage.of(healed.kind().title(), done, calls, probe.lanes().size(), now, stalls);
    outages.add(outage);
    if (available) {
      faults.report(
          String.format(
              Locale.ROOT,
              "available: writes %.2f s, reads %.2f s after the heal; longest gaps %.2f s, %.2f s",
              seconds(outage.writes().orElse(Duration.ZERO)),
              seconds(outage.reads().orElse(Duration.ZERO)),
              seconds(outage.longestWriteGap()),
              seconds(outage.longestReadGap())));
    }
    faults.report(StallTable.line(stalls));
    return available;
  }

  private boolean ready(String when, FaultLog faults) {
    try {
      cluster.awaitReady(spec.recoveryTimeout());
      monitor.ifPresent(each -> each.ready(faults.nowNanos()));
      return true;
    } catch (IllegalStateException e) {
      problems.add("not every server is ready " + when + ": " + e.getMessage());
      cluster.dumpThreads();
      return false;
    }
  }

  private boolean available(Probe probe, long sinceNanos, String when, FaultLog faults)
      throws InterruptedException {
    if (probe.awaitFlow(sinceNanos, patienceLeft(sinceNanos, faults))) {
      return true;
    }
    String problem =
        "not available within %d s %s: %s"
            .formatted(spec.recoveryTimeout().toSeconds(), when, probe.stuck(sinceNanos));
    problems.add(problem);
    faults.report(problem);
    // The thread dumps in the logs show where the processes are blocked.
    cluster.dumpThreads();
    return false;
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1e3;
  }

  SplitKills.Count splitKills() {
    return nemesis.splitKills().count();
  }

  Optional<String> growth() {
    return growth;
  }

  List<String> effects() {
    return List.copyOf(effects);
  }

  Optional<ProgressReport> progress() {
    return progress;
  }

  List<CommandResult> commands() {
    return commands;
  }

  List<Outage> outages() {
    return List.copyOf(outages);
  }

  List<String> problems() {
    return List.copyOf(problems);
  }

  List<Sample> samples() {
    return samples;
  }
}
