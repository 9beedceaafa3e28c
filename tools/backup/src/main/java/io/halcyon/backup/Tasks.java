package io.halcyon.backup;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs tasks with bounded concurrency. Stateless.
public final class Tasks {
  private static final long LOOK_MILLIS = 100;

  private Tasks() {}

  /// Works on an item, and returns the items that replace it.
  @FunctionalInterface
  public interface Worker<T> {
    List<? extends T> work(T item) throws IOException, InterruptedException;
  }

  /// Works on items until none is left; replacements go first. If one fails, the others are
  /// interrupted.
  ///
  /// @param atOnce the maximum number of items in progress
  /// @param look a callback invoked periodically on the calling thread
  public static <T> void drain(
      List<? extends T> items, int atOnce, Worker<T> worker, Runnable look)
      throws IOException, InterruptedException {
    Deque<T> waiting = new ArrayDeque<>(items);
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("halcyon-backup-", 0).factory())) {
      var finished = new ExecutorCompletionService<List<? extends T>>(threads);
      try {
        for (int running = 0; running > 0 || !waiting.isEmpty(); look.run()) {
          for (; running < atOnce && !waiting.isEmpty(); running++) {
            T item = waiting.remove();
            var _ = finished.submit(() -> worker.work(item));
          }
          Future<List<? extends T>> next = finished.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
          if (next != null) {
            running--;
            await(next, look).reversed().forEach(waiting::addFirst);
          }
        }
      } finally {
        threads.shutdownNow();
      }
    }
  }

  /// Returns a task's result, or rethrows its exception.
  ///
  /// @param look a callback invoked periodically on the calling thread
  public static <T> T await(Future<T> future, Runnable look)
      throws IOException, InterruptedException {
    while (true) {
      try {
        return future.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        look.run();
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case IOException failed -> throw failed;
          case RuntimeException failed -> throw failed;
          case Error failed -> throw failed;
          case null, default -> throw new IllegalStateException(e);
        }
      }
    }
  }
}
