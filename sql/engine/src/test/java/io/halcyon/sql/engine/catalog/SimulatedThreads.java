package io.halcyon.sql.engine.catalog;

import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs blocking code in simulated time. One thread runs at a time, until it sleeps, and then the
/// one that is due first. So a run is deterministic, and its threads need no other synchronization.
final class SimulatedThreads {
  private static final long MUTEX_POLL_NANOS = 100_000;
  private static final long MUTEX_POLL_MAX_NANOS = 50_000_000;

  private final PriorityQueue<Task> due =
      new PriorityQueue<>(
          Comparator.<Task>comparingLong(task -> task.dueNanos).thenComparingLong(t -> t.order));
  private final List<Host> hosts = new ArrayList<>();
  private final Semaphore finished = new Semaphore(0);
  private @Nullable Task running;
  private @Nullable Throwable failure;
  private long nanos;
  private long events;

  /// Unwinds the threads of a crashed host.
  private static final class Crash extends Error {
    private static final long serialVersionUID = 1;

    Crash() {
      super(null, null, false, false);
    }
  }

  private static final class Task {
    final Semaphore turn = new Semaphore(0);
    final Host host;
    long dueNanos;
    long order;
    boolean ended;

    Task(Host host) {
      this.host = host;
    }
  }

  /// A process, which can pause and crash. Its monotonic clock has its own origin and rate.
  final class Host implements LeaseEnvironment, PhysicalClock {
    private final long originNanos;
    private final double rate;
    private final LongSupplier ids;
    private long pausedUntilNanos;
    private boolean crashed;

    Host(long originNanos, double rate, LongSupplier ids) {
      this.originNanos = originNanos;
      this.rate = rate;
      this.ids = ids;
      hosts.add(this);
    }

    void pause(Duration time) {
      pausedUntilNanos = nanos + time.toNanos();
    }

    void crash() {
      crashed = true;
    }

    @Override
    public long millis() {
      throw new AssertionError("leases must not depend on a router's wall clock");
    }

    @Override
    public long monotonicNanos() {
      return originNanos + (long) (nanos * rate);
    }

    @Override
    public BooleanSupplier start(Runnable work) {
      Task task = new Task(this);
      enqueue(task, nanos);
      Thread.startVirtualThread(() -> runTask(task, work));
      return () -> !task.ended;
    }

    @Override
    public void sleep(Duration time) {
      Task task = Objects.requireNonNull(running);
      enqueue(task, nanos + time.toNanos());
      runNext();
      awaitTurn(task);
    }

    @Override
    public Mutex newMutex() {
      boolean[] held = {false};
      return work -> {
        for (long poll = MUTEX_POLL_NANOS; held[0]; ) {
          sleep(Duration.ofNanos(poll));
          poll = Math.min(2 * poll, MUTEX_POLL_MAX_NANOS);
        }
        held[0] = true;
        try {
          work.run();
        } finally {
          held[0] = false;
        }
      };
    }

    @Override
    public long newId() {
      return ids.getAsLong();
    }
  }

  Duration now() {
    return Duration.ofNanos(nanos);
  }

  long events() {
    return events;
  }

  /// Runs a thread on a host, and all that it starts, until it ends or any thread fails.
  void run(Host host, Runnable main) {
    var _ =
        host.start(() -> {
          main.run();
          hosts.forEach(Host::crash);
        });
    runNext();
    finished.acquireUninterruptibly();
    if (failure instanceof AssertionError violation) {
      throw violation;
    } else if (failure != null) {
      throw new IllegalStateException("a simulated thread failed", failure);
    }
  }

  private void runTask(Task task, Runnable work) {
    try {
      awaitTurn(task);
      work.run();
    } catch (Crash _) {
      // The thread ends with its host.
    } catch (RuntimeException | Error e) {
      failure = failure == null ? e : failure;
      hosts.forEach(Host::crash);
    } finally {
      task.ended = true;
      runNext();
    }
  }

  private static void awaitTurn(Task task) {
    task.turn.acquireUninterruptibly();
    if (task.host.crashed) {
      throw new Crash();
    }
  }

  private void enqueue(Task task, long dueNanos) {
    task.dueNanos = dueNanos;
    task.order = events++;
    due.add(task);
  }

  private void runNext() {
    Task next = due.poll();
    while (next != null && next.dueNanos < next.host.pausedUntilNanos && !next.host.crashed) {
      enqueue(next, next.host.pausedUntilNanos);
      next = due.poll();
    }
    running = next;
    if (next == null) {
      finished.release();
    } else {
      nanos = next.dueNanos;
      next.turn.release();
    }
  }
}
