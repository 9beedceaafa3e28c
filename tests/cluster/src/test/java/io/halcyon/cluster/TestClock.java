package io.halcyon.cluster;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The time of all routers and nodes of a [TestCluster], and their timers.
///
/// It runs at the speed of real time until it is paused. A stall of the JVM counts for 200 ms at
/// most, so it expires no lease and no heartbeat. Thread-safe.
public final class TestClock implements PhysicalClock {
  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long STALL_NANOS_MAX = 2 * POLL_NANOS;
  private static final long STEP_NANOS = Duration.ofMillis(50).toNanos();
  private static final StackWalker CALLERS =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  record Timer(long dueNanos, long order, Runnable handOver) {}

  private volatile long originMicros = SystemClock.INSTANCE.wallMicros();
  private volatile @Nullable Class<?> hurried;
  private final AtomicLong hurriedNanos = new AtomicLong();
  private final PendingTasks pending;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // Guarded by the lock.
  private final TreeSet<Timer> timers =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::order));
  private long nanos;
  private long realNanos = SystemClock.INSTANCE.monotonicNanos();
  private long scheduled;
  private boolean paused;
  private boolean stopped;

  TestClock(PendingTasks pending) {
    this.pending = pending;
  }

  void start() {
    Thread.ofPlatform().daemon().name("test-cluster-clock").start(this::runTimers);
  }

  @Override
  public long millis() {
    return wallMicros() / 1_000;
  }

  @Override
  public long wallMicros() {
    return originMicros + monotonicNanos() / 1_000;
  }

  @Override
  public long monotonicNanos() {
    if (hurried != null && hurried == CALLERS.getCallerClass()) {
      return hurriedNanos.addAndGet(Duration.ofSeconds(1).toNanos());
    }
    lock.lock();
    try {
      long real = SystemClock.INSTANCE.monotonicNanos();
      nanos += paused ? 0 : Math.min(real - realNanos, STALL_NANOS_MAX);
      realNanos = real;
      return nanos;
    } finally {
      lock.unlock();
    }
  }

  /// Lets a second pass between any two readings of [#monotonicNanos] by one class, so that all its
  /// time slices end at once. Null ends that.
  public void hurry(@Nullable Class<?> reader) {
    hurried = reader;
  }

  /// Stops the time, and with it all heartbeats, timeouts and retries, except in [#advance].
  public void pause() {
    change(() -> paused = true);
  }

  public void resume() {
    change(() -> paused = false);
  }

  /// Lets time pass in small steps, and waits after each for the work of its timers. So open
  /// transactions send their heartbeats and survive.
  public void advance(Duration time) {
    for (long left = time.toNanos(); left > 0; left -= STEP_NANOS) {
      jump(Duration.ofNanos(Math.min(left, STEP_NANOS)));
    }
  }

  /// Lets time pass at once, as if all processes had been suspended.
  public void jump(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time passes forward only: " + time);
    }
    pending.awaitNone();
    change(() -> nanos += time.toNanos());
    pending.awaitNone();
  }

  /// Gives a scheduler control of a cluster that has not started. The clock stands at `origin`, and
  /// the tasks of nodes and event loops are offered to `taker`, which returns whether it runs them.
  public void takeOver(Instant origin, Predicate<Runnable> taker) {
    pending.offerTo(taker);
    change(() -> {
      paused = true;
      nanos = 0;
      originMicros = ChronoUnit.MICROS.between(Instant.EPOCH, origin);
    });
  }

  /// Moves a paused clock to its next timer, but not beyond `limitNanos` of [#monotonicNanos]. Does
  /// not wait for the timer's work.
  public void skipToNextTimer(long limitNanos) {
    change(() ->
        nanos = timers.isEmpty() ? limitNanos : Math.min(limitNanos, timers.first().dueNanos()));
  }

  private void change(Runnable update) {
    lock.lock();
    try {
      var _ = monotonicNanos();
      update.run();
      handOverDue();
      wakeTimerThread();
    } finally {
      lock.unlock();
    }
  }

  /// @param handOver passes the task to its executor; runs under the clock's lock
  Timer schedule(long delayNanos, Runnable handOver) {
    lock.lock();
    try {
      long delay = Math.clamp(delayNanos, 0, Long.MAX_VALUE / 2);
      Timer timer = new Timer(monotonicNanos() + delay, scheduled++, handOver);
      if (delay == 0) {
        handOver.run();
      } else if (timers.add(timer) && timers.first().equals(timer)) {
        wakeTimerThread();
      }
      return timer;
    } finally {
      lock.unlock();
    }
  }

  void cancel(Timer timer) {
    lock.lock();
    try {
      timers.remove(timer);
    } finally {
      lock.unlock();
    }
  }

  private void wakeTimerThread() {
    if (!paused || stopped) {
      changed.signal();
    }
  }

  private void handOverDue() {
    while (!timers.isEmpty() && timers.first().dueNanos() <= nanos) {
      timers.removeFirst().handOver().run();
    }
  }

  private void runTimers() {
    lock.lock();
    try {
      while (!stopped) {
        long now = monotonicNanos();
        handOverDue();
        long next = timers.isEmpty() ? POLL_NANOS : timers.first().dueNanos() - now;
        var _ = changed.awaitNanos(paused ? Long.MAX_VALUE : Math.min(next, POLL_NANOS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  void stop() {
    change(() -> stopped = true);
  }
}
