package io.halcyon.txn.record;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A buffered write.
///
/// @param value null to delete
/// @param basis the timestamp at which the key was read or locked. At prepare time, no other
///   transaction may have written a version above it (first committer wins). {@link #BLIND} if the
///   write does not depend on the previous value
/// @param keepsKey whether the write updates a row without changing its key columns, so that it
///   need not wait for `FOR KEY SHARE` locks
/// @param grant the key must have been locked without interruption since this grant number; 0 if
///   that is not verified
public record Write(
    Key key, @Nullable Value value, long basis, Kind kind, boolean keepsKey, long grant) {
  public static final long BLIND = -1;

  /// The precondition that the leader checks for a key that the transaction has not read
  /// (docs/internals/two-phase-commit.md#blind-writes).
  public enum Kind {
    /// No precondition.
    PUT,
    /// The key must be absent.
    INSERT,
    /// The key must exist. Unless the write is a deletion, its value is a patch for the stored
    /// value.
    PATCH
  }

  /// Creates a write without a precondition.
  public Write(Key key, @Nullable Value value, long basis) {
    this(key, value, basis, Kind.PUT);
  }

  /// Creates a write of an unlocked key, which conflicts with every lock mode.
  public Write(Key key, @Nullable Value value, long basis, Kind kind) {
    this(key, value, basis, kind, false, 0);
  }

  /// Returns whether the keys of the writes ascend strictly.
  public static boolean ascend(List<Write> writes) {
    for (int i = 1; i < writes.size(); i++) {
      if (writes.get(i - 1).key.compareTo(writes.get(i).key) >= 0) {
        return false;
      }
    }
    return true;
  }
}
