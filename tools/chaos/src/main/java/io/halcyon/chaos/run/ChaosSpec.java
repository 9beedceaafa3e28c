package io.halcyon.chaos.run;

import io.halcyon.chaos.application.Application;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.FaultPlan;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.verify.database.Placement;
import io.halcyon.verify.database.TableLayout;
import io.halcyon.verify.run.RunSpec;
import io.halcyon.verify.workload.WorkloadKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The parameters of a chaos run.
///
/// @param traffic the workloads' parameters; its seed also seeds the faults
/// @param workloads the built-in ones; there may be none
/// @param kinds the kinds of faults, at least one
/// @param rounds the number of faults of each kind after which the run ends; 0: when its time is
///   over
/// @param timeout the timeout of each operation, retries included
/// @param startTimeout how long the cluster may take to start serving
/// @param recoveryTimeout how long after a fault is healed the cluster may take to be readable and
///   writable everywhere; exceeding it is a failure
/// @param calm the pause between recovery and the next fault
/// @param addedNodes started only once the workloads run; if there are any, the only faults are
///   kills during automatic splits, and the run ends when the cluster has spread over all nodes
/// @param checksProgress whether uncontended sessions run, for the progress and recovery checks
/// @param placement of the workloads' tables
/// @param faultDuration how long each fault lasts; empty for each kind's own times
public record ChaosSpec(
    RunSpec traffic,
    List<WorkloadKind> workloads,
    List<NemesisKind> kinds,
    int rounds,
    Duration timeout,
    Duration startTimeout,
    Duration recoveryTimeout,
    Duration calm,
    List<ServerId> addedNodes,
    boolean checksProgress,
    Placement placement,
    Optional<Duration> faultDuration,
    Application application) {
  private static final Duration WINDOW_MIN = Duration.ofSeconds(1);
  private static final Duration WINDOW_MAX = Duration.ofSeconds(10);
  private static final Duration PARTITION_MAX = Duration.ofMinutes(1);

  public ChaosSpec {
    addedNodes = List.copyOf(addedNodes);
    workloads = List.copyOf(workloads);
    kinds = List.copyOf(kinds);
  }

  /// The timeouts are generous to allow for busy machines; the actual times are reported.

  public static ChaosSpec of(
      RunSpec traffic,
      List<WorkloadKind> workloads,
      List<NemesisKind> kinds,
      int rounds,
      Duration recoveryTimeout,
      Duration calm) {
    return new ChaosSpec(
        traffic,
        workloads,
        kinds,
        rounds,
        Duration.ofSeconds(8),
        Duration.ofSeconds(300),
        recoveryTimeout,
        calm,
        List.of(),
        false,
        Placement.MIXED,
        Optional.empty(),
        Application.NONE);
  }

  public ChaosSpec withAddedNodes(List<ServerId> nodes) {
    return new ChaosSpec(
        traffic,
        workloads,
        kinds,
        rounds,
        timeout,
        startTimeout,
        recoveryTimeout,
        calm,
        nodes,
        checksProgress,
        placement,
        faultDuration,
        application);
  }

  public ChaosSpec withProgressChecks(boolean wanted) {
    return new ChaosSpec(
        traffic,
        workloads,
        kinds,
        rounds,
        timeout,
        startTimeout,
        recoveryTimeout,
        calm,
        addedNodes,
        wanted,
        placement,
        faultDuration,
        application);
  }

  public ChaosSpec withPlacement(Placement wanted) {
    return new ChaosSpec(
        traffic,
        workloads,
        kinds,
        rounds,
        timeout,
        startTimeout,
        recoveryTimeout,
        calm,
        addedNodes,
        checksProgress,
        wanted,
        faultDuration,
        application);
  }

  public ChaosSpec withFaultDuration(Optional<Duration> wanted) {
    return new ChaosSpec(
        traffic,
        workloads,
        kinds,
        rounds,
        timeout,
        startTimeout,
        recoveryTimeout,
        calm,
        addedNodes,
        checksProgress,
        placement,
        wanted,
        application);
  }

  public ChaosSpec withApplication(Application wanted) {
    return new ChaosSpec(
        traffic,
        workloads,
        kinds,
        rounds,
        timeout,
        startTimeout,
        recoveryTimeout,
        calm,
        addedNodes,
        checksProgress,
        placement,
        faultDuration,
        wanted);
  }

  TableLayout layout() {
    return new TableLayout(placement, traffic.seed());
  }

  /// Returns the time over which throughput is measured. It is short in short runs, to leave their
  /// time to the faults.
  Duration throughputWindow() {
    long nanos = rounds > 0 ? 0 : traffic.length().toNanos() / 24;
    return Duration.ofNanos(Math.clamp(nanos, WINDOW_MIN.toNanos(), WINDOW_MAX.toNanos()));
  }

  /// Returns how long slow links and starvation last. A run in rounds is meant to be brief.
  Duration slowdown() {
    return rounds > 0 ? FaultPlan.SLOWDOWN_LENGTH.dividedBy(5) : FaultPlan.SLOWDOWN_LENGTH;
  }

  /// Returns how long a partition that drops packets may last. They stay short in a run in rounds,
  /// and beside a user's program, which has timeouts of its own.
  Duration partitionMax() {
    long nanos = rounds > 0 || !application.isEmpty() ? 0 : traffic.length().toNanos() / 2;
    return Duration.ofNanos(Math.min(nanos, PARTITION_MAX.toNanos()));
  }

  boolean grows() {
    return !addedNodes.isEmpty();
  }
}
