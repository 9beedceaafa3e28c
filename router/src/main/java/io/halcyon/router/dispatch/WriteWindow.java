package io.halcyon.router.dispatch;

import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// Limits the bytes of large writes in flight to one node. Further writes queue here, earliest
/// deadline first (docs/internals/admission-control.md#large-writes).
///
/// Without this backpressure they would queue in the stream, ahead of all small operations, time
/// out there and be retried. The window halves when a write is shed or slow, and grows while it is
/// full and responses arrive in time (Chiu and Jain, "Analysis of the Increase and Decrease
/// Algorithms for Congestion Avoidance", 1989). One write may always be in flight.
///
/// Thread-safe; never blocks. Queued writes are called back on the event loop.
final class WriteWindow {
  static final int INITIAL_BYTES = 4 << 20;
  private static final int BYTES_MIN = 256 << 10;
  private static final int BYTES_MAX = 32 << 20;

  /// The window grows by an acknowledged write's size divided by this, or by the whole size if the
  /// write took at most a third of the congestion threshold.
  private static final int GROWTH = 8;

  /// Each latency sample has a weight of one over this in the moving average.
  private static final int SMOOTHING = 4;

  /// A write that needs space in the window. Exactly one of the last three methods is called.
  interface Write {
    /// Returns whether the write should still go to this node.
    boolean isStillForNode();

    /// Sends the write. It must release `permit` when it gets a response or fails.
    void send(Permit permit);

    /// Called when the write should no longer go to this node.
    void reroute();

    /// Called when the write can no longer complete before its deadline.
    ///
    /// @param usual the average latency of a write once it is sent
    void failTooLate(Duration usual);
  }

  private record Waiter(Write write, int bytes, long giveUpNanos) {}

  private final PhysicalClock clock;
  private final ScheduledExecutorService loop;
  private final long lateNanos;

  // Guarded by this.
  private final PriorityQueue<Waiter> waiting =
      new PriorityQueue<>((a, b) -> Long.signum(a.giveUpNanos() - b.giveUpNanos()));
  private long bytesMax = INITIAL_BYTES;
  private long bytes;
  private long waitingBytes;
  private long averageLatencyNanos;
  private int halvings;

  /// @param late the latency above which a response signals congestion
  WriteWindow(PhysicalClock clock, ScheduledExecutorService loop, Duration late) {
    this.clock = clock;
    this.loop = loop;
    this.lateNanos = late.toNanos();
    this.averageLatencyNanos = lateNanos;
  }

  /// The part of the window that an in-flight write occupies.
  final class Permit {
    private final int size;
    private final int generation = halvings;
    private final long sentNanos = clock.monotonicNanos();

    private Permit(int size) {
      this.size = size;
      bytes += size;
    }

    /// Releases the permit after the node has applied the write or reported its blockers.
    void releaseCompleted() {
      long took = clock.monotonicNanos() - sentNanos;
      synchronized (WriteWindow.this) {
        averageLatencyNanos += (took - averageLatencyNanos) / SMOOTHING;
        if (took > lateNanos) {
          halve();
        } else if (!waiting.isEmpty()) {
          bytesMax = Math.min(BYTES_MAX, bytesMax + (3 * took > lateNanos ? size / GROWTH : size));
        }
      }
      release();
    }

    /// Releases the permit after the node has shed the write or timed out.
    void releaseCongested() {
      synchronized (WriteWindow.this) {
        halve();
      }
      release();
    }

    /// Halves the window, at most once for writes that were in flight together.
    private void halve() {
      if (generation == halvings) {
        halvings++;
        bytesMax = Math.max(BYTES_MIN, bytesMax / 2);
      }
    }

    /// Releases the permit without adjusting the window.
    void release() {
      synchronized (WriteWindow.this) {
        bytes -= size;
        if (waiting.isEmpty()) {
          return;
        }
      }
      // Not inline: a write may fail synchronously when it is sent, and the calls would recurse
      // through the whole queue.
      processQueueAfter(0);
    }
  }

  /// Sends a write now, or queues it.
  ///
  /// @param deadlineNanos on the monotonic clock
  /// @return whether the write was queued
  boolean sendOrQueue(Write write, int size, long deadlineNanos) {
    Permit permit = null;
    long timeoutNanos = 0;
    synchronized (this) {
      if (waiting.isEmpty() && fits(size)) {
        permit = new Permit(size);
      } else {
        long now = clock.monotonicNanos();
        long left = deadlineNanos - now;
        timeoutNanos = left - Math.min(2 * averageLatencyNanos, left / 2);
        waiting.add(new Waiter(write, size, now + timeoutNanos));
        waitingBytes += size;
      }
    }
    if (permit != null) {
      write.send(permit);
      return false;
    }
    processQueueAfter(0);
    processQueueAfter(timeoutNanos);
    return true;
  }

  /// Returns the estimated time until all currently queued writes have been sent.
  synchronized Duration backlog() {
    double rounds = (double) waitingBytes / Math.max(bytes, bytesMax);
    return Duration.ofNanos((long) (rounds * averageLatencyNanos));
  }

  private boolean fits(int size) {
    return bytes == 0 || bytes + size <= bytesMax;
  }

  private void processQueueAfter(long nanos) {
    if (!LoopTimer.after(loop, nanos, () -> processQueue(false))) {
      processQueue(true);
    }
  }

  private void processQueue(boolean stopped) {
    for (Runnable step = next(stopped); step != null; step = next(stopped)) {
      step.run();
    }
  }

  private synchronized @Nullable Runnable next(boolean stopped) {
    Waiter first = waiting.peek();
    if (first == null) {
      return null;
    }
    Write write = first.write();
    Runnable step;
    if (stopped || clock.monotonicNanos() - first.giveUpNanos() >= 0) {
      Duration usual = Duration.ofNanos(averageLatencyNanos);
      step = () -> write.failTooLate(usual);
    } else if (!write.isStillForNode()) {
      step = write::reroute;
    } else if (fits(first.bytes())) {
      Permit permit = new Permit(first.bytes());
      step = () -> write.send(permit);
    } else {
      return null;
    }
    waitingBytes -= waiting.remove().bytes();
    return step;
  }
}
