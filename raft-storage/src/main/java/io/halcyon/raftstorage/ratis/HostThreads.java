package io.halcyon.raftstorage.ratis;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.load.BackgroundTimer;
import io.halcyon.core.runtime.Machine;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The threads that a host's replicas share in addition to Ratis's own: one for listener events, a
/// few for flushes, one per checkpoint fetch, and one for periodic checks. Their queues are bounded
/// by the number of replicas, since each replica has at most one task of each kind.
///
/// Tasks submitted after {@link #close} are dropped.
final class HostThreads implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HostThreads.class);
  private static final long CLOSE_SECONDS = 10;

  private final ExecutorService events;
  private final ExecutorService disk;
  private final ExecutorService fetch;
  private final ScheduledExecutorService watch;

  HostThreads(String node) {
    events = Executors.newSingleThreadExecutor(named(node + "-raft-events"));
    disk =
        Executors.newFixedThreadPool(
            Machine.current().onePer(4, 1, 4), named(node + "-raft-flush"));
    fetch = Executors.newCachedThreadPool(named(node + "-raft-fetch"));
    watch = Executors.newSingleThreadScheduledExecutor(named(node + "-raft-watch"));
  }

  private static ThreadFactory named(String name) {
    return Thread.ofPlatform().daemon().name(name + "-", 0).factory();
  }

  Executor events() {
    return task -> execute(events, task);
  }

  Executor disk() {
    return task -> execute(disk, task);
  }

  Executor fetch() {
    return task -> execute(fetch, task);
  }

  /// Runs a check every second, or less often while the process lacks CPU.
  void everySecond(PhysicalClock clock, Runnable check) {
    var _ =
        BackgroundTimer.start(
            watch::schedule, Duration.ofSeconds(1), clock::slowdown, () -> logged(check));
  }

  void after(Duration delay, Runnable check) {
    var _ = watch.schedule(() -> logged(check), delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// A check that throws must not cancel the later ones.
  private static void logged(Runnable check) {
    try {
      check.run();
    } catch (RuntimeException e) {
      log.atWarn().setCause(e).log("watching replicas failed");
    }
  }

  private static void execute(ExecutorService executor, Runnable task) {
    if (!executor.isShutdown()) {
      try {
        executor.execute(task);
      } catch (RejectedExecutionException e) {
        if (!executor.isShutdown()) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    watch.shutdownNow();
    fetch.shutdownNow();
    for (ExecutorService each : new ExecutorService[] {disk, events}) {
      each.shutdown();
      try {
        if (!each.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
          each.shutdownNow();
        }
      } catch (InterruptedException _) {
        each.shutdownNow();
        Thread.currentThread().interrupt();
      }
    }
  }
}
