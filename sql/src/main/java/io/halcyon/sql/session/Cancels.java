package io.halcyon.sql.session;

import io.halcyon.sql.engine.EngineSession;

/// Keeps cancels and timeouts to the request that they are meant for: one holds for all that is
/// left of it, and is nothing to the next. Thread-safe.
final class Cancels {
  private final EngineSession engine;
  private boolean underWay;
  private long request;
  private boolean late;

  Cancels(EngineSession engine) {
    this.engine = engine;
  }

  /// A request begins, unless one is under way.
  synchronized void asked() {
    if (!underWay) {
      underWay = true;
      request++;
      late = false;
      engine.resume();
    }
  }

  synchronized void answered() {
    underWay = false;
  }

  synchronized void cancel() {
    if (underWay) {
      engine.cancel();
    }
  }

  /// Returns what cancels the request under way for taking too long.
  synchronized Runnable timeout() {
    long meant = request;
    return () -> timedOut(meant);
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
