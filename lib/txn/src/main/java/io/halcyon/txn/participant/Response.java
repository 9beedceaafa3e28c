package io.halcyon.txn.participant;

import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response of a shard's leader to a {@link Request}.
public sealed interface Response {
  /// Returns the size of the keys and values of the response's rows.
  default long rowBytes() {
    return switch (this) {
      case Rows read -> bytes(read.rows()) + bytes(read.joined());
      case Locked locked -> bytes(locked.rows());
      default -> 0;
    };
  }

  private static long bytes(List<Row> rows) {
    long bytes = 0;
    for (Row row : rows) {
      bytes += row.bytes();
    }
    return bytes;
  }

  /// The result of a read.
  ///
  /// @param rows one row for each point, present or absent, and the existing rows of ranges, in
  ///   request order
  /// @param rest the spans that were not read because of the row limit or the response size
  /// @param joined the rows of an {@link IndexJoin}, read as points at `readAt`
  /// @param unchangedSince for a provisional read, the result is the same at every timestamp from
  ///   this one to `readAt`; otherwise 0
  record Rows(long readAt, List<Row> rows, List<Span> rest, List<Row> joined, long unchangedSince)
      implements Response {
    public Rows {
      rows = List.copyOf(rows);
      rest = List.copyOf(rest);
      joined = List.copyOf(joined);
    }

    public Rows(long readAt, List<Row> rows, List<Span> rest) {
      this(readAt, rows, rest, List.of(), 0);
    }

    /// Returns whether the result of a provisional read is also valid at `timestamp`.
    public boolean holdsAt(long timestamp) {
      return timestamp == readAt || (unchangedSince <= timestamp && timestamp < readAt);
    }
  }

  /// Intents of other transactions may have committed and be visible to the read. The coordinator
  /// must push them and retry with the push results.
  ///
  /// @param readAt the timestamp to push them above
  record Blocked(long readAt, List<Obstacle> by) implements Response {
    public Blocked {
      by = List.copyOf(by);
    }
  }

  /// An intent that blocks a request.
  record Obstacle(TxnRef txn, Key key) {}

  /// Other transactions hold a lock. The queue position is kept for a while. The coordinator checks
  /// that the blockers are alive and repeats the request.
  record Waiting(Key key, List<Blocker> blockers, long waitedMillis) implements Response {
    public Waiting {
      blockers = List.copyOf(blockers);
    }
  }

  /// A `NOWAIT` request found the lock held by another transaction.
  record LockRefused(Key key, List<Blocker> blockers) implements Response {
    public LockRefused {
      blockers = List.copyOf(blockers);
    }
  }

  /// The keys are locked and read.
  ///
  /// @param at the read timestamp, which is at or above every returned version
  /// @param rows the newest version of each key that was not skipped
  /// @param intents some of the intents on skipped keys
  /// @param grant the grant number with which a commit verifies these locks; 0 if none was
  ///   requested
  /// @param holdsNone whether the owner has no lock on the shard, because all keys were only read
  /// @param reinserted the keys of `rows` that were deleted and then inserted after the request's
  ///   `reinsertedAfter`, even if they are absent again
  record Locked(
      long at,
      List<Row> rows,
      List<Key> skipped,
      List<Obstacle> intents,
      long grant,
      boolean holdsNone,
      List<Key> reinserted)
      implements Response {
    public Locked {
      rows = List.copyOf(rows);
      skipped = List.copyOf(skipped);
      intents = List.copyOf(intents);
      reinserted = List.copyOf(reinserted);
    }

    /// Creates a response for an owner that holds locks.
    public Locked(long at, List<Row> rows, List<Key> skipped, List<Obstacle> intents, long grant) {
      this(at, rows, skipped, intents, grant, false, List.of());
    }

    /// Creates a response without a grant number.
    public Locked(long at, List<Row> rows, List<Key> skipped, List<Obstacle> intents) {
      this(at, rows, skipped, intents, 0);
    }
  }

  /// A lock that the transaction was granted has not been held without interruption.
  record LockLost(Key key) implements Response {}

  /// The intents are written, and can commit at or above `at`.
  record Prepared(long at) implements Response {}

  /// The commit cannot use the requested timestamp or a lower one. Nothing was written. The anchor
  /// keeps `least` valid for a while, so that the coordinator can refresh up to it.
  record MustMove(long least) implements Response {}

  /// Another transaction has written a key that this transaction read or locked.
  ///
  /// @param at the timestamp of that write; for a range, the upper end of the validated interval
  /// @param by the writer, if known
  record Changed(Key key, long at, @Nullable TxnRef by) implements Response {}

  /// Another transaction has written a key that this transaction writes. Either that write is above
  /// this write's basis, or the key no longer meets the precondition of the write's kind.
  ///
  /// @param by the writer, if known
  /// @param undecided whether a retry may get another response: the other transaction has only
  ///   prepared and may abort, or the key may be created or deleted
  record WriteConflict(Key key, long at, @Nullable TxnRef by, boolean undecided)
      implements Response {
    /// Creates a conflict with a committed version.
    public WriteConflict(Key key, long at, @Nullable TxnRef by) {
      this(key, at, by, false);
    }
  }

  /// The attempt has ended.
  ///
  /// @param txn the attempt that the outcome belongs to; if another attempt of the request has
  ///   committed, that attempt
  /// @param answer the response stored with a commit
  record Ended(TxnRef txn, TxnOutcome outcome, @Nullable Value answer) implements Response {}

  /// The target of a push is undecided.
  ///
  /// @param pushedTo the target commits above this timestamp, if at all; 0 if it was not pushed
  /// @param silentMillis the time since its coordinator's last message
  /// @param waitsFor the wait-for edges that its coordinator has reported
  record Pending(long pushedTo, long silentMillis, List<TxnRef> waitsFor) implements Response {
    public Pending {
      waitsFor = List.copyOf(waitsFor);
    }
  }

  /// No attempt of the request has committed so far.
  record NotDecided() implements Response {}

  record Done() implements Response {}

  /// The leader is still resolving the attempt's intents. The coordinator must ask again.
  record Resolving() implements Response {}

  /// The request is older than the deduplication horizon. It was not evaluated, and it is unknown
  /// whether it took effect earlier.
  record TooOld() implements Response {}

  /// The keys are locked, but their rows exceed {@link Request.Lock#BYTES_MAX}. The coordinator
  /// must request fewer keys.
  record TooLarge() implements Response {}
}
