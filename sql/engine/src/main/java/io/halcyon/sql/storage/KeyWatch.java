package io.halcyon.sql.storage;

import java.util.List;

/// Reports changed keys, in rounds. Owned by one thread.
public interface KeyWatch extends AutoCloseable {
  /// The changed keys of one round.
  ///
  /// @param keys sorted and distinct: all keys that changed after the previous round and up to
  ///   `upTo`, and perhaps others
  record Round(List<byte[]> keys, long upTo) {}

  /// Returns the next round, once it reaches the timestamp `wanted` or its maximum number of keys.
  ///
  /// @param waiting called periodically during the wait; may throw
  /// @throws io.halcyon.core.failure.HalcyonException if the changes cannot be followed
  Round next(long wanted, Runnable waiting);

  @Override
  void close();
}
