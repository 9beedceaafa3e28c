package io.halcyon.txn.record;

import org.jspecify.annotations.Nullable;

/// An MVCC version of a key.
///
/// @param timestamp when the key was written or deleted
/// @param value null if the key was deleted
public record Version(long timestamp, @Nullable Value value) {
  /// The version of a key that was never written, or whose deletion is no longer stored.
  public static final Version ABSENT = new Version(0, null);

  public boolean exists() {
    return value != null;
  }
}
