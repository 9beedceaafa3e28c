package io.halcyon.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs tasks with bounded concurrency. Stateless.
public final class Tasks {
  private static final long LOOK_MILLIS = 100;

  private Tasks() {}

  /// Returns the results in task order. If a task fails, the others are interrupted.
  ///
  /// @param atOnce the maximum number of concurrent tasks
  /// @param look a callback invoked periodically on the calling thread
  /// @throws IOException if a task threw it; any other exception from a task must be unchecked
  public static <T> List<T> run(List<? extends Callable<T>> tasks, int atOnce, Runnable look)
      throws IOException, InterruptedException {
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            atOnce, Thread.ofVirtual().name("halcyon-backup-", 0).factory())) {
      try {
        List<Future<T>> running = new ArrayList<>();
        for (Callable<T> task : tasks) {
          running.add(threads.submit(task));
        }
        List<T> results = new ArrayList<>();
        for (Future<T> one : running) {
          results.add(await(one, look));
        }
        return results;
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
