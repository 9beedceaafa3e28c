package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The participant's view of a shard's replicated state, which contains exactly the applied
/// entries.
///
/// It includes every proposal that the host has reported as applied with `ProposalCompleted`.
/// Inside `Participant.step` a read may throw {@link WouldBlockException}; inside {@link
/// AsyncRead#run} it blocks instead.
public interface ShardState {
  /// Returns the version of `key` at `readAt`; {@link Version#ABSENT} if there is none. A deleted
  /// key has the timestamp of its deletion or, if that is unknown, any later timestamp. The floor
  /// must pass that timestamp before the absence is returned. If the key has an intent, the
  /// timestamp must be exact, or, like the deletion, before the intent, because a reader compares
  /// it with the intent's commit timestamp.
  Version at(Key key, long readAt);

  /// Like {@link #at(Key, long)}, but can save a read if the caller knows that the key has no
  /// intent.
  default Version at(Key key, long readAt, boolean mayHaveIntent) {
    return at(key, readAt);
  }

  /// Returns the newest version of `key`, even if it has expired. The timestamp of an absent key is
  /// at or above that of its deletion.
  Version newest(Key key);

  /// Returns the timestamp of the last version or deletion of `key` if it is above `after`, else 0.
  long lastWriteAfter(Key key, long after);

  /// Returns the timestamp of the first deletion of `key` above `after`, or 0 if there is none.
  long firstDeletionAfter(Key key, long after);

  /// Returns whether any key of `span` was written or deleted in `(after, upTo]`.
  ///
  /// @param keysMax the approximate number of keys to examine
  Changes changed(Span span, long after, long upTo, int keysMax);

  /// Returns the existing keys of `span` at `readAt` in key order (descending if `reverse`).
  ///
  /// @param limit the maximum number of rows
  Page scan(Span span, long readAt, int limit, boolean reverse);

  /// Returns the intent on `key`, which may be in a batch, or null.
  @Nullable Intent intent(Key key);

  /// Returns the intents on keys of `span` in key order (descending if `reverse`). The stream is
  /// lazy, because one transaction's intents may exceed the heap.
  Stream<Intent> intents(Span span, boolean reverse);

  /// Like {@link #intents}, in ascending order and without the intents of batches.
  default Stream<Intent> unbatchedIntents(Span span) {
    return intents(span, false).filter(intent -> intent.batch() == null);
  }

  /// Returns all stored batches, even those that a split has left without a key of this shard.
  /// Never blocks.
  List<BatchHeader> batches();

  /// Returns the transaction record of an attempt anchored in this shard, or null.
  @Nullable TxnOutcome record(TxnRef txn);

  /// Returns the outcome of a request anchored in this shard, or null.
  @Nullable RequestOutcome outcome(RequestId request);

  /// Returns the outcome with which an attempt was resolved on `key`; null if none is stored.
  @Nullable TxnOutcome resolved(TxnId txn, Key key);

  /// Returns the outcome with which an attempt was marked as ended on the whole shard, or null.
  @Nullable TxnOutcome ended(TxnId txn);

  /// Returns the deduplication horizon, set by {@link io.halcyon.txn.record.Change.ForgetBefore};
  /// initially 0.
  long deduplicationHorizonMillis();

  /// Returns whether two different keys belong to one table, whose keys begin with the keyspace
  /// byte and a storage id.
  default boolean inOneTable(Key one, Key other) {
    return Arrays.mismatch(one.bytes(), other.bytes()) >= 1 + Integer.BYTES;
  }

  default PageLimits limits() {
    return PageLimits.DEFAULT;
  }

  /// Runs reads that may block even inside `Participant.step`. This is for values that were just
  /// prefetched but were too large to cache.
  default <T> T blocking(Supplier<T> reads) {
    return reads.get();
  }

  /// One page of the search for a change.
  ///
  /// @param rest the span that was not examined; null if a change or the end was found
  record Changes(boolean found, @Nullable Span rest) {}

  /// One page of a scan.
  ///
  /// @param shown the greatest timestamp that the page depends on, including known deletions
  /// @param rest the part of the span that was not read because of the limit, or null
  record Page(List<Row> rows, long shown, @Nullable Span rest) {
    public Page {
      rows = List.copyOf(rows);
    }
  }
}
