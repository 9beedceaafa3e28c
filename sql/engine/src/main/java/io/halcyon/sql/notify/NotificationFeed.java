package io.halcyon.sql.notify;

import io.halcyon.sql.error.SqlError;

/// Delivers the notifications of the whole cluster to the listeners in this process. Thread-safe.
public interface NotificationFeed {
  /// A feed that rejects all listeners.
  NotificationFeed NONE =
      new NotificationFeed() {
        @Override
        public void subscribe(Listener listener) {
          throw SqlError.unsupported("LISTEN without a cluster");
        }

        @Override
        public void unsubscribe(Listener listener) {}

        @Override
        public void onCommit(long timestamp) {}

        @Override
        public long acknowledged() {
          return 0;
        }
      };

  /// Subscribes a listener. It receives, in commit order, the notifications of all transactions
  /// that begin to commit after this returns, and perhaps some earlier ones. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that cannot be guaranteed now
  void subscribe(Listener listener);

  /// Unsubscribes a listener. Does nothing if it is not subscribed.
  void unsubscribe(Listener listener);

  /// Records that a session of this process has committed notifications.
  void onCommit(long timestamp);

  /// Returns the latest timestamp that {@link #onCommit} has recorded; 0 if there is none.
  long acknowledged();
}
