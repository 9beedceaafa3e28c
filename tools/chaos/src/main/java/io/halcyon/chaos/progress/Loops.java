package io.halcyon.chaos.progress;

import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Threads that each repeat a step until they are closed. One thread starts and closes them.
final class Loops implements AutoCloseable {
  private final String name;
  private final List<Thread> threads = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicReference<@Nullable Throwable> crash = new AtomicReference<>();

  Loops(String name) {
    this.name = name;
  }

  /// @param interval the least time between the starts of two steps
  /// @param step takes its number, counted from 0
  void start(Duration interval, IntConsumer step) {
    threads.add(
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .uncaughtExceptionHandler((_, failure) -> crash.compareAndSet(null, failure))
            .start(() -> repeat(interval, step)));
  }

  private void repeat(Duration interval, IntConsumer step) {
    try {
      long due;
      int round = 0;
      do {
        due = SystemClock.INSTANCE.monotonicNanos() + interval.toNanos();
        step.accept(round++);
      } while (!stopped.await(due - SystemClock.INSTANCE.monotonicNanos(), TimeUnit.NANOSECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  boolean isStopped() {
    return stopped.getCount() == 0;
  }

  /// Waits for the running steps. Idempotent.
  ///
  /// @throws IllegalStateException if a step has thrown an exception, which ended its loop
  @Override
  public void close() {
    stopped.countDown();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Throwable failure = crash.getAndSet(null);
    if (failure != null) {
      throw new IllegalStateException(name + " failed: " + failure, failure);
    }
  }
}
