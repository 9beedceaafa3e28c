package io.halcyon.txn.record;

import org.jspecify.annotations.Nullable;

/// A replicated provisional write. If `txn` commits, which happens at or above `preparedAt`, the
/// key gets `value` at the commit timestamp. The intent blocks other writers until it is resolved.
///
/// @param value null to delete
public record Intent(Key key, TxnRef txn, long preparedAt, @Nullable Value value) {}
