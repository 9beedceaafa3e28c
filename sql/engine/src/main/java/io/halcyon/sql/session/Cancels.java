package io.halcyon.sql.session;

import io.halcyon.sql.statement.EngineSession;
import org.jspecify.annotations.Nullable;

/// Keeps cancels and timeouts to the request that they are meant for: one holds for all that is
/// left of it, and is nothing to the next. Thread-safe.
///
/// A cancel ends the waits of the session's transaction at once. Others are let be at first: a
/// commit, a transaction beside (for a sequence, say), the tidying up after the cancel. Whoever
/// carries those out is reminded once a second, and gives up on a cluster that does not answer.
final class Cancels {
  private static final long REMINDER_MILLIS = 1_000;

  private final EngineSession engine;
  private final Timeouts timeouts;
  private @Nullable Runnable reminded;
  private boolean cancelled;
  private boolean watching;
  private boolean underWay;
  private long request;
  private boolean late;

  Cancels(EngineSession engine, Timeouts timeouts) {
    this.engine = engine;
    this.timeouts = timeouts;
  }

  synchronized void whileCancelled(Runnable whom) {
    reminded = whom;
  }

  /// A request begins, unless one is under way.
  synchronized void asked() {
    if (!underWay) {
      underWay = true;
      request++;
      cancelled = false;
      late = false;
      engine.resume();
    }
  }

  synchronized void answered() {
    underWay = false;
  }

  synchronized void cancel() {
    if (underWay && !cancelled) {
      cancelled = true;
      engine.cancel();
      remind(request);
    }
  }

  private synchronized void remind(long meant) {
    if (reminded != null && underWay && meant == request) {
      reminded.run();
      Timeouts.Watch _ = timeouts.watch(REMINDER_MILLIS, () -> remind(meant));
    }
  }

  /// Cancels the request under way unless the result is closed in time; nothing within another
  /// watch. For the session's thread.
  ///
  /// @param millis 0 for never
  Timeouts.Watch watch(long millis) {
    if (watching) {
      return () -> {};
    }
    long meant = request; // written by this thread alone
    Timeouts.Watch timer = timeouts.watch(millis, () -> timedOut(meant));
    watching = true;
    return () -> {
      watching = false;
      timer.close();
    };
  }

  private synchronized void timedOut(long meant) {
    if (meant == request) {
      late = true;
      cancel();
    }
  }

  /// Returns whether the last request has taken too long.
  synchronized boolean isLate() {
    return late;
  }
}
