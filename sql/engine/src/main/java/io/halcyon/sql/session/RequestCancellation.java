package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.error.SqlError;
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
  private @Nullable Limits exceeded;

  // These two are owned by the session's thread.
  private Timeouts.@Nullable Watch limitTimer;
  private long limitMillis = Limit.NONE;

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

  /// Cancels the current request unless the result is closed in time, and within the tenant's
  /// longest statement. Does nothing inside another watch. Called by the session's thread.
  ///
  /// @param millis 0 for no timeout
  Timeouts.Watch startTimeout(long millis) {
    if (watching) {
      return () -> {};
    }
    long targetRequest = request; // written by this thread alone
    Timeouts.Watch timer = timeouts.watch(millis, () -> onTimeout(targetRequest, null));
    watching = true;
    followLimit();
    return () -> {
      watching = false;
      timer.close();
      stopLimitTimer();
    };
  }

  /// Times the current statement by the tenant's limit, again if that has changed. Called by the
  /// session's thread.
  void followLimit() {
    if (!watching) {
      return;
    }
    Limits limits = engine.limits().current().tighter(Limit.STATEMENT_MILLIS);
    long millis = limits.get(Limit.STATEMENT_MILLIS);
    if (millis != limitMillis) {
      stopLimitTimer();
      if (millis != Limit.NONE) {
        long targetRequest = request;
        limitTimer = timeouts.watch(millis, () -> onTimeout(targetRequest, limits));
        limitMillis = millis;
      }
    }
  }

  private void stopLimitTimer() {
    if (limitTimer != null) {
      limitTimer.close();
      limitTimer = null;
      limitMillis = Limit.NONE;
    }
  }

  /// @param limits null for `statement_timeout`
  private synchronized void onTimeout(long targetRequest, @Nullable Limits limits) {
    if (targetRequest == request && !expired) {
      expired = true;
      exceeded = limits;
      cancel();
    }
  }

  /// Returns the error for a request that {@link #hasTimedOut}.
  synchronized SqlError timeoutError() {
    return new SqlError(
        SqlState.QUERY_CANCELED,
        "canceling statement due to "
            + (exceeded == null ? "statement timeout" : exceeded.describe(Limit.STATEMENT_MILLIS)));
  }

  /// Returns whether the last request timed out.
  synchronized boolean hasTimedOut() {
    return expired;
  }
}
