package io.halcyon.raftstorage.engine.read;

import org.jspecify.annotations.Nullable;

/// The state of a key at a read timestamp, with the timestamp of the write that determines it.
///
/// @param timestamp that of the version, even an expired one. For a deleted key, that of the
///   deletion or an upper bound on it that is not above the read. 0 if the key was never written,
///   or its history has been garbage collected
/// @param version null if the key was absent or had expired
public record KeyState(long timestamp, @Nullable Version version) {
  /// An argument of {@link ShardStore#state}: accepts any upper bound on a deletion's timestamp.
  public static final long NEVER_EXACT = Long.MAX_VALUE;
}
