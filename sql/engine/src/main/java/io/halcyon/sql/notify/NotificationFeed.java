package io.halcyon.sql.notify;

import io.halcyon.sql.error.SqlError;

/// Brings what is notified anywhere in the cluster to listeners in this process. Thread-safe.
public interface NotificationFeed {
  /// For sessions that nothing is brought to.
  NotificationFeed NONE =
      new NotificationFeed() {
        @Override
        public void follow(Listener listener) {
          throw SqlError.unsupported("LISTEN without a cluster");
        }

        @Override
        public void leave(Listener listener) {}
      };

  /// Begins to bring notifications to a listener: all whose transactions begin to commit after this
  /// has returned, in the order of their commits, and perhaps some before. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that cannot be promised now
  void follow(Listener listener);

  /// Brings nothing more to a listener. Without effect if nothing is brought to it.
  void leave(Listener listener);
}
