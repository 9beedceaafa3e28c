package io.halcyon.backup.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.load.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Repeats idempotent calls after transient failures. Stateless.
public final class Retries {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  private Retries() {}

  /// @param timeout counts from the first failure, so that a hung router does not use it up
  /// @throws HalcyonException the last failure
  public static <T> T call(Duration timeout, Supplier<T> call) {
    Long end = null;
    for (int retry = 0; ; retry++) {
      try {
        return call.get();
      } catch (HalcyonException e) {
        long now = SystemClock.INSTANCE.monotonicNanos();
        if (end == null) {
          end = now + timeout.toNanos();
        }
        if (!isTransient(e.failure()) || now - end > 0) {
          throw e;
        }
        pause(
            e.failure() instanceof Failure.Overloaded shed
                ? shed.retryAfter()
                : BACKOFF.delay(retry));
      }
    }
  }

  public static boolean isTransient(Failure failure) {
    return switch (failure) {
      case Failure.NotLeader _,
          Failure.NotOwner _,
          Failure.Unavailable _,
          Failure.Blocked _,
          Failure.Overloaded _,
          Failure.DeadlineExceeded _,
          Failure.Ambiguous _,
          Failure.RetryWindowPassed _,
          Failure.Conflicted _,
          Failure.MustRestart _ ->
          true;
      case Failure.Invalid _,
          Failure.Denied _,
          Failure.Unsupported _,
          Failure.WrongValue _,
          Failure.OutOfRange _,
          Failure.ClockSkew _,
          Failure.Corrupted _,
          Failure.Internal _,
          Failure.LockNotAvailable _,
          Failure.TxnEnded _,
          Failure.TxnTooLarge _ ->
          false;
    };
  }

  private static void pause(Duration time) {
    try {
      new CompletableFuture<Void>()
          .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS)
          .get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"), e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }
}
