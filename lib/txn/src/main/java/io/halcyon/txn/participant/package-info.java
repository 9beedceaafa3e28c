/// The shard leader's side of transactions: reads, locks, two-phase and one-phase commit, the
/// records and heartbeats of transactions anchored here, and recovery of abandoned transactions.
///
/// Start with {@link io.halcyon.txn.participant.Participant}. This package does not depend on
/// networks, logs, clocks or threads.
///
/// ## Host contract
///
/// - **One object per term.** All state in a participant (locks, queues, the timestamp cache,
///   heartbeats, pushes, proposals in flight) is volatile leader state that ends with the term. A
///   new leader starts with an empty participant once its first entry is applied
///   (`LogBound.isReady`). C1 makes that safe, because every read that the old leader recorded is
///   at or below the new low-water mark. Intents, transaction records, request outcomes and
///   resolution markers are replicated, and reach the new term through {@link
///   io.halcyon.txn.participant.ShardState}. Calls of the old term are dropped or rejected with
///   `NotLeader` (ambiguous for a commit or prepare in flight), and coordinators retry.
/// - **One thread at a time** calls `step`. Evaluation reads `ShardState`, which contains the
///   *applied* entries. The participant tracks keys with changes in flight, and calls that need
///   those keys wait inside it until `ProposalCompleted`. The host therefore never defers a
///   request, and may put any number of proposals into one entry.
/// - **No disk reads in `step`.** The host's `ShardState` answers from memory only. A cache miss or
///   a long read produces an `Effect.Read`, which the host runs on a snapshot on another thread.
/// - **Before** `Asked`, the host checks ownership (R1) and the lease, and merges the sender's HLC.
/// - **Propose**: append an entry with the bound from `LogBound.next(latest, …)`. The entry is
///   evaluated in this term and must not apply after a term change (S2). Report
///   `ProposalCompleted(true)` only after the changes are in the store. If the outcome is unknown,
///   report nothing and end the term, as for single writes.
/// - **Reply**: send nothing before the floor has passed `shown` and the lease has then been
///   checked. The reply to a proposal is emitted only after `ProposalCompleted`. If the lease is
///   lost, drop the reply; the caller retries, and every request is idempotent.
/// - **Single operations** outside transactions follow the protocol too. A read is admitted by
///   `tryAdmitRead`, or else is a `Read` without a transaction. A write is an `Apply` with an
///   operation that the host creates, so that it respects locks, intents and the cache. A router
///   that receives `Waiting` for one pushes the blockers (above 0) and retries, as a coordinator
///   does.
/// - **Storage**: a change is one effect of an entry. Versions, intents and transaction records
///   have their own column families. Records are stored under `anchor | id`, so that they move with
///   the anchor's token. Outcomes are stored under the request id and resolution markers under `id
///   | key`, both in buckets by the request's creation time, which `ForgetBefore` drops. An intent
///   batch is one record, whose resolution each replica expands into versions. No two proposals in
///   flight touch the same key, so the host may reorder them. Within a proposal the order matters.
/// - **Closed timestamps**: call `closable`, put the result into the entry, and call `closed`. A
///   follower that encounters an intent at or below its read timestamp redirects to the leader. A
///   watch must not advance past an unresolved intent.
@NullMarked
package io.halcyon.txn.participant;

import org.jspecify.annotations.NullMarked;
