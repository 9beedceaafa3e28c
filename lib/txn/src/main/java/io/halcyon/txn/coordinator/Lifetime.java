package io.halcyon.txn.coordinator;

import org.jspecify.annotations.Nullable;

/// The time limits of a transaction, across its attempts. Times are milliseconds of the router's
/// monotonic clock.
final class Lifetime {
  /// Cleanup continues for at least this many heartbeat intervals, even with a short lifetime. By
  /// then other transactions would take it over.
  private static final int CLEANUP_HEARTBEATS = 10;

  /// The longest wait for an unresponsive shard, even with a long lifetime.
  private static final long UNANSWERED_MILLIS_MAX = 300_000;

  private final CoordinatorConfig config;
  // When the transaction got its request id.
  private long startMillis;
  // When a command last began or ended.
  private long activeMillis;
  // Whether a command has made the transaction a writer, whose lifetime is the shorter one.
  private boolean isWriter;
  // Whether the transaction was older than the lifetime of a writer at the last check.
  private boolean isPast;

  Lifetime(CoordinatorConfig config, long nowMillis) {
    this.config = config;
    this.startMillis = nowMillis;
    this.activeMillis = nowMillis;
  }

  boolean isWriter() {
    return isWriter;
  }

  void becomeWriter() {
    isWriter = true;
  }

  /// Returns whether the transaction is too old to lock or write.
  boolean isPast() {
    return isPast;
  }

  /// Begins the lifetime again, under a new request id.
  void renew(long nowMillis) {
    startMillis = nowMillis;
    isPast = false;
  }

  /// Records that a command begins or ends. Waiting for a result does not count as idle.
  void onActive(long nowMillis) {
    activeMillis = nowMillis;
  }

  boolean isPastIdleTimeout(long nowMillis) {
    return nowMillis - activeMillis > config.idleTimeoutMillis();
  }

  /// Returns why the transaction must end now; null if it may go on.
  ///
  /// @param busy whether a command is in progress
  /// @param progressMillis when a shard last answered
  @Nullable String check(long nowMillis, boolean busy, long progressMillis) {
    long age = nowMillis - startMillis;
    isPast = age > config.lifetimeMillis();
    // Even in a long read-only transaction, no single command may exceed the write lifetime.
    boolean stuck = busy && nowMillis - activeMillis > config.lifetimeMillis();
    if (stuck || (isWriter ? isPast : age > config.readLifetimeMillis())) {
      return config.describeLifetime(!isWriter && !stuck);
    }
    if (busy && unansweredMillis(nowMillis, progressMillis) > responseTimeoutMillis()) {
      return "a shard has not answered for "
          + responseTimeoutMillis() / 1_000
          + " s; the transaction was rolled back";
    }
    return null;
  }

  /// Returns whether an ended transaction should leave its cleanup to those who meet its intents.
  ///
  /// @param progressMillis when a shard last answered
  boolean isCleanupOverdue(long nowMillis, long progressMillis) {
    long cleanupMillis =
        Math.max(responseTimeoutMillis(), CLEANUP_HEARTBEATS * config.heartbeatMillis());
    return nowMillis - startMillis > responseTimeoutMillis() + cleanupMillis
        && unansweredMillis(nowMillis, progressMillis) > cleanupMillis;
  }

  private long responseTimeoutMillis() {
    return Math.min(config.lifetimeMillis(), UNANSWERED_MILLIS_MAX);
  }

  private long unansweredMillis(long nowMillis, long progressMillis) {
    return nowMillis - Math.max(activeMillis, progressMillis);
  }
}
