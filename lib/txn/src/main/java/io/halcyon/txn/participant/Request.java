package io.halcyon.txn.participant;

import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A request from a coordinator to a shard's leader. Any request may be lost, duplicated, delayed
/// or retried, so all are idempotent. The host checks ownership (R1) and the lease first.
public sealed interface Request {
  /// Returns whether a shard accepts the request only from a sender that knows its current
  /// ownership epoch.
  default boolean fencedByEpoch() {
    return this instanceof CommitOnePhase
        || this instanceof Commit
        || this instanceof Status
        || this instanceof Release
        || this instanceof ResolveAll;
  }

  /// Returns the greatest timestamp in the request; 0 if there is none. The leader's HLC must reach
  /// it before the evaluation.
  default long latest() {
    return switch (this) {
      case Read read -> read.readAt();
      case Lock lock -> lock.readAt();
      case Prepare prepare -> prepare.atLeast();
      case CommitOnePhase commit -> commit.atLeast();
      case Refresh refresh -> refresh.upTo();
      case Push push -> push.above();
      case Commit commit -> commit.at();
      case Apply _,
          NextValues _,
          Abort _,
          Heartbeat _,
          Resolve _,
          ResolveAll _,
          Forget _,
          Release _,
          Unlock _,
          Touch _,
          Status _ ->
          0;
    };
  }

  /// Reads spans and points at `readAt`; 0 lets this leader assign the timestamp.
  ///
  /// Responses: `Rows`, `Blocked`.
  ///
  /// @param reader null for a non-transactional read
  /// @param limit the maximum number of rows over all ranges. Points do not count, but those that
  ///   do not fit in the response are also left for another request
  /// @param known the coordinator's push results
  /// @param limitEach the maximum number of rows of each range; 0 for all. A leader of an earlier
  ///   release ignores it and returns more
  /// @param provisional whether other shards choose timestamps concurrently, so that the response
  ///   must report the timestamp from which it is valid
  /// @param join null unless the spans hold index entries whose rows are needed too
  record Read(
      @Nullable TxnId reader,
      long readAt,
      List<Span> spans,
      int limit,
      boolean reverse,
      List<PushResult> known,
      int limitEach,
      boolean provisional,
      @Nullable IndexJoin join)
      implements Request {
    public Read {
      spans = List.copyOf(spans);
      known = List.copyOf(known);
    }

    /// Creates a read without an index join, at a final timestamp.
    public Read(
        @Nullable TxnId reader,
        long readAt,
        List<Span> spans,
        int limit,
        boolean reverse,
        List<PushResult> known,
        int limitEach) {
      this(reader, readAt, spans, limit, reverse, known, limitEach, false, null);
    }

    /// Creates a read without a per-range limit.
    public Read(
        @Nullable TxnId reader,
        long readAt,
        List<Span> spans,
        int limit,
        boolean reverse,
        List<PushResult> known) {
      this(reader, readAt, spans, limit, reverse, known, 0);
    }
  }

  /// Locks keys of this shard and reads their newest versions, at `max(readAt, newest)`.
  ///
  /// Responses: `Locked`, `Waiting`, `LockRefused`, `TooLarge`; never `Blocked`.
  ///
  /// @param readAt 0 lets this leader assign the timestamp
  /// @param sequence numbers the owner's lock and unlock commands from 1; with 0 the response has
  ///   no grant number
  /// @param readsIfLocked the keys to read without a lock if another transaction holds it
  /// @param removes whether the owner deletes the keys. `FOR UPDATE` takes the same mode
  /// @param reinsertedAfter see {@link Response.Locked#reinserted}; 0 to ask for none
  record Lock(
      TxnRef txn,
      List<Key> keys,
      LockMode mode,
      WaitPolicy policy,
      long readAt,
      long sequence,
      ReadsIfLocked readsIfLocked,
      boolean removes,
      long reinsertedAfter)
      implements Request {
    /// The keys whose locks the coordinator would release at once, and so need not wait for.
    public enum ReadsIfLocked {
      NONE,
      ABSENT,
      EXISTING
    }

    /// The maximum total size of a response's rows, which must fit in a message of 4 MiB.
    public static final int BYTES_MAX = 2 << 20;

    public Lock {
      keys = List.copyOf(keys);
    }

    /// Creates a request that locks all keys. An exclusive one counts as their removal.
    public Lock(
        TxnRef txn, List<Key> keys, LockMode mode, WaitPolicy policy, long readAt, long sequence) {
      this(
          txn,
          keys,
          mode,
          policy,
          readAt,
          sequence,
          ReadsIfLocked.NONE,
          mode == LockMode.EXCLUSIVE,
          0);
    }

    /// Creates a request for locks that are neither verified nor released early.
    public Lock(TxnRef txn, List<Key> keys, LockMode mode, WaitPolicy policy, long readAt) {
      this(txn, keys, mode, policy, readAt, 0);
    }
  }

  /// Releases or downgrades locks before the transaction ends. Response: `Done`.
  ///
  /// @param keep the mode to keep; null for none
  /// @param sequence as in `Lock`; locks that a later command has requested are kept
  record Unlock(TxnRef txn, List<Key> keys, @Nullable LockMode keep, long sequence)
      implements Request {
    public Unlock {
      keys = List.copyOf(keys);
    }
  }

  /// The first phase of a commit: acquires the necessary locks and writes intents.
  ///
  /// Responses: `Prepared`, `Waiting`, `WriteConflict`, `Ended` if the attempt is known to have
  /// ended, `TooOld`, `LockLost`.
  ///
  /// @param atLeast the minimum timestamp; 0 lets this leader use its clock
  /// @param batched whether the leader may store the intents as one record. The keys must ascend.
  ///   An attempt sets it on all of its prepares or on none, and then resolves its intents with
  ///   {@link ResolveAll}
  record Prepare(TxnRef txn, List<Write> writes, long atLeast, boolean batched) implements Request {
    public Prepare {
      writes = List.copyOf(writes);
    }

    /// Creates a prepare whose intents are separate records.
    public Prepare(TxnRef txn, List<Write> writes, long atLeast) {
      this(txn, writes, atLeast, false);
    }
  }

  /// Commits in one phase a transaction that writes only on the anchor's shard.
  ///
  /// Responses: `Ended` with the request's outcome, `MustMove`, `Changed`, `WriteConflict`,
  /// `Waiting`, `Blocked`, `TooOld`, `LockLost`.
  ///
  /// @param checks the spans that the transaction has read or locked in this shard
  /// @param atLeast as in `Prepare`
  /// @param mayMove whether the commit timestamp may be later than `atLeast`; false if the
  ///   transaction has read on other shards
  /// @param answer the response to store for retries of the request
  /// @param known the coordinator's push results, for the checks
  /// @param notAfter the greatest allowed commit timestamp; exceeding it returns `MustMove`
  record CommitOnePhase(
      TxnRef txn,
      List<Write> writes,
      List<Check> checks,
      long atLeast,
      boolean mayMove,
      Value answer,
      List<PushResult> known,
      long notAfter)
      implements Request {
    public CommitOnePhase {
      writes = List.copyOf(writes);
      checks = List.copyOf(checks);
      known = List.copyOf(known);
    }

    /// Creates a commit without a timestamp limit.
    public CommitOnePhase(
        TxnRef txn,
        List<Write> writes,
        List<Check> checks,
        long atLeast,
        boolean mayMove,
        Value answer,
        List<PushResult> known) {
      this(txn, writes, checks, atLeast, mayMove, answer, known, Long.MAX_VALUE);
    }
  }

  /// Evaluates and commits a single operation, such as a put, a compare-and-set or a conditional
  /// batch, on the newest versions of keys of this shard. Like a transaction, it waits for locks
  /// and intents and commits above other transactions' reads. It needs no coordinator.
  ///
  /// Responses: `Ended` with the request's outcome, `Waiting`, `TooOld`.
  ///
  /// @param txn the request; its anchor is one of the keys, or another key of the same shard
  /// @param keys all keys that the operation reads or writes
  record Apply(TxnRef txn, List<Key> keys, Operation operation) implements Request {
    public Apply {
      keys = List.copyOf(keys);
    }
  }

  /// Advances the sequence that is stored at the anchor of `txn`. It needs no coordinator.
  ///
  /// Responses: `Rows` with the state before the call, `Waiting`; `Ended` or `TooOld` if the caller
  /// must retry with a new request id.
  ///
  /// @param count the number of values; 0 only reads the state
  record NextValues(TxnRef txn, SequenceSpec spec, long count) implements Request {}

  /// The logic of an `Apply`. The host creates it, and the leader evaluates it (S2).
  interface Operation {
    /// Evaluates the operation at `at`, which is above every version of the keys. It must have no
    /// side effects, because it may be called again.
    ///
    /// @param newest returns the newest version of one of the keys, even if it has expired
    Evaluated evaluate(Function<Key, Version> newest, long at);

    /// Returns whether the evaluation may read the keys' values. They are then prefetched, and
    /// recorded as read.
    default boolean readsValues() {
      return true;
    }

    /// Returns whether no other operation may share its proposal, as for a bulk load.
    default boolean needsOwnProposal() {
      return false;
    }
  }

  /// The result of evaluating an operation.
  ///
  /// @param writes writes to the operation's keys; empty if a condition failed, which is stored
  ///   like a success
  /// @param load keys and values to bulk-load as well, see {@link
  ///   io.halcyon.txn.record.Change.Load}; null for none
  record Evaluated(List<Write> writes, Value answer, @Nullable Value load) {
    public Evaluated {
      writes = List.copyOf(writes);
    }

    public Evaluated(List<Write> writes, Value answer) {
      this(writes, answer, null);
    }
  }

  /// Validates that reads are unchanged up to `upTo`, and forces later writes above that timestamp.
  ///
  /// Responses: `Done`, `Changed`, `Blocked`, `LockLost`.
  record Refresh(TxnId txn, List<Check> checks, long upTo, List<PushResult> known)
      implements Request {
    public Refresh {
      checks = List.copyOf(checks);
      known = List.copyOf(known);
    }
  }

  /// Pushes `target` at its anchor, by reading its transaction record at `above`.
  ///
  /// Responses: `Ended`, or `Pending` after `patienceMillis` and after the target's reservation of
  /// a lower timestamp. Aborts the target if its coordinator's heartbeats have timed out.
  ///
  /// @param above a pending target will commit above this timestamp; 0 queries without pushing
  /// @param patienceMillis how long to wait for a decision before pushing
  record Push(TxnRef target, long above, long patienceMillis) implements Request {}

  /// The second phase of a commit: writes the transaction record on the anchor's shard. The first
  /// decision is final.
  ///
  /// Responses: `Ended`, `MustMove`, `TooOld`; with writes also `Waiting`, `WriteConflict`,
  /// `LockLost`.
  ///
  /// @param at a timestamp at or above every timestamp at which the participants prepared or
  ///   refreshed
  /// @param notAfter the greatest timestamp that the anchor may choose instead; equal to `at` if a
  ///   read is validated only up to there
  /// @param writes the unprepared writes on the anchor's shard. They become versions in the commit
  ///   entry, so that shard needs one entry instead of three (the last agent optimization: Gray,
  ///   Notes on Data Base Operating Systems, 1978, section 5.8.3.3)
  record Commit(TxnRef txn, long at, long notAfter, Value answer, List<Write> writes)
      implements Request {
    public Commit {
      writes = List.copyOf(writes);
    }

    /// Creates a commit at exactly this timestamp, for a transaction that has prepared all its
    /// writes.
    public Commit(TxnRef txn, long at, Value answer) {
      this(txn, at, at, answer, List.of());
    }
  }

  /// Records an abort on the anchor's shard, unless the attempt is already decided. Response:
  /// `Ended`.
  record Abort(TxnRef txn, TxnOutcome.Cause cause) implements Request {}

  /// Reports to the anchor that the coordinator is alive, and which transactions it waits for.
  ///
  /// Responses: `Done`, or `Ended` if another party has decided the attempt.
  record Heartbeat(TxnRef txn, List<TxnRef> waitsFor) implements Request {
    public Heartbeat {
      waitsFor = List.copyOf(waitsFor);
    }
  }

  /// Extends a transaction's locks on a shard, and passes those of its earlier attempts to this
  /// one, as a `Heartbeat` does at the anchor. It does not report the transaction's state, which
  /// only the anchor knows. Response: `Done`.
  record Touch(TxnRef txn) implements Request {}

  /// Resolves an attempt's intents on some keys: they become versions or are removed. Response:
  /// `Done`.
  ///
  /// @param keys deduplicated, because an entry must not write a key twice
  /// @param over whether the transaction has ended, so that its locks in this shard are released
  record Resolve(TxnRef txn, List<Key> keys, TxnOutcome outcome, boolean over) implements Request {
    public Resolve {
      keys = keys.stream().distinct().toList();
    }
  }

  /// Resolves all intents that an attempt with batched prepares has in this shard, stops its late
  /// prepares, and releases its locks.
  ///
  /// Responses: `Done` once nothing of the attempt is left in this ownership epoch; `Resolving`.
  record ResolveAll(TxnRef txn, TxnOutcome outcome) implements Request {}

  /// Removes the record of a committed attempt whose intents are all resolved. Response: `Done`.
  record Forget(TxnRef txn) implements Request {}

  /// Releases a transaction's locks and queue positions in this shard. Response: `Done`.
  record Release(TxnRef txn) implements Request {}

  /// Queries the outcome of a request, across all its attempts. Responses: `Ended`, `NotDecided`,
  /// `TooOld`.
  record Status(TxnRef txn) implements Request {}

  /// A span that was read or locked, and that must be unchanged since `from`.
  ///
  /// @param from {@link #KEY_ONLY} if the value may have changed
  /// @param grant the key must have been locked without interruption since this grant number; 0 if
  ///   that is not verified
  record Check(Span span, long from, long grant) {
    /// For a `KEY_SHARED` lock: only writes that change the row's key columns or delete it must
    /// commit later.
    public static final long KEY_ONLY = Long.MAX_VALUE;

    /// Creates a check of a span that was read without a lock.
    public Check(Span span, long from) {
      this(span, from, 0);
    }

    public boolean keyOnly() {
      return grant != 0 && from == KEY_ONLY;
    }
  }

  /// The behaviour of a lock request when another transaction holds the lock.
  enum WaitPolicy {
    WAIT,
    NOWAIT,
    SKIP_LOCKED
  }
}
