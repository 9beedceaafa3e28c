package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import org.jspecify.annotations.Nullable;

/// The records of one key that the evaluation of a request needs.
///
/// @param intent the key's intent, without its value unless the request resolves it
/// @param resolved the outcome with which the request's own attempt was resolved on the key
/// @param after `Long.MAX_VALUE` if the versions were not read
/// @param lastWrite see {@link ShardState#lastWriteAfter}
/// @param firstDeletion the first above {@link Request.Lock#reinsertedAfter}, or 0
/// @param newest the newest version; null if it was not cached
record KeyRecords(
    @Nullable Intent intent,
    @Nullable TxnOutcome resolved,
    long after,
    long lastWrite,
    long firstDeletion,
    @Nullable Version newest) {
  /// Specifies which records of a key to read.
  ///
  /// @param after the least timestamp for which later writes are looked up
  record Lookup(Key key, boolean mayHaveIntent, long after, boolean value) {}

  /// @param keepValue false if too many bytes are already cached
  static KeyRecords read(ShardState state, Request request, Lookup wanted, boolean keepValue) {
    Key key = wanted.key();
    Intent stored = wanted.mayHaveIntent() ? state.intent(key) : null;
    Intent intent =
        stored == null
            ? null
            : new Intent(key, stored.txn(), stored.preparedAt(), null, stored.batch());
    if (request instanceof Request.Resolve resolve) {
      TxnId txn = resolve.txn().id();
      return stored != null && stored.txn().id().equals(txn)
          ? withoutVersions(stored, null)
          : withoutVersions(intent, state.resolved(txn, key));
    }
    TxnOutcome resolved =
        request instanceof Request.Prepare prepare ? state.resolved(prepare.txn().id(), key) : null;
    try {
      long since = request instanceof Request.Lock lock ? lock.reinsertedAfter() : 0;
      long after = since == 0 ? wanted.after() : Math.min(since, wanted.after());
      long lastWrite = state.lastWriteAfter(key, after);
      long deletion = since == 0 || lastWrite <= since ? 0 : state.firstDeletionAfter(key, since);
      Version newest = wanted.value() && keepValue ? state.newest(key) : null;
      return new KeyRecords(intent, resolved, after, lastWrite, deletion, newest);
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.OutOfRange) {
        // The evaluation will fail in the same way, unless it finishes without reading the
        // versions.
        return withoutVersions(intent, resolved);
      }
      throw e;
    }
  }

  private static KeyRecords withoutVersions(
      @Nullable Intent intent, @Nullable TxnOutcome resolved) {
    return new KeyRecords(intent, resolved, Long.MAX_VALUE, 0, 0, null);
  }

  /// Returns the version at `readAt`; null if these records do not determine it.
  @Nullable Version at(long readAt) {
    long unchangedFrom = Math.max(after, lastWrite);
    if (newest == null || readAt < unchangedFrom) {
      return null;
    }
    Value value = newest.value();
    boolean gone =
        value == null
            || (value.expiresAtMillis() != 0
                && value.expiresAtMillis() <= HlcTimestamp.millisOf(readAt));
    return gone ? new Version(Math.min(newest.timestamp(), unchangedFrom), null) : newest;
  }

  int valueBytes() {
    Value value = newest == null ? null : newest.value();
    return value == null ? 0 : value.bytes().length;
  }
}
