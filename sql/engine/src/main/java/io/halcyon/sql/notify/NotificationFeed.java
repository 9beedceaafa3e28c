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

  /// Returns a timestamp at or above all acknowledged notifications. Blocks.
  long acknowledged();
}
