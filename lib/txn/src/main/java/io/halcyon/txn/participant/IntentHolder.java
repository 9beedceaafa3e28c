package io.halcyon.txn.participant;

import io.halcyon.txn.record.TxnRef;

/// A transaction that has intents at a shard's leader.
///
/// @param preparedAt the lowest timestamp of its intents
/// @param intents the number of its intents that the leader has indexed
/// @param heartbeatMillis the time of its coordinator's last message, on the node's monotonic clock
public record IntentHolder(TxnRef txn, long preparedAt, long intents, long heartbeatMillis) {}
