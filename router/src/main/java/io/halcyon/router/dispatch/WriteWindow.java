package io.halcyon.router.dispatch;

import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// Bounds the bytes of large writes that are on their way to one node; the others wait here, the
/// one with the nearest deadline first (docs/internals/admission-control.md#large-writes).
///
/// Sent at once they would wait in the stream instead, ahead of all small operations, time out
/// there, and be sent again. The window halves when a write is shed or late, and grows while it is
/// full and answers come in time (Chiu and Jain, "Analysis of the Increase and Decrease Algorithms
/// for Congestion Avoidance", 1989). One write may always be under way.
///
/// Thread-safe; never blocks. Those who have waited are called on the event loop.
final class WriteWindow {
  static final int BYTES_AT_FIRST = 4 << 20;
  private static final int BYTES_MIN = 256 << 10;
  private static final int BYTES_MAX = 32 << 20;

  /// It grows by this part of what is answered; by all of it if that has taken a third of the time
  /// that it may, or less.
  private static final int GROWTH = 8;

  /// An answer's time counts for this part of the mean.
  private static final int SMOOTHING = 4;

  /// A write that wants its turn. Exactly one of the last three is called.
  interface Write {
    /// Returns whether it is still for this node.
    boolean stays();

    /// Sends it; the place is to be left when it is answered, or has failed.
    void send(Place place);

    /// It is not for this node any more.
    void turnAway();

    /// It would not be answered before its deadline any more.
    ///
    /// @param usual how long one takes once it is sent
    void tooLate(Duration usual);
  }

  private record Waiter(Write write, int bytes, long giveUpNanos) {}

  private final PhysicalClock clock;
  private final ScheduledExecutorService loop;
  private final long lateNanos;

  // Guarded by this.
  private final PriorityQueue<Waiter> waiting =
      new PriorityQueue<>((a, b) -> Long.signum(a.giveUpNanos() - b.giveUpNanos()));
  private long bytesMax = BYTES_AT_FIRST;
  private long bytes;
  private long waitingBytes;
  private long usualNanos;
  private int halvings;

  /// @param late an answer that takes longer is a sign of congestion
  WriteWindow(PhysicalClock clock, ScheduledExecutorService loop, Duration late) {
    this.clock = clock;
    this.loop = loop;
    this.lateNanos = late.toNanos();
    this.usualNanos = lateNanos;
  }

  /// What a write has of the window while it is under way.
  final class Place {
    private final int size;
    private final int generation = halvings;
    private final long sentNanos = clock.monotonicNanos();

    private Place(int size) {
      this.size = size;
      bytes += size;
    }

    /// The node has done the write, or said whom it waits for.
    void answered() {
      long took = clock.monotonicNanos() - sentNanos;
      synchronized (WriteWindow.this) {
        usualNanos += (took - usualNanos) / SMOOTHING;
        if (took > lateNanos) {
          halve();
        } else if (!waiting.isEmpty()) {
          bytesMax = Math.min(BYTES_MAX, bytesMax + (3 * took > lateNanos ? size / GROWTH : size));
        }
      }
      leave();
    }

    /// The node has shed the write, or has not answered in time.
    void congested() {
      synchronized (WriteWindow.this) {
        halve();
      }
      leave();
    }

    /// Of those that were under way together only the first counts.
    private void halve() {
      if (generation == halvings) {
        halvings++;
        bytesMax = Math.max(BYTES_MIN, bytesMax / 2);
      }
    }

    /// The write has ended in a way that says nothing about the load.
    void leave() {
      synchronized (WriteWindow.this) {
        bytes -= size;
        if (waiting.isEmpty()) {
          return;
        }
      }
      // Not here: a write may fail as it is sent, and so would the next, and the next.
      tendAfter(0);
    }
  }

  /// Sends a write now or in its turn.
  ///
  /// @param deadlineNanos on the monotonic clock
  /// @return whether it has to wait
  boolean enter(Write write, int size, long deadlineNanos) {
    Place place = null;
    long patience = 0;
    synchronized (this) {
      if (waiting.isEmpty() && fits(size)) {
        place = new Place(size);
      } else {
        long now = clock.monotonicNanos();
        long left = deadlineNanos - now;
        patience = left - Math.min(2 * usualNanos, left / 2);
        waiting.add(new Waiter(write, size, now + patience));
        waitingBytes += size;
      }
    }
    if (place != null) {
      write.send(place);
      return false;
    }
    tendAfter(0);
    tendAfter(patience);
    return true;
  }

  /// Returns about how long it takes until all that wait now have been sent.
  synchronized Duration backlog() {
    double rounds = (double) waitingBytes / Math.max(bytes, bytesMax);
    return Duration.ofNanos((long) (rounds * usualNanos));
  }

  private boolean fits(int size) {
    return bytes == 0 || bytes + size <= bytesMax;
  }

  private void tendAfter(long nanos) {
    if (!LoopTimer.after(loop, nanos, () -> tend(false))) {
      tend(true);
    }
  }

  private void tend(boolean stopped) {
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
      Duration usual = Duration.ofNanos(usualNanos);
      step = () -> write.tooLate(usual);
    } else if (!write.stays()) {
      step = write::turnAway;
    } else if (fits(first.bytes())) {
      Place place = new Place(first.bytes());
      step = () -> write.send(place);
    } else {
      return null;
    }
    waitingBytes -= waiting.remove().bytes();
    return step;
  }
}
