package io.halcyon.txn.participant;

import io.halcyon.core.sequence.Progression;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a coordinator asks of a shard's leader. Each may be lost, doubled, late and repeated: all
/// are idempotent. Ownership (R1) and the lease are the shell's to check before.
public sealed interface Request {
  /// Returns whether a shard takes it only from a sender that knows its current ownership; see
  /// `Routing.fencesByEpoch`.
  default boolean fencedByEpoch() {
    return this instanceof CommitOnePhase
        || this instanceof Commit
        || this instanceof Status
        || this instanceof Release;
  }

  /// Returns the greatest timestamp that it brings along, 0 if none: the clock of whoever evaluates
  /// it must have reached that.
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
          Forget _,
          Release _,
          Unlock _,
          Touch _,
          Status _ ->
          0;
    };
  }

  /// Reads spans (points among them) at `readAt`; 0 lets this leader assign the timestamp.
  ///
  /// Answers: `Rows`, `Blocked`.
  ///
  /// @param reader null for a read outside of transactions
  /// @param limit most rows over all ranges; points do not count, but what does not fit into an
  ///   answer is left for another request, too
  /// @param known what the coordinator has learned by pushing
  /// @param limitEach most rows of each range: the others are not wanted; 0 for all. A leader of an
  ///   earlier release does not know it and returns more
  /// @param provisional whether other shards choose timestamps at the same time, so that the answer
  ///   must say from when on it holds
  /// @param join null unless the spans hold index entries whose rows are wanted, too
  record Read(
      @Nullable TxnId reader,
      long readAt,
      List<Span> spans,
      int limit,
      boolean reverse,
      List<Verdict> known,
      int limitEach,
      boolean provisional,
      @Nullable IndexJoin join)
      implements Request {
    public Read {
      spans = List.copyOf(spans);
      known = List.copyOf(known);
    }

    /// Of the spans alone, at a timestamp that is final.
    public Read(
        @Nullable TxnId reader,
        long readAt,
        List<Span> spans,
        int limit,
        boolean reverse,
        List<Verdict> known,
        int limitEach) {
      this(reader, readAt, spans, limit, reverse, known, limitEach, false, null);
    }

    /// Of all rows of each range.
    public Read(
        @Nullable TxnId reader,
        long readAt,
        List<Span> spans,
        int limit,
        boolean reverse,
        List<Verdict> known) {
      this(reader, readAt, spans, limit, reverse, known, 0);
    }
  }

  /// Locks keys of this shard and reads their newest versions, at `max(readAt, newest)`.
  ///
  /// Answers: `Locked`, `Waiting`, `LockRefused`, `Blocked` never.
  ///
  /// @param readAt 0 lets this leader assign the timestamp
  /// @param sequence counts the owner's statements that lock or unlock, from 1; with 0 the answer
  ///   has no grant number
  record Lock(
      TxnRef txn, List<Key> keys, LockMode mode, WaitPolicy policy, long readAt, long sequence)
      implements Request {
    /// Of the rows of an answer together, which has to fit into a message of 4 MiB.
    public static final int BYTES_MAX = 2 << 20;

    public Lock {
      keys = List.copyOf(keys);
    }

    /// Of locks that are neither verified nor released early.
    public Lock(TxnRef txn, List<Key> keys, LockMode mode, WaitPolicy policy, long readAt) {
      this(txn, keys, mode, policy, readAt, 0);
    }
  }

  /// Releases or downgrades locks before the transaction ends. Answers: `Done`.
  ///
  /// @param keep the mode that stays; null for none
  /// @param sequence as in `Lock`: locks that a later statement has asked for stay
  record Unlock(TxnRef txn, List<Key> keys, @Nullable LockMode keep, long sequence)
      implements Request {
    public Unlock {
      keys = List.copyOf(keys);
    }
  }

  /// First phase: lays intents. Takes the locks it needs.
  ///
  /// Answers: `Prepared`, `Waiting`, `WriteConflict`, `Ended` if the attempt is known to be over,
  /// `TooOld`, `LockLost`.
  ///
  /// @param atLeast the least timestamp wanted; 0 lets this leader choose from its clock
  record Prepare(TxnRef txn, List<Write> writes, long atLeast) implements Request {
    public Prepare {
      writes = List.copyOf(writes);
    }
  }

  /// Commits at once what concerns this shard only, which is the anchor's.
  ///
  /// Answers: `Ended` with what the request came to, `MustMove`, `Changed`, `WriteConflict`,
  /// `Waiting`, `Blocked`, `TooOld`, `LockLost`.
  ///
  /// @param checks what the transaction has read or locked in this shard
  /// @param atLeast as in `Prepare`
  /// @param mayMove whether the commit may take a later timestamp than `atLeast`: false if the
  ///   transaction has read elsewhere
  /// @param answer to remember for a repetition of the request
  /// @param known what the coordinator has learned by pushing, for the checks
  /// @param notAfter the greatest timestamp at which it may write; beyond it is `MustMove`
  record CommitOnePhase(
      TxnRef txn,
      List<Write> writes,
      List<Check> checks,
      long atLeast,
      boolean mayMove,
      Value answer,
      List<Verdict> known,
      long notAfter)
      implements Request {
    public CommitOnePhase {
      writes = List.copyOf(writes);
      checks = List.copyOf(checks);
      known = List.copyOf(known);
    }

    /// Without a bound on the timestamp.
    public CommitOnePhase(
        TxnRef txn,
        List<Write> writes,
        List<Check> checks,
        long atLeast,
        boolean mayMove,
        Value answer,
        List<Verdict> known) {
      this(txn, writes, checks, atLeast, mayMove, answer, known, Long.MAX_VALUE);
    }
  }

  /// Evaluates and commits a single operation on keys of this shard, at their newest versions: a
  /// put, a compare-and-set, a conditional batch. It waits for locks and intents like a transaction
  /// and comes above what others have read, but needs no coordinator.
  ///
  /// Answers: `Ended` with what the request came to, `Waiting`, `TooOld`.
  ///
  /// @param txn the request; its anchor is one of the keys, or of the same shard
  /// @param keys all that the operation reads or writes
  record Apply(TxnRef txn, List<Key> keys, Operation operation) implements Request {
    public Apply {
      keys = List.copyOf(keys);
    }
  }

  /// Advances the sequence that is stored at the anchor of `txn`; needs no coordinator.
  ///
  /// Answers: `Rows` with the state before the call, `Waiting`; `Ended` or `TooOld` if it has to be
  /// asked again as a new request.
  ///
  /// @param count 0 only reads the state
  record NextValues(TxnRef txn, Progression progression, long count) implements Request {}

  /// What an `Apply` does; made by the shell, evaluated at the leader (S2).
  interface Operation {
    /// Returns what comes of it at `at`, which is above every version of the keys; must not change
    /// anything, since it may be asked again.
    Evaluated evaluate(ShardState state, long at);
  }

  /// What an operation comes to.
  ///
  /// @param writes of keys among those of the operation; none if a condition failed, which is
  ///   remembered like a success
  /// @param load keys and values that are loaded beside, see {@link
  ///   io.halcyon.txn.record.Change.Load}; null for none
  record Evaluated(List<Write> writes, Value answer, @Nullable Value load) {
    public Evaluated {
      writes = List.copyOf(writes);
    }

    public Evaluated(List<Write> writes, Value answer) {
      this(writes, answer, null);
    }
  }

  /// Asks whether what was read is unchanged up to `upTo`, and keeps it so.
  ///
  /// Answers: `Done`, `Changed`, `Blocked`, `LockLost`.
  record Refresh(TxnId txn, List<Check> checks, long upTo, List<Verdict> known) implements Request {
    public Refresh {
      checks = List.copyOf(checks);
      known = List.copyOf(known);
    }
  }

  /// Asks the anchor about `target`: a read of its decision record at `above`.
  ///
  /// Answers: `Ended`, or `Pending` after `patienceMillis`. Aborts the target if its coordinator
  /// has been silent for too long.
  ///
  /// @param above if pending, the target will commit above this; 0 asks without pushing
  /// @param patienceMillis how long to wait for a decision before pushing
  record Push(TxnRef target, long above, long patienceMillis) implements Request {}

  /// Second phase: decides on the anchor's shard. The first decision stands.
  ///
  /// Answers: `Ended`, `MustMove`, `TooOld`; with writes also `Waiting`, `WriteConflict`,
  /// `LockLost`.
  ///
  /// @param at at or above every timestamp at which its participants prepared or refreshed
  /// @param notAfter the greatest timestamp that the anchor may choose instead: `at` if something
  ///   that was read is only known to be unchanged up to there
  /// @param writes what it writes on the anchor's own shard, unless that was prepared: they become
  ///   versions in the entry that decides, so that shard takes one entry instead of three (the last
  ///   agent of Gray, Notes on Data Base Operating Systems, 1978, section 5.8.3.3)
  record Commit(TxnRef txn, long at, long notAfter, Value answer, List<Write> writes)
      implements Request {
    public Commit {
      writes = List.copyOf(writes);
    }

    /// Of a transaction that has prepared all that it writes, at this timestamp or never.
    public Commit(TxnRef txn, long at, Value answer) {
      this(txn, at, at, answer, List.of());
    }
  }

  /// Aborts on the anchor's shard unless it is decided. Answers: `Ended`.
  record Abort(TxnRef txn, TxnOutcome.Cause cause) implements Request {}

  /// Tells the anchor that the coordinator lives, and whom it waits for.
  ///
  /// Answers: `Done`, or `Ended` if the attempt was decided by others.
  record Heartbeat(TxnRef txn, List<TxnRef> waitsFor) implements Request {
    public Heartbeat {
      waitsFor = List.copyOf(waitsFor);
    }
  }

  /// Tells a shard that the owner of locks there lives. Not an answer about the transaction: only
  /// the anchor has that. Answers: `Done`.
  record Touch(TxnRef txn) implements Request {}

  /// Ends an attempt on some keys: intents become versions or vanish. Answers: `Done`.
  ///
  /// @param keys each once, also if it is named twice: an entry must not write it twice
  /// @param over whether the transaction is over, so that its locks in this shard are released
  record Resolve(TxnRef txn, List<Key> keys, TxnOutcome outcome, boolean over) implements Request {
    public Resolve {
      keys = keys.stream().distinct().toList();
    }
  }

  /// All intents are resolved: the record of a committed attempt may go. Answers: `Done`.
  record Forget(TxnRef txn) implements Request {}

  /// Releases the locks and places in queues of a transaction in this shard. Answers: `Done`.
  record Release(TxnRef txn) implements Request {}

  /// Asks what became of a request, any attempt. Answers: `Ended`, `NotDecided`, `TooOld`.
  record Status(TxnRef txn) implements Request {}

  /// Something that was read or locked: unchanged from `from` on.
  ///
  /// @param from {@link #KEY_ONLY} if the value may have changed
  /// @param grant the key must have been locked without interruption since this grant number; 0 if
  ///   that is not verified
  record Check(Span span, long from, long grant) {
    /// For a `KEY_SHARED` lock: only writes that do not keep the row's keys must come later.
    public static final long KEY_ONLY = Long.MAX_VALUE;

    /// Of something that was only read.
    public Check(Span span, long from) {
      this(span, from, 0);
    }

    public boolean keyOnly() {
      return grant != 0 && from == KEY_ONLY;
    }
  }

  /// What to do when a lock is held.
  enum WaitPolicy {
    WAIT,
    NOWAIT,
    SKIP_LOCKED
  }
}
