package io.halcyon.client;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.Threads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// A group of a client's background threads, which closing the client waits for. Thread-safe.
final class ClientThreads {
  private final String name;
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();

  ClientThreads(String name) {
    this.name = name;
  }

  void start(Runnable task) {
    Thread thread =
        Threads.unstarted(
            name,
            () -> {
              try {
                task.run();
              } finally {
                running.remove(Thread.currentThread());
              }
            });
    running.add(thread);
    thread.start();
  }

  /// Waits until all threads but the calling one have ended, for at most `timeout` in all.
  void awaitEnd(Duration timeout) {
    long until = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    try {
      for (Thread thread : running) {
        if (!thread.equals(Thread.currentThread())) {
          TimeUnit.NANOSECONDS.timedJoin(thread, until - SystemClock.INSTANCE.monotonicNanos());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
