package io.halcyon.txn.participant;

import io.halcyon.txn.record.TxnRef;

/// A transaction that has intents at a shard's leader.
///
/// @param preparedAt the least timestamp of its intents
/// @param intents how many; an estimate for a bulk transaction that went on over a leader change
/// @param heardMillis when its coordinator was last heard of, on the node's monotonic clock
public record IntentHolder(TxnRef txn, long preparedAt, long intents, long heardMillis) {}
