package io.halcyon.router.erasure;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.engine.maintenance.SqlErasure;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Retries the steps of an erasure. Each wait has a timeout, reports its reason to the caller, and
/// ends if the caller cancels. Owned by the erasure's thread.
final class ErasureRetryLoop implements SqlErasure.Retry {
  private static final Duration POLL_MIN = Duration.ofMillis(100);
  private static final Duration POLL_MAX = Duration.ofSeconds(2);
  private static final int OBSTACLES_SHOWN = 5;

  private final PhysicalClock clock;
  private final Duration timeout;
  private final Consumer<String> progress;
  private final CountDownLatch cancelled;
  private long sinceNanos;
  private String lastReported = "";

  ErasureRetryLoop(
      PhysicalClock clock, Duration timeout, Consumer<String> progress, CountDownLatch cancelled) {
    this.clock = clock;
    this.timeout = timeout;
    this.progress = progress;
    this.cancelled = cancelled;
  }

  /// Repeats an attempt until it neither fails nor returns obstacles.
  ///
  /// @throws HalcyonException with `DeadlineExceeded` and the last obstacles, at the timeout
  void await(Supplier<List<String>> attempt) {
    pause(Duration.ZERO);
    List<String> obstacles = obstacles(attempt);
    resetTimeout();
    for (int round = 1; !obstacles.isEmpty(); round++) {
      String text = summary(obstacles);
      if (clock.monotonicNanos() - sinceNanos > timeout.toNanos()) {
        throw new HalcyonException(
            new Failure.DeadlineExceeded("the erasure is incomplete: " + text));
      }
      reportProgress("waiting: " + text);
      pause(Collections.min(List.of(POLL_MIN.multipliedBy(round), POLL_MAX)));
      obstacles = obstacles(attempt);
    }
  }

  private static List<String> obstacles(Supplier<List<String>> attempt) {
    try {
      return attempt.get();
    } catch (HalcyonException | SqlError e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  static String summary(List<String> obstacles) {
    int hidden = obstacles.size() - OBSTACLES_SHOWN;
    return hidden <= 0
        ? String.join("; ", obstacles)
        : "%s; and %d more"
            .formatted(String.join("; ", obstacles.subList(0, OBSTACLES_SHOWN)), hidden);
  }

  @Override
  public <R> R call(Supplier<R> step) {
    List<R> result = new ArrayList<>();
    await(() -> {
      result.add(step.get());
      return List.of();
    });
    return result.getFirst();
  }

  /// Restarts the timeout, which does not apply to work that makes progress.
  void resetTimeout() {
    sinceNanos = clock.monotonicNanos();
  }

  void reportProgress(String text) {
    if (!text.equals(lastReported)) {
      lastReported = text;
      progress.accept(text);
    }
  }

  void pause(Duration time) {
    try {
      if (!cancelled.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new HalcyonException(
        new Failure.Unavailable("the erasure is incomplete: it was cancelled"));
  }
}
