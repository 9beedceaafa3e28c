package io.halcyon.txn.record;

/// The outcome of a request, stored under its id in the anchor's shard for the retry window.
///
/// Only commits are stored, because a request whose attempt was aborted may be retried. A commit
/// may have no writes, for example if a condition failed.
///
/// @param winner the attempt that committed
/// @param at its commit timestamp
/// @param answer the response to the client, in the coordinator's encoding
public record RequestOutcome(TxnId winner, long at, Value answer) {}
