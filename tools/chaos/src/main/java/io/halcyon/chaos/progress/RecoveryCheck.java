package io.halcyon.chaos.progress;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// Decides whether the throughput of the uncontended sessions has returned after a fault.
///
/// The sessions are paced and their data does not grow. But the workloads compete for the same
/// cores, and some get more expensive as their data grows, so later measurements may lower the
/// baseline.
///
/// @param first commits per second before the first fault
/// @param baseline commits per second that count as the fault-free rate now
/// @param window the time over which a rate is measured
record RecoveryCheck(Set<String> sessions, double first, double baseline, Duration window) {
  /// How far the baseline may fall, so that a cluster that is already stalled does not set it.
  private static final int SLOWDOWN_MAX = 3;

  /// The share of the baseline that must return.
  static final int PERCENT_MIN = 33;

  /// The throughput in one window.
  ///
  /// @param percent of the baseline
  /// @param stalled the sessions without a commit since the heal
  record Reading(long percent, Set<String> stalled) {
    boolean recovered() {
      return percent >= PERCENT_MIN && stalled.isEmpty();
    }

    String describe() {
      return percent
          + " % of the fault-free rate"
          + (stalled.isEmpty() ? "" : ", and no commit of " + String.join(", ", stalled));
    }
  }

  /// Takes the baseline from a window without faults that ends now.
  static RecoveryCheck of(
      Set<String> sessions, List<Attempt> attempts, long nowNanos, Duration window) {
    double rate = rate(attempts, nowNanos - window.toNanos(), nowNanos);
    return new RecoveryCheck(sessions, rate, rate, window);
  }

  /// Takes the baseline again from a window between two faults that ends now.
  RecoveryCheck remeasured(List<Attempt> attempts, long nowNanos) {
    double rate = rate(attempts, nowNanos - window.toNanos(), nowNanos);
    return new RecoveryCheck(
        sessions, first, Math.clamp(rate, first / SLOWDOWN_MAX, first), window);
  }

  /// Measures the window that ends now. Transactions that began before the heal do not count.
  Reading read(List<Attempt> attempts, long healedNanos, long nowNanos) {
    List<Attempt> since =
        attempts.stream()
            .filter(each -> each.committed() && each.fromNanos() >= healedNanos)
            .filter(each -> each.toNanos() <= nowNanos)
            .toList();
    Set<String> stalled = new TreeSet<>(sessions);
    since.forEach(each -> stalled.remove(each.session()));
    double rate = rate(since, nowNanos - window.toNanos(), nowNanos);
    return new Reading(baseline == 0 ? 0 : (long) (100 * rate / baseline), stalled);
  }

  String describeBaseline() {
    return String.format(Locale.ROOT, "%.1f commits a second without faults", baseline)
        + (baseline < first ? String.format(Locale.ROOT, " (%.1f at first)", first) : "");
  }

  private static double rate(List<Attempt> attempts, long fromNanos, long toNanos) {
    long commits =
        attempts.stream()
            .filter(
                each -> each.committed() && each.toNanos() > fromNanos && each.toNanos() <= toNanos)
            .count();
    return commits * 1e9 / (toNanos - fromNanos);
  }
}
