package io.halcyon.verify.run;

import io.halcyon.checker.report.Fault;
import io.halcyon.verify.workload.Decision;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;

/// The result of a run.
///
/// @param seed of its operations
/// @param length from the start to the last response
/// @param faults timed by the clock of the histories
public record Verification(
    long seed, Duration length, List<WorkloadReport> workloads, List<Fault> faults) {
  public Verification {
    workloads = List.copyOf(workloads);
    faults = List.copyOf(faults);
  }

  /// Returns the worst verdict of all workloads; `UNKNOWN` if there are none.
  public Decision decision() {
    return workloads.stream()
        .map(WorkloadReport::decision)
        .reduce(Decision::and)
        .orElse(Decision.UNKNOWN);
  }

  /// Returns a number summed over all workloads.
  public long sum(ToLongFunction<OperationStats> figure) {
    return workloads.stream().mapToLong(each -> figure.applyAsLong(each.stats())).sum();
  }

  /// Returns the longest time that some workload was without a success.
  public Duration longestGap() {
    return workloads.stream()
        .map(each -> each.stats().longestGap())
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }
}
