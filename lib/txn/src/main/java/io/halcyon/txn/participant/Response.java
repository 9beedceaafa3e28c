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

/// What a shard's leader answers.
public sealed interface Response {
  /// Returns the bytes of the keys and values of the rows that it has.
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

  /// What was read.
  ///
  /// @param rows of each point its row, absent or not, and the existing rows of ranges, in the
  ///   order asked
  /// @param rest what was not read because of the limit, or of the answer's size
  /// @param joined the rows of an {@link IndexJoin}, read as points at `readAt`
  /// @param unchangedSince of a provisional read: the answer is the same at every timestamp from
  ///   this one to `readAt`. Otherwise 0, without meaning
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

    /// Returns whether the answer to a provisional read is also the answer at `timestamp`.
    public boolean holdsAt(long timestamp) {
      return timestamp == readAt || (unchangedSince <= timestamp && timestamp < readAt);
    }
  }

  /// Intents of others may have become versions that should be seen: push them and ask again with
  /// what was learned.
  ///
  /// @param readAt what to push above
  record Blocked(long readAt, List<Obstacle> by) implements Response {
    public Blocked {
      by = List.copyOf(by);
    }
  }

  /// An intent in the way.
  record Obstacle(TxnRef txn, Key key) {}

  /// A lock is held by others. The place in the queue is kept for a while: ask the same again,
  /// after having seen to it that the blockers live.
  record Waiting(Key key, List<Blocker> blockers, long waitedMillis) implements Response {
    public Waiting {
      blockers = List.copyOf(blockers);
    }
  }

  /// NOWAIT: somebody else has the lock.
  record LockRefused(Key key, List<Blocker> blockers) implements Response {
    public LockRefused {
      blockers = List.copyOf(blockers);
    }
  }

  /// Keys are locked and read.
  ///
  /// @param at the timestamp of the read: at or above every version shown
  /// @param rows of each key that is not skipped its newest version
  /// @param intents some of those for which keys were skipped
  /// @param grant the grant number by which a commit verifies these locks; 0 if none was asked for
  record Locked(long at, List<Row> rows, List<Key> skipped, List<Obstacle> intents, long grant)
      implements Response {
    public Locked {
      rows = List.copyOf(rows);
      skipped = List.copyOf(skipped);
      intents = List.copyOf(intents);
    }

    /// Without a grant number.
    public Locked(long at, List<Row> rows, List<Key> skipped, List<Obstacle> intents) {
      this(at, rows, skipped, intents, 0);
    }
  }

  /// A lock that the transaction was granted is not held any more, or not without interruption.
  record LockLost(Key key) implements Response {}

  /// Intents are laid; they can commit at or above `at`.
  record Prepared(long at) implements Response {}

  /// The commit cannot be at or below the timestamp asked for; nothing was done.
  record MustMove(long least) implements Response {}

  /// Somebody else has written what the transaction had read or locked.
  ///
  /// @param at when; for a range the end of what was checked
  /// @param by who, if that is remembered
  record Changed(Key key, long at, @Nullable TxnRef by) implements Response {}

  /// Somebody else has written what the transaction writes: above the write's basis, or so that the
  /// key is not as the write's kind wants it.
  ///
  /// @param by who, if that is remembered
  /// @param undecided whether another answer may follow: the other has only prepared and may abort,
  ///   or the key may come or go
  record WriteConflict(Key key, long at, @Nullable TxnRef by, boolean undecided)
      implements Response {
    /// Of a version that is there.
    public WriteConflict(Key key, long at, @Nullable TxnRef by) {
      this(key, at, by, false);
    }
  }

  /// The attempt is over.
  ///
  /// @param txn whose outcome it is: of a request whose other attempt has committed, that attempt
  /// @param answer what is remembered with a commit
  record Ended(TxnRef txn, TxnOutcome outcome, @Nullable Value answer) implements Response {}

  /// The target of a push is undecided.
  ///
  /// @param pushedTo it will commit above this, if at all; 0 if it was not pushed
  /// @param silentMillis since its coordinator was last heard of
  /// @param waitsFor whom its coordinator says it waits for
  record Pending(long pushedTo, long silentMillis, List<TxnRef> waitsFor) implements Response {
    public Pending {
      waitsFor = List.copyOf(waitsFor);
    }
  }

  /// No attempt of the request has committed so far.
  record NotDecided() implements Response {}

  record Done() implements Response {}

  /// The request is older than what is remembered: it was not evaluated, and whether it took effect
  /// before cannot be told any more.
  record TooOld() implements Response {}

  /// Keys are locked, but their rows are more than {@link Request.Lock#BYTES_MAX}: ask for fewer.
  record TooLarge() implements Response {}
}
