package io.halcyon.core.hlc;

/// How much of the recent time a process could not run, estimated from how late a sleeping thread
/// wakes. That shows a CPU quota and the collector's pauses alike. Threads that compete for the
/// cores one by one show only in a {@link #withContention measure of contention}.
///
/// Timeouts must grow before heartbeats become rarer, and shrink after them. The slowdown therefore
/// covers several seconds, while timeouts follow the peaks of a one-second window.
///
/// @param peakSlowdown the greatest recent slowdown, which decays more slowly than the slowdown
/// @param longestNanos the longest recent stall, which decays likewise
public record StallEstimate(
    Window lasting, Window recent, double peakSlowdown, double longestNanos) {
  /// A shorter delay is ordinary scheduling.
  public static final long STALL_NANOS_MIN = 20_000_000;

  private static final long TIMER_SLACK_NANOS = 1_000_000;

  static final int SLOWDOWN_MAX = 20;

  /// A busy server's own threads compete too, and that must not delay its failovers. A collection
  /// of a small heap takes about a fifth of an election timeout, so it still fits.
  private static final double CONTENTION_PER_SLOWDOWN = 4;

  private static final double PEAK_MEMORY_NANOS = 6e9;

  /// One pause, however long, is no lasting lack of CPU.
  private static final long COUNTED_NANOS_MAX = 500_000_000;

  public static final StallEstimate NONE =
      new StallEstimate(new Window(4e9, 0, 2e9), new Window(1e9, 0, 1e9), 1, 0);

  /// Stalled time and all time, weighted by their age.
  ///
  /// @param memoryNanos the weight of the past falls to 1/e in this time
  public record Window(double memoryNanos, double stalledNanos, double totalNanos) {
    Window after(long elapsedNanos, long stallNanos) {
      double weight = Math.exp(-elapsedNanos / memoryNanos);
      double added = memoryNanos * (1 - weight);
      double stalledShare = (double) stallNanos / elapsedNanos;
      return new Window(
          memoryNanos, stalledNanos * weight + added * stalledShare, totalNanos * weight + added);
    }

    double slowdown() {
      return totalNanos / Math.max(totalNanos - stalledNanos, totalNanos / (SLOWDOWN_MAX + 0.5));
    }
  }

  /// Returns the estimate after a sleep that ended `lateNanos` after it was due.
  public StallEstimate after(long sleepNanos, long lateNanos) {
    // Between stalls that take most of the time, shorter delays are part of the same lack of CPU.
    long stall =
        lateNanos < (lasting.slowdown() < 3 ? STALL_NANOS_MIN : TIMER_SLACK_NANOS) ? 0 : lateNanos;
    long counted = Math.min(stall, COUNTED_NANOS_MAX);
    long elapsed = sleepNanos + counted;

    double peakWeight = Math.exp(-elapsed / PEAK_MEMORY_NANOS);
    Window lastSecond = recent.after(elapsed, counted);
    return new StallEstimate(
        lasting.after(elapsed, counted),
        lastSecond,
        Math.max(peakSlowdown * peakWeight, lastSecond.slowdown()),
        Math.max(longestNanos * peakWeight, (double) stall));
  }

  /// Returns the estimate after a busy thread took `factor` times as long as it would alone. That
  /// stretches timeouts, because the next pause of this process, or of a peer on the same machine,
  /// will be as much longer.
  public StallEstimate withContention(double factor) {
    double slowdown = Math.min(factor / CONTENTION_PER_SLOWDOWN, SLOWDOWN_MAX);
    return new StallEstimate(lasting, recent, Math.max(peakSlowdown, slowdown), longestNanos);
  }

  /// See {@link PhysicalClock#slowdown}.
  int slowdown() {
    return Math.max(1, (int) lasting.slowdown());
  }

  /// See {@link PhysicalClock#stretch}.
  ///
  /// @param lateNanos the length of a stall that has not been recorded yet
  long stretch(long timeoutNanos, long lateNanos) {
    double stall = Math.max(longestNanos, lateNanos < STALL_NANOS_MIN ? 0 : (double) lateNanos);
    double factor = Math.max(Math.floor(peakSlowdown), 2 * stall / timeoutNanos);
    return factor > 1 ? (long) (timeoutNanos * Math.min(factor, SLOWDOWN_MAX)) : timeoutNanos;
  }
}
