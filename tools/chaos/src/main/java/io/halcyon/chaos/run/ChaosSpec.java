package io.halcyon.chaos.run;

import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.verify.run.RunSpec;
import io.halcyon.verify.workload.WorkloadKind;
import java.time.Duration;
import java.util.List;

/// What happens in a run.
///
/// @param traffic of the workloads; its seed is that of the faults too
/// @param workloads at least one
/// @param kinds of faults, at least one
/// @param rounds after how many faults of each kind it ends; 0: when its time is over
/// @param timeout of each operation, retries included
/// @param startPatience how long the cluster may take until it serves at first
/// @param recoveryPatience how long after a fault is healed the cluster may take until it can be
///   written and read everywhere again: more is a failure
/// @param calm between recovery and the next fault
/// @param addedNodes started only once the workloads run; if there are any, the only faults are
///   kills during automatic splits, and the run ends when the cluster has spread over all nodes
public record ChaosSpec(
    RunSpec traffic,
    List<WorkloadKind> workloads,
    List<NemesisKind> kinds,
    int rounds,
    Duration timeout,
    Duration startPatience,
    Duration recoveryPatience,
    Duration calm,
    List<ServerId> addedNodes) {
  public ChaosSpec {
    addedNodes = List.copyOf(addedNodes);
    workloads = List.copyOf(workloads);
    kinds = List.copyOf(kinds);
  }

  /// Patience is for machines that do other things at the same time; the times are reported.

  public static ChaosSpec of(
      RunSpec traffic,
      List<WorkloadKind> workloads,
      List<NemesisKind> kinds,
      int rounds,
      Duration recoveryPatience,
      Duration calm) {
    return new ChaosSpec(
        traffic,
        workloads,
        kinds,
        rounds,
        Duration.ofSeconds(8),
        Duration.ofSeconds(300),
        recoveryPatience,
        calm,
        List.of());
  }

  public ChaosSpec withAddedNodes(List<ServerId> nodes) {
    return new ChaosSpec(
        traffic, workloads, kinds, rounds, timeout, startPatience, recoveryPatience, calm, nodes);
  }

  boolean grows() {
    return !addedNodes.isEmpty();
  }
}
