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
final class RequestCancellation {
  private static final long REMINDER_MILLIS = 1_000;

  private final EngineSession engine;
  private final Timeouts timeouts;
  private @Nullable Runnable cancelCallback;
  private boolean cancelled;
  private boolean watching;
  private boolean inProgress;
  private long request;
  private boolean expired;

  RequestCancellation(EngineSession engine, Timeouts timeouts) {
    this.engine = engine;
    this.timeouts = timeouts;
  }

  synchronized void setCancelCallback(Runnable callback) {
    cancelCallback = callback;
  }

  /// Starts a request, unless one is in progress.
  synchronized void beginRequest() {
    if (!inProgress) {
      inProgress = true;
      request++;
      cancelled = false;
      expired = false;
      engine.resume();
    }
  }

  synchronized void endRequest() {
    inProgress = false;
  }

  synchronized void cancel() {
    if (inProgress && !cancelled) {
      cancelled = true;
      engine.cancel();
      remind(request);
    }
  }

  private synchronized void remind(long targetRequest) {
    if (cancelCallback != null && inProgress && targetRequest == request) {
      cancelCallback.run();
      Timeouts.Watch _ = timeouts.watch(REMINDER_MILLIS, () -> remind(targetRequest));
    }
  }

  /// Cancels the current request unless the result is closed in time. Does nothing inside another
  /// watch. Called by the session's thread.
  ///
  /// @param millis 0 for no timeout
  Timeouts.Watch startTimeout(long millis) {
    if (watching) {
      return () -> {};
    }
    long targetRequest = request; // written by this thread alone
    Timeouts.Watch timer = timeouts.watch(millis, () -> onTimeout(targetRequest));
    watching = true;
    return () -> {
      watching = false;
      timer.close();
    };
  }

  private synchronized void onTimeout(long targetRequest) {
    if (targetRequest == request) {
      expired = true;
      cancel();
    }
  }

  /// Returns whether the last request timed out.
  synchronized boolean hasTimedOut() {
    return expired;
  }
}
