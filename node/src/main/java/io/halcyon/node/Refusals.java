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

/// What the node has to write to its directory and the disk does not take, since it is full for
/// instance. It is tried until the disk does: nobody else would ask for it again.
///
/// Thread-safe.
final class Refusals {
  private static final Logger log = LoggerFactory.getLogger(Refusals.class);
  private static final long PAUSE_MILLIS = 1_000;

  private final Map<Thread, String> waiting = new ConcurrentHashMap<>();

  /// Something that writes, and is harmless when repeated.
  @FunctionalInterface
  interface Write {
    /// @throws UncheckedIOException if the disk refuses
    void run() throws InterruptedException;
  }

  /// Does something that writes, again and again until the disk takes it. Blocks.
  ///
  /// @param needless asked before each attempt
  /// @return false if it became needless first, or the thread was interrupted
  boolean insist(BooleanSupplier needless, Write write) {
    try {
      while (!needless.getAsBoolean()) {
        try {
          write.run();
          return true;
        } catch (UncheckedIOException e) {
          if (needless.getAsBoolean()) {
            break;
          }
          refused(e.getMessage() + ": " + e.getCause());
        }
        var _ = new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      waiting.remove(Thread.currentThread());
    }
    return false;
  }

  private void refused(String why) {
    if (waiting.put(Thread.currentThread(), why) == null) {
      log.atWarn().addKeyValue("failure", why).log("the disk refuses; trying until it does not");
    }
  }

  /// Returns something that waits for the disk, and why; empty if nothing does.
  Optional<String> any() {
    return waiting.values().stream().findFirst();
  }
}
