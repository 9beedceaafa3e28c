package io.halcyon.cluster.interleaving;

import io.halcyon.cluster.TestClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a cluster's tasks and threads one at a time, and lets time pass when all of them wait.
///
/// It makes no random choice: tasks run in their order, and then the oldest thread that can. The
/// thread that creates it runs the tasks. The tasks of threads that it has not started, such as
/// gRPC's, arrive in real time, and so must wait for [#release].
final class Scheduler {
  private static final Instant ORIGIN = Instant.parse("2027-01-01T00:00:00Z");
  private static final Duration TURN_MAX = Duration.ofMinutes(2);
  private static final long STEPS_MAX = 2_000_000;
  private static final ThreadLocal<@Nullable Member> MEMBER = new ThreadLocal<>();

  private enum Phase {
    STARTING,
    SCHEDULING,
    RELEASED
  }

  private record Event(long dueNanos, long order, Runnable action) {}

  private final TestClock clock;
  private final Thread driver = Thread.currentThread();
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final List<Runnable> postponed = new ArrayList<>();
  private final List<Member> members = new CopyOnWriteArrayList<>();
  private final Semaphore turnEnded = new Semaphore(0);
  private volatile Phase phase = Phase.STARTING;

  // Owned by the thread whose turn it is.
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::dueNanos).thenComparingLong(Event::order));
  private long scheduled;
  private @Nullable Throwable failure;

  /// @param clock of a cluster that has not started
  Scheduler(TestClock clock) {
    this.clock = clock;
    clock.takeOver(ORIGIN, this::take);
  }

  /// Returns the scheduler in whose turn the calling thread runs, if any.
  static Optional<Scheduler> ofThread() {
    return Optional.ofNullable(MEMBER.get()).map(Member::scheduler).filter(Scheduler::isInControl);
  }

  /// Returns whether what the calling thread does is part of the repeatable run.
  boolean isInControl() {
    Member member = MEMBER.get();
    return switch (phase) {
      case STARTING -> true;
      case SCHEDULING ->
          Thread.currentThread().equals(driver)
              || (member != null && member.scheduler().equals(this));
      case RELEASED -> false;
    };
  }

  private synchronized boolean take(Runnable task) {
    return phase != Phase.RELEASED && (isInControl() ? tasks : postponed).add(task);
  }

  /// Starts the cluster on another thread, and runs its tasks meanwhile. No time passes.
  void startCluster(Runnable start) throws InterruptedException {
    var started = CompletableFuture.runAsync(start, Thread::startVirtualThread);
    var _ = started.whenComplete((_, _) -> tasks.add(() -> {}));
    while (!started.isDone()) {
      tasks.take().run();
    }
    started.join();
    phase = Phase.SCHEDULING;
  }

  long nowNanos() {
    return clock.monotonicNanos();
  }

  void after(long delayNanos, Runnable action) {
    events.add(new Event(nowNanos() + delayNanos, scheduled++, action));
  }

  /// Starts a thread, which waits for its turn.
  Thread start(Thread.Builder builder, Runnable work) {
    Member member = new Member(builder, work);
    members.add(member);
    member.thread.start();
    return member.thread;
  }

  /// Ends the calling thread's turn, until a condition holds or the scheduler is released.
  void await(BooleanSupplier condition) {
    Member member = MEMBER.get();
    if (member != null && isInControl() && !condition.getAsBoolean()) {
      member.ready = condition;
      turnEnded.release();
      member.turn.acquireUninterruptibly();
    }
  }

  /// As [#await], for a thread in its turn that holds a monitor, which others can take meanwhile.
  void awaitIn(Object monitor, BooleanSupplier condition) throws InterruptedException {
    Member member = Objects.requireNonNull(MEMBER.get());
    member.ready = condition;
    member.monitor = monitor;
    turnEnded.release();
    while (!member.turn.tryAcquire()) {
      monitor.wait();
    }
    member.monitor = null;
  }

  /// Waits for a condition, but no longer than a simulated time.
  void await(BooleanSupplier condition, long nanosMax) {
    if (isInControl() && !condition.getAsBoolean()) {
      long dueNanos = nowNanos() + nanosMax;
      after(nanosMax, () -> {});
      await(() -> condition.getAsBoolean() || nowNanos() >= dueNanos);
    }
  }

  void sleep(long nanos) {
    await(() -> false, nanos);
  }

  /// Returns whether the condition came to hold within a simulated time.
  ///
  /// @throws AssertionError if a thread has failed, or blocks where no hook is
  boolean runUntil(BooleanSupplier done, Duration limit) throws InterruptedException {
    long limitNanos = nowNanos() + limit.toNanos();
    for (long steps = 0; !done.getAsBoolean(); steps++) {
      if (steps == STEPS_MAX || nowNanos() >= limitNanos) {
        return false;
      }
      step(limitNanos);
    }
    return true;
  }

  private void step(long limitNanos) throws InterruptedException {
    if (!tasks.isEmpty()) {
      tasks.remove().run();
      return;
    }
    for (Member member : members) {
      if (member.ready.getAsBoolean()) {
        giveTurn(member);
        return;
      }
    }
    long dueNanos = events.isEmpty() ? limitNanos : events.element().dueNanos();
    if (dueNanos <= nowNanos()) {
      events.remove().action().run();
    } else {
      clock.skipToNextTimer(dueNanos);
    }
  }

  private void giveTurn(Member member) throws InterruptedException {
    member.wake();
    if (!turnEnded.tryAcquire(TURN_MAX.toSeconds(), TimeUnit.SECONDS)) {
      var stuck = new AssertionError(member.thread + " does not end its turn");
      stuck.setStackTrace(member.thread.getStackTrace());
      throw stuck;
    }
    if (failure != null) {
      throw new AssertionError(member.thread + " has failed", failure);
    }
  }

  /// Lets the cluster run by itself and in real time, so that it can stop.
  void release() {
    while (phase != Phase.RELEASED) {
      if (!tasks.isEmpty()) {
        tasks.remove().run();
      } else if (!events.isEmpty()) {
        events.remove().action().run();
      } else {
        releaseIfIdle();
      }
    }
    clock.resume();
    members.forEach(Member::wake);
  }

  private synchronized void releaseIfIdle() {
    tasks.addAll(postponed);
    postponed.clear();
    if (tasks.isEmpty()) {
      phase = Phase.RELEASED;
    }
  }

  /// A thread that takes turns.
  private final class Member {
    private final Semaphore turn = new Semaphore(0);
    private final Thread thread;
    private BooleanSupplier ready = () -> true;
    private volatile @Nullable Object monitor;

    Member(Thread.Builder builder, Runnable work) {
      this.thread = builder.unstarted(() -> run(work));
    }

    Scheduler scheduler() {
      return Scheduler.this;
    }

    void wake() {
      Object awaited = monitor;
      turn.release();
      if (awaited != null) {
        synchronized (awaited) {
          awaited.notifyAll();
        }
      }
    }

    private void run(Runnable work) {
      MEMBER.set(this);
      turn.acquireUninterruptibly();
      try {
        work.run();
      } catch (RuntimeException | Error e) {
        failure = e;
      } finally {
        members.remove(this);
        turnEnded.release();
      }
    }
  }
}
