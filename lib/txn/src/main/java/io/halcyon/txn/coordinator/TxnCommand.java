package io.halcyon.txn.coordinator;

import io.halcyon.core.command.Command;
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

/// A command that a session sends to its transaction's coordinator, one at a time. Any command may
/// also return `MustRestart` or `Failed`.
public sealed interface TxnCommand {
  /// Whether the commit validates that the read is unchanged.
  enum Validation {
    BY_ISOLATION,
    ALWAYS,
    /// Never validated; the read also does not prevent the snapshot from advancing.
    NEVER
  }

  /// Reads keys. Result: `Rows`, or `Failed` with `INVALID` if the values exceed `bytesMax`; the
  /// transaction then stays open.
  ///
  /// @param join if the keys are index entries, makes shards return their rows too. A following
  ///   `Get` uses these rows without a request, and only then do they count as read
  record Get(List<Key> keys, long bytesMax, Validation validation, @Nullable IndexJoin join)
      implements TxnCommand {
    public Get {
      keys = List.copyOf(keys);
    }

    public Get(List<Key> keys, long bytesMax, Validation validation) {
      this(keys, bytesMax, validation, null);
    }

    public Get(List<Key> keys, long bytesMax) {
      this(keys, bytesMax, Validation.BY_ISOLATION);
    }

    /// Creates a read without a byte limit.
    public Get(List<Key> keys) {
      this(keys, Long.MAX_VALUE);
    }
  }

  /// Reads a range in key order. Result: `Rows`. There are fewer than `limit` rows if `bytesMax` is
  /// reached, but at least one.
  ///
  /// @param validated whether the commit validates the range regardless of the isolation level
  /// @param whole whether the whole range counts as read, because the session reads the rest by
  ///   other means at the same snapshot; all its shards have recorded the read. Each shard is asked
  ///   only once, so the result may lack rows
  /// @param join as in `Get`
  /// @param run how many rows one shard may have beyond its share, because consecutive keys have
  ///   one token; it changes no result
  record Scan(
      Span span,
      int limit,
      boolean reverse,
      long bytesMax,
      boolean validated,
      boolean whole,
      @Nullable IndexJoin join,
      int run)
      implements TxnCommand {
    public Scan(
        Span span,
        int limit,
        boolean reverse,
        long bytesMax,
        boolean validated,
        boolean whole,
        @Nullable IndexJoin join) {
      this(span, limit, reverse, bytesMax, validated, whole, join, 0);
    }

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

    /// Creates a scan without a byte limit.
    public Scan(Span span, int limit, boolean reverse) {
      this(span, limit, reverse, Long.MAX_VALUE);
    }
  }

  /// Reads several ranges with one round of requests. Result: `Rows`, range by range, with the
  /// unread remainders. At least one row of the first range is returned, unless that range is
  /// empty.
  ///
  /// @param spans disjoint spans, in the order in which they are read
  /// @param limit the approximate number of rows to return now
  /// @param limitEach the maximum number of rows of each range; further rows are not needed. The
  ///   count restarts for the remainder of a range
  /// @param validated as in `Scan`
  /// @param join as in `Get`
  record Ranges(
      List<Span> spans,
      int limit,
      int limitEach,
      boolean reverse,
      boolean validated,
      @Nullable IndexJoin join)
      implements TxnCommand {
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

  /// Locks and reads keys. Result: `Locked` or `Refused`.
  ///
  /// `KEY_SHARED` also returns the newest versions, but does not count as a read and does not
  /// advance the snapshot.
  ///
  /// Under `SNAPSHOT`, a lock for an insert that finds a duplicate returns the newest versions
  /// instead of failing the attempt. The snapshot stays, and writes of these keys are validated
  /// from it.
  ///
  /// @param findsReinserted whether to report {@link TxnResult.Locked#reinserted}
  record Lock(
      List<Key> keys, LockMode mode, WaitPolicy policy, Purpose purpose, boolean findsReinserted)
      implements TxnCommand {
    /// Why keys are locked.
    public enum Purpose {
      /// Locks keys whether or not they exist.
      KEYS,
      /// Locks existing keys; absent keys are only read.
      ROWS,
      /// As `ROWS`, for rows that are about to be deleted.
      REMOVAL,
      /// Locks keys that are about to be inserted, whether or not they exist.
      INSERT,
      /// Locks absent keys that are about to be inserted; existing keys are only read.
      INSERT_IF_ABSENT;

      public boolean inserts() {
        return this == INSERT || this == INSERT_IF_ABSENT;
      }
    }

    public Lock {
      keys = List.copyOf(keys);
    }

    public Lock(List<Key> keys, LockMode mode, WaitPolicy policy, Purpose purpose) {
      this(keys, mode, policy, purpose, false);
    }

    /// Creates a command that also locks absent keys.
    public Lock(List<Key> keys, LockMode mode, WaitPolicy policy) {
      this(keys, mode, policy, Purpose.KEYS);
    }

    /// @param existingOnly whether absent keys are only read and not left locked
    public Lock(List<Key> keys, LockMode mode, WaitPolicy policy, boolean existingOnly) {
      this(keys, mode, policy, existingOnly ? Purpose.ROWS : Purpose.KEYS);
    }
  }

  /// Under `READ_COMMITTED`, begins the snapshot by locking a row that the session is about to
  /// read, and to lock if it exists. The shard is then asked for neither
  /// (docs/internals/two-phase-commit.md#lock-first). It never waits for a lock, and does nothing
  /// if the snapshot has begun or another transaction holds the row. Result: `Done`.
  ///
  /// @param mode not `KEY_SHARED`, which does not keep the row unchanged
  /// @param removes whether the row is about to be deleted
  record LockFirst(Key key, LockMode mode, boolean removes) implements TxnCommand {
    public LockFirst {
      if (mode == LockMode.KEY_SHARED) {
        throw new IllegalArgumentException("a key-share lock is no read");
      }
    }
  }

  /// Fetches in one round trip the keys that the next commands will read and lock. It does not
  /// change their results and never waits for a lock. Result: `Done`.
  record Prefetch(List<Key> reads, Map<Key, LockMode> locks) implements TxnCommand {
    public Prefetch {
      reads = List.copyOf(reads);
      locks = Collections.unmodifiableMap(new LinkedHashMap<>(locks));
    }
  }

  /// Releases the prefetched locks that no command has claimed. Result: `Done`.
  record EndPrefetch() implements TxnCommand {}

  /// Locks keys that a transaction with locks has deleted, so that inserters of them wait for its
  /// outcome (docs/internals/two-phase-commit.md#locks-of-inserts). It does not wait for the
  /// shards, skips keys that others hold, and the commit verifies none of these locks. Result:
  /// `Done`.
  record LockRemoved(List<Key> keys) implements TxnCommand {
    public LockRemoved {
      keys = List.copyOf(keys);
    }
  }

  /// Buffers a write; a null `value` deletes the key. Result: `Done`.
  ///
  /// @param derived whether the write follows from another write, whose conflict check covers both.
  ///   Under `READ_COMMITTED` it then does not conflict with writes since the statement's snapshot
  /// @param keepsKey as in {@link io.halcyon.txn.record.Write}
  record Put(Key key, @Nullable Value value, boolean derived, boolean keepsKey, Command command)
      implements TxnCommand {
    public Put(Key key, @Nullable Value value, boolean derived, boolean keepsKey) {
      this(key, value, derived, keepsKey, Command.NONE);
    }

    public Put(Key key, @Nullable Value value, boolean derived) {
      this(key, value, derived, false);
    }

    public Put(Key key, @Nullable Value value) {
      this(key, value, false);
    }
  }

  /// Assumes that keys are absent without reading them. A commit that writes one of them fails if
  /// the key exists (docs/internals/two-phase-commit.md#blind-writes). The assumption holds for the
  /// whole attempt, regardless of savepoints. The shards must support {@link
  /// io.halcyon.txn.record.Write.Kind}. Result: `Done`.
  record AssumeAbsent(List<Key> keys) implements TxnCommand {
    public AssumeAbsent {
      keys = List.copyOf(keys);
    }
  }

  /// Buffers a patch of a value that the transaction has not written, without reading it. The
  /// commit fails if the key is absent. Only a commit or rollback may follow, because the
  /// coordinator does not know the resulting value. The shards must support it, as for
  /// `AssumeAbsent`. Result: `Done`.
  ///
  /// @param patch the input for the shard's {@link io.halcyon.txn.participant.Patcher}, which
  ///   preserves the row's key columns; null deletes the key
  record Patch(Key key, @Nullable Value patch) implements TxnCommand {}

  /// Under `READ_COMMITTED`, starts a new snapshot that all reads share until the next such
  /// command. If the session never sends one, each read has its own snapshot. Result: `Done`.
  record NewSnapshot() implements TxnCommand {}

  /// Like {@link NewSnapshot}, for a statement nested in another. Result: empty `Rows` with the
  /// previous snapshot, which is 0 if nothing was read at it.
  ///
  /// @param to a snapshot that an earlier swap returned, to restore it; 0 for a new snapshot
  record SwapSnapshot(long to) implements TxnCommand {}

  /// Advances the snapshot to a timestamp at which a shard has read. The attempt fails if a
  /// validated read has changed. Under `SNAPSHOT` the snapshot is fixed after the first read; under
  /// `READ_COMMITTED` a new snapshot starts. Result: `Done`.
  record Advance(long to) implements TxnCommand {}

  /// Under `SNAPSHOT`, declares that the session needs its snapshot no longer, so that a lock or an
  /// `Advance` may move it until the next read. The writes so far are still validated from the old
  /// snapshot, and later ones from the snapshot at which they are made. Result: `Done`.
  record EndSnapshot() implements TxnCommand {}

  /// Changes nothing, but like every command keeps the transaction from timing out as idle. Result:
  /// `Done`.
  record KeepAlive() implements TxnCommand {}

  /// Under `SERIALIZABLE`, validates all reads and locked rows up to the snapshot, or up to a later
  /// timestamp. The session does so before it reports an error, which no commit will validate. It
  /// may follow a conflict. Result: `Done`.
  ///
  /// @param upTo the timestamp of what the error rests on; 0 for the snapshot, which does not move
  record CheckReads(long upTo) implements TxnCommand {}

  /// Asks the shards whether the locks are still held, which {@link Coordinator#hasLostLocks} then
  /// tells. It may follow a conflict. Result: `Done`.
  record VerifyLocks() implements TxnCommand {}

  /// Creates a savepoint. Result: `Done`.
  record Savepoint(String name) implements TxnCommand {}

  /// Undoes the writes since the savepoint, which remains valid. Result: `Done`.
  ///
  /// @param unlocks whether the locks are rolled back too
  record RollbackTo(String name, boolean unlocks) implements TxnCommand {
    /// Creates a rollback that keeps the locks.
    public RollbackTo(String name) {
      this(name, false);
    }
  }

  /// Releases the savepoint and all later ones, and keeps the writes. Result: `Done`.
  record ReleaseSavepoint(String name) implements TxnCommand {}

  /// Commits the transaction. Result: `Committed`, `MustRestart`, `Failed` or `Ambiguous`.
  ///
  /// @param answer the response to store with the commit, for retries of the request
  /// @param remember whether the outcome must be stored even without writes; true if the request
  ///   may be retried and its response could then differ (T3)
  /// @param notBefore a timestamp that some node's clock has reached. Writes commit at or above it,
  ///   even if the snapshot is older
  /// @param notAfter the greatest allowed commit timestamp; exceeding it returns `MustRestart`
  /// @param assumptions assumptions: spans that were not read but are known to be unchanged up to
  ///   `from`. They are validated if the commit timestamp is later
  record Commit(
      Value answer, boolean remember, long notBefore, long notAfter, List<Check> assumptions)
      implements TxnCommand {
    public Commit {
      assumptions = List.copyOf(assumptions);
    }

    /// Creates a commit that may happen at the snapshot.
    public Commit(Value answer, boolean remember, long notAfter, List<Check> assumptions) {
      this(answer, remember, 0, notAfter, assumptions);
    }

    /// Creates a commit without a timestamp limit.
    public Commit(Value answer, boolean remember) {
      this(answer, remember, Long.MAX_VALUE, List.of());
    }
  }

  /// Rolls the transaction back. It may also be sent while a command is in progress, unless that
  /// command is a commit that may already have succeeded. Result: `RolledBack`.
  record Rollback() implements TxnCommand {}

  /// Starts a new attempt with the same age and the previous attempt's locks. Result: `Done`.
  ///
  /// @param replay false if the client runs the transaction again; its reads of the keys that the
  ///   previous attempt wrote then take locks. True if the client does not learn of the restart,
  ///   and so still relies on its locks: the commit verifies them, unless a failed commit has done
  ///   so.
  record Restart(boolean replay) implements TxnCommand {
    public Restart() {
      this(false);
    }
  }
}
