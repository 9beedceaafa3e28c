package io.halcyon.txn.record;

import org.jspecify.annotations.Nullable;

/// A buffered write.
///
/// @param value null to delete
/// @param basis the key must not have a version of anybody else above this timestamp when the write
///   is prepared: where the key was last read or locked (first committer wins); {@link #BLIND} if
///   the write does not depend on what was there
/// @param keepsKey whether it updates a row and none of its key columns, so that it need not wait
///   for `FOR KEY SHARE` locks
/// @param grant the key must have been locked without interruption since this grant number; 0 if
///   that is not verified
public record Write(
    Key key, @Nullable Value value, long basis, Kind kind, boolean keepsKey, long grant) {
  public static final long BLIND = -1;

  /// What the key must be just before the write, which nobody has looked at
  /// (docs/internals/two-phase-commit.md#blind-writes).
  public enum Kind {
    /// Anything.
    PUT,
    /// Absent.
    INSERT,
    /// There; the write's value, unless it deletes, says only how that changes.
    PATCH
  }

  /// Of whatever is there.
  public Write(Key key, @Nullable Value value, long basis) {
    this(key, value, basis, Kind.PUT);
  }

  /// Of a key that is not locked, and conflicts with every lock.
  public Write(Key key, @Nullable Value value, long basis, Kind kind) {
    this(key, value, basis, kind, false, 0);
  }
}
