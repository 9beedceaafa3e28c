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

/// Runs tasks, a few at a time. Stateless.
public final class Tasks {
  private static final long LOOK_MILLIS = 100;

  private Tasks() {}

  /// Returns what came of each task, in their order. If one fails, the others are interrupted.
  ///
  /// @param atOnce how many run at a time
  /// @param look is called now and then, on this thread
  /// @throws IOException if a task did; what else a task throws must be unchecked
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

  /// Returns what came of a task, or throws what it threw.
  ///
  /// @param look is called now and then, on this thread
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
