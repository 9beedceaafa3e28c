package io.halcyon.cli.server;

import io.halcyon.core.config.DurationText;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a process's servers within a deadline. Exiting before they are closed is as safe as a
/// crash: acknowledged writes are in the synced logs.
///
/// @param close closes everything gracefully
record BoundedShutdown(Runnable close, Duration deadline) {
  private static final Logger log = LoggerFactory.getLogger(BoundedShutdown.class);

  /// The time for closing stores and listeners, beyond the configured grace periods.
  private static final Duration CLOSING = Duration.ofSeconds(30);

  /// @param grace the configured time that `close` may wait
  static BoundedShutdown after(Duration grace, Runnable close) {
    return new BoundedShutdown(close, grace.plus(CLOSING));
  }

  /// Returns whether everything was closed. Otherwise logs where closing failed or is blocked.
  boolean run() {
    var closed = new FutureTask<>(close, true);
    Thread closing = Thread.ofPlatform().daemon().name("halcyon-close").start(closed);
    try {
      return closed.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      log.atError().setCause(e.getCause()).log("the shutdown failed");
    } catch (TimeoutException e) {
      e.setStackTrace(closing.getStackTrace());
      log.atError()
          .addKeyValue("deadline", DurationText.format(deadline))
          .setCause(e)
          .log("the shutdown did not finish in time; exiting");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
