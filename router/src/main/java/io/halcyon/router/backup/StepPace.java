package io.halcyon.router.backup;

import io.halcyon.backup.parts.Pace;
import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/// Follows one step of a job's part: it counts bytes, keeps the job's rate, and stops the step when
/// the part is lost. Used by one thread.
final class StepPace implements Pace {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long WAIT_NANOS_MAX = 50_000_000;
  private static final int PAGES_PER_SECOND_MIN = 8;

  /// The rate that all steps of a job share on one router. Thread-safe.
  static final class Rate {
    private final long bytesPerSecond;
    private long freeAtNanos;

    /// @param bytesPerSecond 0 for no limit
    Rate(long bytesPerSecond, long nowNanos) {
      this.bytesPerSecond = bytesPerSecond;
      this.freeAtNanos = nowNanos;
    }

    /// Returns when the bytes are paid for.
    private synchronized long charge(long bytes, long nowNanos) {
      long cost = bytesPerSecond == 0 ? 0 : bytes * NANOS_PER_SECOND / bytesPerSecond;
      // The time that was spent on the bytes counts.
      long earliest = nowNanos - NANOS_PER_SECOND / PAGES_PER_SECOND_MIN;
      freeAtNanos = (freeAtNanos - earliest > 0 ? freeAtNanos : earliest) + cost;
      return freeAtNanos;
    }
  }

  private final PartLease lease;
  private final Rate rate;
  private final PhysicalClock clock;
  private final LongAdder routerBytes;
  private final boolean endsEarly;
  private final long checkpointNanos;
  private long bytes;

  /// @param endsEarly whether the step can end after any page, and so need not be given up
  /// @param checkpointAfter how much work the loss of this router may cost
  /// @param routerBytes counts for all steps of the router, also those that are lost
  StepPace(
      PartLease lease, Rate rate, PhysicalClock clock, boolean endsEarly, Duration checkpointAfter, LongAdder routerBytes) {
 this.endsEarly = endsEarly;
    this.lease = lease;
    this.rate = rate;
    this.clock = clock;
    this.routerBytes = routerBytes;
    this.checkpointNanos = clock.monotonicNanos() + checkpointAfter.toNanos();
  }

  @Override
  public void advance(long records, long more) throws InterruptedException {
    bytes += more;
    routerBytes.add(more);
    long until = rate.charge(more, clock.monotonicNanos());
    while (!(endsEarly && lease.isStopped())) {
 lease.requireRunning();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      long left = until - clock.monotonicNanos();
      if (left <= 0) {
        return;
      }
      LockSupport.parkNanos(Math.min(left, WAIT_NANOS_MAX));
    }
  }

  @Override
  public boolean isCheckpointDue() {
    return lease.isStopped() || clock.monotonicNanos() - checkpointNanos > 0;
  }

  @Override
  public int pageBytes() {
    return rate.bytesPerSecond == 0
        ? PAGE_BYTES
        : (int) Math.min(PAGE_BYTES, rate.bytesPerSecond / PAGES_PER_SECOND_MIN);
  }

  long bytes() {
    return bytes;
  }
}
