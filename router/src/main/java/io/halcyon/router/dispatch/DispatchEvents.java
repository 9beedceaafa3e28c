package io.halcyon.router.dispatch;

/// The events that the dispatcher reports to its metrics. Called on hot paths by many threads.
public interface DispatchEvents {
  /// An operation is about to be retried.
  void retried(RetryCause cause);

  /// An operation found no cached leader for its shard.
  void leaderMissed();

  /// A large write is queued behind other large writes to the same node.
  void largeWriteQueued();

  /// Counts nothing.
  DispatchEvents NONE =
      new DispatchEvents() {
        @Override
        public void retried(RetryCause cause) {}

        @Override
        public void leaderMissed() {}

        @Override
        public void largeWriteQueued() {}
      };
}
