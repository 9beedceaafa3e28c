package io.halcyon.chaos.run;

import io.halcyon.checker.report.Fault;
import io.halcyon.verify.run.WorkloadReport;
import io.halcyon.verify.workload.OperationOutcome;
import io.halcyon.verify.workload.WorkloadHistory;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/// Compares the clients' throughput during faults with the rest of the run. The figure is
/// meaningful only if the clients are unthrottled and the faults are long.
final class Throughput {
  private final long[] ends;

  private Throughput(long[] ends) {
    this.ends = ends;
  }

  /// Takes the operations that succeeded, of all workloads.
  static Throughput of(List<WorkloadReport> workloads) {
    return of(
        workloads.stream()
            .flatMap(workload -> workload.history().samples())
            .filter(sample -> sample.outcome() == OperationOutcome.OK)
            .mapToLong(WorkloadHistory.Sample::toNanos)
            .toArray());
  }

  /// @param ends when operations ended, in any order
  static Throughput of(long[] ends) {
    long[] sorted = ends.clone();
    Arrays.sort(sorted);
    return new Throughput(sorted);
  }

  /// Returns the rate during some faults as a percentage of the rate without faults; 0 if it cannot
  /// be computed.
  ///
  /// @param all every fault of the run; they must not overlap
  long percent(Collection<Fault> some, Collection<Fault> all) {
    if (ends.length == 0) {
      return 0;
    }
    double meanwhile = rate(some);
    long calmNanos = ends[ends.length - 1] - ends[0] - nanos(all);
    double calm = (ends.length - count(all)) / (double) Math.max(1, calmNanos);
    return calm <= 0 ? 0 : Math.round(100 * meanwhile / calm);
  }

  private double rate(Collection<Fault> faults) {
    return count(faults) / (double) Math.max(1, nanos(faults));
  }

  private static long nanos(Collection<Fault> faults) {
    return faults.stream().mapToLong(fault -> fault.toNanos() - fault.fromNanos()).sum();
  }

  private long count(Collection<Fault> faults) {
    return faults.stream()
        .mapToLong(fault -> before(fault.toNanos()) - before(fault.fromNanos()))
        .sum();
  }

  private int before(long nanos) {
    int found = Arrays.binarySearch(ends, nanos);
    return found < 0 ? -found - 1 : found;
  }
}
