package io.halcyon.txn.record;

import org.jspecify.annotations.Nullable;

/// A buffered write.
///
/// @param value null to delete
/// @param basis the key must not have a version of anybody else above this timestamp when the write
///   is prepared: where the key was last read or locked (first committer wins); {@link #BLIND} if
///   the write does not depend on what was there
/// @param vacant whether the key must not exist just before the write, which nobody has looked at
public record Write(Key key, @Nullable Value value, long basis, boolean vacant) {
  public static final long BLIND = -1;

  /// Of a key that may exist.
  public Write(Key key, @Nullable Value value, long basis) {
    this(key, value, basis, false);
  }
}
