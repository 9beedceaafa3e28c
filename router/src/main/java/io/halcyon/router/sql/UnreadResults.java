package io.halcyon.router.sql;

import java.util.function.LongConsumer;

/// Cancels a request once both are known, in either order: that its client has stopped reading, and
/// that it has no effect but its rows. Thread-safe: each side sets its id before it reads the
/// other.
final class UnreadResults {
  private static final long NONE = -1;

  private final LongConsumer cancel;
  private volatile long unread = NONE;
  private volatile long cancellable = NONE;

  /// @param cancel cancels the request with an id, unless it has ended
  UnreadResults(LongConsumer cancel) {
    this.cancel = cancel;
  }

  void markUnread(long id) {
    unread = id;
    if (cancellable == id) {
      cancel.accept(id);
    }
  }

  void markCancellable(long id, boolean isCancellable) {
    cancellable = isCancellable ? id : NONE;
    if (isCancellable && unread == id) {
      cancel.accept(id);
    }
  }

  boolean isUnread(long id) {
    return unread == id;
  }

  boolean isCancellable(long id) {
    return cancellable == id;
  }
}
