package io.halcyon.sql.storage;

import java.util.List;

/// Tells which keys have changed, round by round. Owned by one thread.
public interface KeyWatch extends AutoCloseable {
  /// Keys that have changed.
  ///
  /// @param keys in order, each once: all that changed after the last round and up to `upTo`, and
  ///   perhaps others
  record Round(List<byte[]> keys, long upTo) {}

  /// Returns the next round, when it reaches a timestamp or has as many keys as it may have.
  ///
  /// @param waiting called now and then meanwhile; may throw
  /// @throws io.halcyon.core.failure.HalcyonException if the changes cannot be followed
  Round next(long wanted, Runnable waiting);

  @Override
  void close();
}
