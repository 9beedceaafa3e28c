package io.halcyon.sql.session;

import io.halcyon.sql.statement.EngineSession;
import org.jspecify.annotations.Nullable;

/// Scopes a cancel or statement timeout to the request that it was meant for. It applies to the
/// rest of that request, and never to the next. Thread-safe.
///
/// A cancel ends the waits of the session's transaction immediately. Other work continues at first:
/// a commit, an internal transaction (for a sequence, say), or the cleanup after the cancel. A
/// callback reminds that work once a second, so that it gives up on a cluster that does not
/// respond.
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

  /// Starts a request, unless one is in progress.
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

  /// Cancels the current request unless the result is closed in time. Does nothing inside another
  /// watch. Called by the session's thread.
  ///
  /// @param millis 0 for no timeout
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

  /// Returns whether the last request timed out.
  synchronized boolean isLate() {
    return late;
  }
}
