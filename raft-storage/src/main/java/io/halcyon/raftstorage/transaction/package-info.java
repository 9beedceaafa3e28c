/// The replicated state of transactions in a shard's store. {@link ChangeWriter} encodes the
/// protocol's changes as effects, and {@link StoredShardState} is the participant's view of the
/// store. The module `txn` declares the interface. This package implements it over
/// `raftstorage.engine`, and does not depend on RocksDB, leaders or clocks.
///
/// **Keys.** Numbers are big-endian. A token is that of the key that follows it, so the records of
/// a token range are contiguous for a token move, and so are the records of one key.
///
/// ```
/// txn id:            session (8) | sequence (8) | created millis (8) | coordinator (8) | attempt (4)
/// intents:           key
/// batches:           txn id (36) | first key
/// txns:              token (8) | anchor length (2) | anchor | txn id (36)
/// outcomes:          created, in buckets (4) | session (8) | sequence (8); the value begins with the
///                    token (8) of the request's first key
/// remembered:        created, in buckets (4) | token (8) | key length (2) | key | kind (1) | txn id (36)
///   kind 1:            the attempt was resolved on the key
///   kind 2:            the attempt, anchored at the key, was aborted
///   kind 3:            the attempt has ended on the whole shard; the token is 0 and the key is empty
/// ```
///
/// **Values.** Each begins with a format byte, so that later formats can be distinguished.
///
/// ```
/// intent:            format 1 (1) | kind (1) | prepared at (8) | txn id (36) | anchor length (2)
///                      | anchor
///   kind 1, to set:    | expires at millis (8) | value
///   kind 2, to delete: nothing more
/// attempt's outcome: format 1 (1) | kind (1)
///   kind 1, committed: | at (8)
///   kind 2, aborted:   | cause (1)
/// request's outcome: format 0x81 (1) | at (8) | created millis (8) | coordinator (8) | attempt (4)
///                      | response expires at millis (8) | response
/// ```
///
/// The header of a batch holds an intent of kind 2, for the transaction and the timestamp. {@link
/// io.halcyon.raftstorage.engine.batch} has the rest of its layout.
///
/// The format byte of a request's outcome has its high bit set. This distinguishes it from the
/// outcomes that releases up to 0.4.0 stored for single operations, which are `at (8) | response`,
/// because a timestamp's high bit is zero. Such an outcome is read as that of coordinator 0. In
/// both forms the response may begin with a request fingerprint: see {@link
/// io.halcyon.core.idempotency.StoredResponse}.
///
/// **Retention.** Versions are dropped below the GC horizon. Intents and the records of committed
/// attempts (`txns`) stay until they are removed, whatever their age. All other records stay until
/// the shard's replicated deduplication horizon passes their request's creation time ({@link
/// io.halcyon.txn.record.Change.ForgetBefore}). Every replica hides records before that horizon
/// immediately, and drops them later in whole buckets of 66 s, as ADR-0003 describes for outcomes.
@NullMarked
package io.halcyon.raftstorage.transaction;

import org.jspecify.annotations.NullMarked;
