package io.halcyon.router.watch;

/// An open stream of one shard's changes. Thread-safe; neither method blocks.
public interface ShardStream {
  /// Allows the shard to send this many more messages.
  void request(int count);

  /// Cancels the stream. Listener calls that are in flight may still arrive.
  void cancel();
}
