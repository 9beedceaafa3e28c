package io.halcyon.txn.coordinator;

import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a session says to its transaction, one at a time. Any of them may be answered with
/// `MustRestart` or `Failed`, too.
public sealed interface Statement {
  /// Whether the commit checks that what was read is unchanged.
  enum Validation {
    BY_ISOLATION,
    ALWAYS,
    /// The read does not keep the snapshot from moving either.
    NEVER
  }

  /// Reads keys. Answer: `Rows`; `Failed` with `INVALID` if their values are larger than
  /// `bytesMax`, and the transaction goes on.
  ///
  /// @param join if the keys are index entries, has shards send their rows along. A `Get` that
  ///   follows takes these without a request, and only then do they count as read
  record Get(List<Key> keys, long bytesMax, Validation validation, @Nullable IndexJoin join)
      implements Statement {
    public Get {
      keys = List.copyOf(keys);
    }

    public Get(List<Key> keys, long bytesMax, Validation validation) {
      this(keys, bytesMax, validation, null);
    }

    public Get(List<Key> keys, long bytesMax) {
      this(keys, bytesMax, Validation.BY_ISOLATION);
    }

    /// Without a bound.
    public Get(List<Key> keys) {
      this(keys, Long.MAX_VALUE);
    }
  }

  /// Reads a range in key order. Answer: `Rows`; fewer than `limit` if those read so far have
  /// reached `bytesMax`, but at least one.
  ///
  /// @param validated whether the commit is to check that it is unchanged, whatever the isolation
  /// @param whole whether all of the range counts as read, because the session reads the rest by
  ///   other means at the same snapshot: all its shards have taken note of it
  /// @param join as in `Get`
  record Scan(
      Span span,
      int limit,
      boolean reverse,
      long bytesMax,
      boolean validated,
      boolean whole,
      @Nullable IndexJoin join)
      implements Statement {
    public Scan(
        Span span, int limit, boolean reverse, long bytesMax, boolean validated, boolean whole) {
      this(span, limit, reverse, bytesMax, validated, whole, null);
    }

    public Scan(Span span, int limit, boolean reverse, long bytesMax, boolean validated) {
      this(span, limit, reverse, bytesMax, validated, false);
    }

    public Scan(Span span, int limit, boolean reverse, long bytesMax) {
      this(span, limit, reverse, bytesMax, false);
    }

    /// Without a bound on bytes.
    public Scan(Span span, int limit, boolean reverse) {
      this(span, limit, reverse, Long.MAX_VALUE);
    }
  }

  /// Reads several ranges, asking each shard once. Answer: `Rows`, range after range, with what is
  /// left of them: of the first at least a row less, unless it has none.
  ///
  /// @param spans in the order in which they are read, no two of them with a key in common
  /// @param limit about how many rows are wanted now
  /// @param limitEach most rows of each range: the others are not wanted. What is left of a range
  ///   counts anew
  /// @param validated as in `Scan`
  /// @param join as in `Get`
  record Ranges(
      List<Span> spans,
      int limit,
      int limitEach,
      boolean reverse,
      boolean validated,
      @Nullable IndexJoin join)
      implements Statement {
    public Ranges(List<Span> spans, int limit, int limitEach, boolean reverse, boolean validated) {
      this(spans, limit, limitEach, reverse, validated, null);
    }

    public Ranges {
      spans = List.copyOf(spans);
      if (limit < 1 || limitEach < 1) {
        throw new IllegalArgumentException("limits must be positive");
      }
    }
  }

  /// Locks keys and reads them. Answer: `Locked`, `Refused`.
  ///
  /// `KEY_SHARED` shows the newest versions, too; but that is no read, and moves no snapshot.
  ///
  /// @param existingOnly whether keys that turn out to be absent are only read
  record Lock(List<Key> keys, LockMode mode, WaitPolicy policy, boolean existingOnly)
      implements Statement {
    public Lock {
      keys = List.copyOf(keys);
    }

    /// Of absent keys, too.
    public Lock(List<Key> keys, LockMode mode, WaitPolicy policy) {
      this(keys, mode, policy, false);
    }
  }

  /// Fetches in one round trip what the next statements will read and lock. It changes none of
  /// their results, and never waits for a lock. Answer: `Done`.
  record Prefetch(List<Key> reads, Map<Key, LockMode> locks) implements Statement {
    public Prefetch {
      reads = List.copyOf(reads);
      locks = Collections.unmodifiableMap(new LinkedHashMap<>(locks));
    }
  }

  /// Releases the prefetched locks that no statement has asked for. Answer: `Done`.
  record EndPrefetch() implements Statement {}

  /// Buffers a write; `value` null deletes. Answer: `Done`.
  ///
  /// @param derived whether it follows from another write, whose check stands for both:
  ///   `READ_COMMITTED` then goes on from whoever has written it since the statement's snapshot
  /// @param keepsKey as in {@link io.halcyon.txn.record.Write}
  record Put(Key key, @Nullable Value value, boolean derived, boolean keepsKey)
      implements Statement {
    public Put(Key key, @Nullable Value value, boolean derived) {
      this(key, value, derived, false);
    }

    public Put(Key key, @Nullable Value value) {
      this(key, value, false);
    }
  }

  /// Takes keys for vacant without asking: a commit that writes one of them loses if it exists
  /// (docs/internals/two-phase-commit.md#blind-writes). Holds for the attempt, savepoints
  /// notwithstanding. Only for shards that know of {@link io.halcyon.txn.record.Write.Kind}.
  /// Answer: `Done`.
  record Presume(List<Key> keys) implements Statement {
    public Presume {
      keys = List.copyOf(keys);
    }
  }

  /// Buffers a change of a value that it has not written, without reading it: the commit loses if
  /// there is none. Nothing but the commit or a rollback may follow, since nobody here knows what
  /// comes of it. Only for shards as in `Presume`. Answer: `Done`.
  ///
  /// @param patch for the shards' {@link io.halcyon.txn.participant.Patcher}, which keeps the row's
  ///   keys; null deletes
  record Patch(Key key, @Nullable Value patch) implements Statement {}

  /// With `READ_COMMITTED`: all reads from here to the next of these have one snapshot, which is
  /// new; without any, each read has its own. Answer: `Done`.
  record NewSnapshot() implements Statement {}

  /// As {@link NewSnapshot}, for a statement that runs in the midst of another. Answer: `Rows`,
  /// none, at the snapshot that is left; 0 if nothing was read in it.
  ///
  /// @param to what such an answer has told, to go back there; 0 for a new one
  record SwapSnapshot(long to) implements Statement {}

  /// Moves the snapshot up to a timestamp that a shard has read at, and loses if what must be
  /// unchanged is not. That of `SNAPSHOT` stays once it has read; that of `READ_COMMITTED` is a new
  /// one. Answer: `Done`.
  record Advance(long to) implements Statement {}

  /// Answer: `Done`.
  record Savepoint(String name) implements Statement {}

  /// Undoes the writes since the savepoint, which stays. Answer: `Done`.
  ///
  /// @param unlocks whether the locks go back to what they were, too
  record RollbackTo(String name, boolean unlocks) implements Statement {
    /// Locks stay.
    public RollbackTo(String name) {
      this(name, false);
    }
  }

  /// Forgets the savepoint and those after it, keeps the writes. Answer: `Done`.
  record ReleaseSavepoint(String name) implements Statement {}

  /// Answer: `Committed`, `MustRestart`, `Failed` or `Ambiguous`.
  ///
  /// @param answer remembered with the commit for a repetition of the request
  /// @param remember whether the outcome must be remembered even if nothing was written: true for a
  ///   request that may be repeated and whose answer could then differ (T3)
  /// @param notAfter the greatest timestamp at which it may write; beyond it is `MustRestart`
  /// @param reliedOn what is known to be unchanged up to `from` without having been read, and is
  ///   checked if it commits later
  record Commit(Value answer, boolean remember, long notAfter, List<Check> reliedOn)
      implements Statement {
    public Commit {
      reliedOn = List.copyOf(reliedOn);
    }

    /// Without a bound on the timestamp.
    public Commit(Value answer, boolean remember) {
      this(answer, remember, Long.MAX_VALUE, List.of());
    }
  }

  /// May also be said while a statement is under way, unless that is a commit that has got so far
  /// that it may happen. Answer: `RolledBack`.
  record Rollback() implements Statement {}

  /// After `MustRestart`: a new attempt of the same age, with the locks of the last. Answer:
  /// `Done`.
  record Restart() implements Statement {}
}
