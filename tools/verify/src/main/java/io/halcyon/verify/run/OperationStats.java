package io.halcyon.verify.run;

import io.halcyon.verify.workload.OperationOutcome;
import io.halcyon.verify.workload.WorkloadHistory;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// The counts and latencies of a workload's operations.
///
/// @param ok how many succeeded
/// @param failed how many certainly had no effect, including serialization failures
/// @param ambiguous how many may have taken effect
/// @param median the median latency of successful operations, to which `p99` and `slowest` also
///   refer
/// @param longestGap the longest time without a success
/// @param gapFrom when that gap began, from the start of the run
public record OperationStats(
    long ok,
    long failed,
    long ambiguous,
    Duration median,
    Duration p99,
    Duration slowest,
    Duration longestGap,
    Duration gapFrom) {
  static OperationStats of(WorkloadHistory history) {
    List<WorkloadHistory.Sample> samples = history.samples().toList();
    long[] took =
        samples.stream()
            .filter(each -> each.outcome() == OperationOutcome.OK)
            .mapToLong(each -> each.toNanos() - each.fromNanos())
            .sorted()
            .toArray();
    Gap gap = longestGap(samples);
    return new OperationStats(
        took.length,
        count(samples, OperationOutcome.FAILED),
        count(samples, OperationOutcome.AMBIGUOUS),
        quantile(took, 0.5),
        quantile(took, 0.99),
        quantile(took, 1),
        Duration.ofNanos(gap.nanos()),
        Duration.ofNanos(gap.fromNanos()));
  }

  private record Gap(long fromNanos, long nanos) {
    Gap or(long from, long to) {
      return to - from > nanos ? new Gap(from, to - from) : this;
    }
  }

  /// Finds the longest time without a success. A gap only begins once an operation is in flight,
  /// because nothing can succeed before.
  private static Gap longestGap(List<WorkloadHistory.Sample> samples) {
    List<WorkloadHistory.Sample> begins =
        samples.stream()
            .sorted(Comparator.comparingLong(WorkloadHistory.Sample::fromNanos))
            .toList();
    long[] ends =
        samples.stream()
            .filter(each -> each.outcome() == OperationOutcome.OK)
            .mapToLong(WorkloadHistory.Sample::toNanos)
            .sorted()
            .toArray();
    Gap longest = new Gap(0, 0);
    long last = Long.MIN_VALUE;
    long busyUntil = Long.MIN_VALUE;
    int begun = 0;
    for (int i = 0; i <= ends.length; i++) {
      for (; begun < begins.size() && begins.get(begun).fromNanos() < last; begun++) {
        busyUntil = Math.max(busyUntil, knownEnd(begins.get(begun)));
      }
      if (busyUntil <= last && begun == begins.size()) {
        break;
      }
      long from = busyUntil > last ? last : Math.max(last, begins.get(begun).fromNanos());
      longest = longest.or(from, i < ends.length ? ends[i] : Math.max(from, lastSign(begins)));
      last = i < ends.length ? ends[i] : last;
    }
    return longest;
  }

  /// The time at which an ambiguous operation was abandoned is not recorded.
  private static long knownEnd(WorkloadHistory.Sample sample) {
    return sample.outcome() == OperationOutcome.AMBIGUOUS ? sample.fromNanos() : sample.toNanos();
  }

  private static long lastSign(List<WorkloadHistory.Sample> samples) {
    return samples.stream().mapToLong(OperationStats::knownEnd).max().orElse(0);
  }

  private static long count(List<WorkloadHistory.Sample> samples, OperationOutcome outcome) {
    return samples.stream().filter(each -> each.outcome() == outcome).count();
  }

  private static Duration quantile(long[] ascending, double share) {
    if (ascending.length == 0) {
      return Duration.ZERO;
    }
    int rank = (int) Math.ceil(ascending.length * share);
    return Duration.ofNanos(ascending[Math.clamp(rank - 1L, 0, ascending.length - 1)]);
  }

  public long operations() {
    return ok + failed + ambiguous;
  }
}
