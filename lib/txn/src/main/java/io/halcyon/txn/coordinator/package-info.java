/// The router's side of one transaction: buffered writes, reads, locks, commit, restart, and
/// recovery of the abandoned transactions that it encounters.
///
/// Start with {@link io.halcyon.txn.coordinator.Coordinator}. This package does not depend on
/// networks, clocks or threads.
///
/// ## Driver contract
///
/// - Use one {@link io.halcyon.txn.coordinator.Coordinator} per transaction, from one thread at a
///   time. A session submits one {@link io.halcyon.txn.coordinator.TxnCommand} and waits for its
///   {@link io.halcyon.txn.coordinator.TxnResult}. Puts and savepoints complete immediately.
/// - For `Effect.Send`, send the request to the shard's current leader, with the greatest HLC that
///   the router has seen. Then report exactly one of `Answered` and `RequestFailed`. Rejected, lost
///   and timed-out requests are treated alike: every request is idempotent, and is retried after a
///   delay on the current shard of its keys.
/// - Deliver a `Tick` about every ten milliseconds while a session or a pending request exists.
/// - After `MustRestart` the session decides. If no result has reached its client, it sends
///   `Restart` and repeats its commands. Otherwise it reports the conflict and sends `Rollback`.
/// - After the last result the coordinator resolves intents in the background, until
///   `Coordinator.isFinished`. If the router dies, the next transaction that encounters its intents
///   or locks finds the heartbeats missing and decides the outcome at the anchor.
/// - `Ambiguous` is not a failure: the commit may have taken effect. A `Request.Status` with the
///   same request id and anchor returns the outcome, and so does a retry of a one-shot transaction.
@NullMarked
package io.halcyon.txn.coordinator;

import org.jspecify.annotations.NullMarked;
