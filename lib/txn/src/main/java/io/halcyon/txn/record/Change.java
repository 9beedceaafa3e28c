package io.halcyon.txn.record;

import io.halcyon.core.id.RequestId;
import org.jspecify.annotations.Nullable;

/// One effect of a log entry on a shard's state. The leader computes it, and every replica applies
/// it without evaluation (S2). All changes of one proposal are in one entry.
public sealed interface Change {
  /// Writes a committed version; a null `value` is a deletion. Idempotent.
  record PutVersion(Key key, long at, @Nullable Value value) implements Change {}

  record PutIntent(Intent intent) implements Change {}

  record RemoveIntent(Key key) implements Change {}

  /// Writes many intents as one record.
  record PutBatch(IntentBatch batch) implements Change {}

  /// Removes a batch. If its transaction has committed, each replica first writes the versions of
  /// the batch's keys that the shard owns (R1). Does nothing if the batch is not stored.
  ///
  /// @param inherited false if this participant has prepared the batch, so that the shard owns all
  ///   of its keys
  record ResolveBatch(BatchHeader batch, TxnOutcome outcome, boolean inherited) implements Change {}

  /// Marks the attempt as ended on the whole shard, so that a late batched prepare writes no
  /// intent. The marker is kept for the retry window, and belongs to every token.
  record RememberEnded(TxnId txn, TxnOutcome outcome) implements Change {}

  /// Writes the transaction record, on the anchor's shard.
  record PutRecord(TxnRef txn, TxnOutcome outcome) implements Change {}

  /// Removes the record of a committed transaction whose intents are all resolved.
  record RemoveRecord(TxnRef txn) implements Change {}

  /// Stores the request's outcome for the retry window. It is on the anchor's shard and moves with
  /// the anchor.
  record RememberRequest(RequestId request, Key anchor, RequestOutcome outcome) implements Change {}

  /// Marks the attempt as resolved on this key, so that a late prepare writes no intent. The marker
  /// is kept for the retry window.
  record RememberResolved(TxnId txn, Key key, TxnOutcome outcome) implements Change {}

  /// Advances the deduplication horizon. The outcomes, resolution markers and abort records of
  /// requests created before `millis` may be dropped. Commit records stay until they are removed
  /// explicitly, because unresolved intents may remain.
  ///
  /// The horizon is part of the replicated state and never decreases. Older requests are rejected
  /// from then on.
  record ForgetBefore(long millis) implements Change {}

  /// Bulk-loads versions of many new keys that no reader or writer knows of yet. Loading them again
  /// is harmless as long as that holds.
  ///
  /// @param pairs keys and values, in the storage layer's format
  record Load(long at, Value pairs) implements Change {}
}
