/// The value types of the transaction protocol: keys and spans, ids, writes, intents, outcomes, and
/// the changes that a log entry makes to a shard's replicated state.
///
/// This package contains no protocol logic. Start with {@link io.halcyon.txn.record.TxnId} and
/// {@link io.halcyon.txn.record.Change}.
@NullMarked
package io.halcyon.txn.record;

import org.jspecify.annotations.NullMarked;
