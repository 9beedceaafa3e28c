package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The replicated state of one shard as the participant needs it: exactly what has been applied.
///
/// Everything that the participant has proposed and that `Landed` was reported for is in it. Inside
/// `Participant.step` a read may throw {@link WouldBlockException}; inside {@link AsyncRead#run} it
/// blocks instead.
public interface ShardState {
  /// Returns the version of `key` at `readAt`; {@link Version#ABSENT} if there is none. A deleted
  /// key's timestamp is that of its deletion or, where that is not known, any at or above it: it is
  /// what the floor must pass before the absence is shown. Where the key has an intent it must be
  /// exact, or with the deletion before the intent: a reader compares it with the timestamp at
  /// which the intent has committed.
  Version at(Key key, long readAt);

  /// The same for a caller that may know that the key has no intent, which can spare a read.
  default Version at(Key key, long readAt, boolean mayHaveIntent) {
    return at(key, readAt);
  }

  /// Returns the newest version of `key`, even if it has expired. The timestamp of an absent key is
  /// at or above that of its deletion.
  Version newest(Key key);

  /// Returns the timestamp of the last version or deletion of `key` if it is above `after`, else 0.
  long lastWriteAfter(Key key, long after);

  /// Returns whether any key of `span` was written or deleted in `(after, upTo]`.
  ///
  /// @param keysMax the page ends after about so many keys
  Changes changed(Span span, long after, long upTo, int keysMax);

  /// Returns the existing keys of `span` at `readAt` in key order (descending if `reverse`).
  ///
  /// @param limit most rows
  Page scan(Span span, long readAt, int limit, boolean reverse);

  /// Returns the intent on `key`, or null.
  @Nullable Intent intent(Key key);

  /// Returns the intents on keys of `span` in key order (descending if `reverse`). They are read as
  /// they are taken: those of one transaction may be more than the heap holds.
  Stream<Intent> intents(Span span, boolean reverse);

  /// Returns the decision record of an attempt anchored in this shard, or null.
  @Nullable TxnOutcome record(TxnRef txn);

  /// Returns what a request anchored in this shard came to, or null.
  @Nullable RequestOutcome outcome(RequestId request);

  /// Returns how an attempt ended on `key`, if it did and that is remembered.
  @Nullable TxnOutcome resolved(TxnId txn, Key key);

  /// Returns the greatest mark of {@link io.halcyon.txn.record.Change.ForgetBefore}; 0 at first.
  long forgottenBeforeMillis();

  default PageLimits limits() {
    return PageLimits.DEFAULT;
  }

  /// Runs reads that may block although they are inside `Participant.step`: of values that were
  /// just prefetched, but are too large to be kept.
  default <T> T blocking(Supplier<T> reads) {
    return reads.get();
  }

  /// A page of the search for a change.
  ///
  /// @param rest what was not examined; null if a change or the end was found
  record Changes(boolean found, @Nullable Span rest) {}

  /// Rows of a scan.
  ///
  /// @param shown the greatest timestamp that the page depends on, deletions included as far as
  ///   they are known
  /// @param rest what is left of the span because of the limit, or null
  record Page(List<Row> rows, long shown, @Nullable Span rest) {
    public Page {
      rows = List.copyOf(rows);
    }
  }
}
