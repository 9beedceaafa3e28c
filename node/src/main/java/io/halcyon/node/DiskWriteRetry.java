package io.halcyon.node;

import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Retries a write to the data directory until the disk accepts it, for example after it was full.
/// No other component would repeat the write.
///
/// Thread-safe.
final class DiskWriteRetry {
  private static final Logger log = LoggerFactory.getLogger(DiskWriteRetry.class);
  private static final long PAUSE_MILLIS = 1_000;

  private final Map<Thread, String> failures = new ConcurrentHashMap<>();

  /// An idempotent disk write.
  @FunctionalInterface
  interface Write {
    /// @throws UncheckedIOException if the disk write fails
    void run() throws InterruptedException;
  }

  /// Retries a write until it succeeds. Blocks.
  ///
  /// @param abandon checked before each attempt; true ends the retries
  /// @return false if the write became unnecessary first, or the thread was interrupted
  boolean retryUntilWritten(BooleanSupplier abandon, Write write) {
    try {
      while (!abandon.getAsBoolean()) {
        try {
          write.run();
          return true;
        } catch (UncheckedIOException e) {
          if (abandon.getAsBoolean()) {
            break;
          }
          recordFailure(e.getMessage() + ": " + e.getCause());
        }
        var _ = new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      failures.remove(Thread.currentThread());
    }
    return false;
  }

  private void recordFailure(String why) {
    if (failures.put(Thread.currentThread(), why) == null) {
      log.atWarn().addKeyValue("failure", why).log("the disk refuses; trying until it does not");
    }
  }

  /// Returns the error of a write that is being retried; empty if there is none.
  Optional<String> currentFailure() {
    return failures.values().stream().findFirst();
  }
}
