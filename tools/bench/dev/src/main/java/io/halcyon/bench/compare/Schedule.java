package io.halcyon.bench.compare;

import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// When the two builds run their parts of a round.
enum Schedule {
  /// One after the other, and the other way round in odd rounds. In this order, ABBA, a steady
  /// drift of the machine's speed favours neither build.
  ALTERNATING,

  /// Both at once, so that every disturbance hits both.
  CONCURRENT;

  interface Step<T, R> {
    R run(T build) throws InterruptedException;
  }

  /// Runs a step for both builds. When this returns or throws, neither step is still running.
  <T, R> Pair<R> run(int round, Pair<T> builds, Step<T, R> step) throws InterruptedException {
    return switch (this) {
      case ALTERNATING -> {
        if (round % 2 == 0) {
          yield new Pair<>(step.run(builds.baseline()), step.run(builds.candidate()));
        }
        R candidate = step.run(builds.candidate());
        yield new Pair<>(step.run(builds.baseline()), candidate);
      }
      case CONCURRENT -> {
        try (ExecutorService other = Executors.newSingleThreadExecutor()) {
          Future<R> candidate = other.submit(() -> step.run(builds.candidate()));
          yield new Pair<>(step.run(builds.baseline()), candidate.get());
        } catch (ExecutionException e) {
          Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
          throw new IllegalStateException(cause.getMessage(), cause);
        }
      }
    };
  }
}
