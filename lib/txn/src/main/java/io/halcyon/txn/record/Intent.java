package io.halcyon.txn.record;

import org.jspecify.annotations.Nullable;

/// A replicated provisional write. If `txn` commits, which happens at or above `preparedAt`, the
/// key gets `value` at the commit timestamp. The intent blocks other writers until it is resolved.
///
/// @param value null to delete
/// @param batch the first key of its {@link IntentBatch}; null if it is a record of its own
public record Intent(
    Key key, TxnRef txn, long preparedAt, @Nullable Value value, @Nullable Key batch) {
  /// Creates an intent that is a record of its own.
  public Intent(Key key, TxnRef txn, long preparedAt, @Nullable Value value) {
    this(key, txn, preparedAt, value, null);
  }
}
