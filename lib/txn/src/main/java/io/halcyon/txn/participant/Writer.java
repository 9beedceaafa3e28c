package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates commits. {@link Preparer} and {@link SingleOperations} share its checks.
///
/// A write gets the lowest timestamp that is above the term's low-water mark (C1), the closed
/// timestamp, every other transaction's read of its keys (T1), and every version of its keys.
final class Writer {
  private final ParticipantContext context;
  private final TxnRecords txnRecords;
  private final Reader reader;
  private final Locker locker;
  private final Validator validator;
  private final UnlockListener unlockListener;
  private long closed;

  Writer(
      ParticipantContext context,
      TxnRecords txnRecords,
      Reader reader,
      Locker locker,
      Validator validator,
      UnlockListener unlockListener) {
    this.validator = validator;
    this.context = context;
    this.txnRecords = txnRecords;
    this.reader = reader;
    this.locker = locker;
    this.unlockListener = unlockListener;
  }

  void closeTimestamp(long timestamp) {
    closed = Math.max(closed, timestamp);
  }

  /// Returns the lowest timestamp above which a call may look for writes, apart from its writes'
  /// bases.
  long lookbackTimestamp(ParticipantStep step, Call call) {
    if (call.request instanceof Request.Lock lock) {
      return Locker.leastReadTimestamp(step, call, lock);
    }
    long wanted = Math.max(call.request.latest(), call.readAt);
    long writtenAbove = Math.max(context.bound().lowWater(), closed);
    return Math.min(
        step.hlc() - 1, wanted == 0 ? Long.MAX_VALUE : Math.max(wanted - 1, writtenAbove));
  }

  /// Returns the response with which to reject writes before they wait for locks; null if they may
  /// wait.
  @Nullable Response earlyRejection(ParticipantStep step, TxnRef txn, List<Write> writes) {
    Response failed = failedPrecondition(step, txn, writes);
    return failed == null ? predictedConflict(step, txn, writes) : failed;
  }

  /// Returns the response for a lost lock, or for a patch that would wait for the lock of a row
  /// that does not exist; otherwise null.
  private @Nullable Response failedPrecondition(
      ParticipantStep step, TxnRef txn, List<Write> writes) {
    for (Write write : writes) {
      if (write.kind() == Write.Kind.PATCH && locker.wouldWaitForAbsentRow(step, txn, write)) {
        return new Response.WriteConflict(write.key(), 0, null, true);
      }
    }
    return lostLock(txn, writes);
  }

  /// Returns `LockLost` if the transaction has lost the lock of a written key.
  private @Nullable Response lostLock(TxnRef txn, List<Write> writes) {
    for (Write write : writes) {
      if (context.hasLostLock(txn.id(), write.key(), write.grant())) {
        return new Response.LockLost(write.key());
      }
    }
    return null;
  }

  /// First committer wins: returns a conflict if a key has a version above its write's basis.
  @Nullable Response conflict(List<Write> writes) {
    for (Write write : writes) {
      if (write.basis() != Write.BLIND) {
        long newer = context.state().lastWriteAfter(write.key(), write.basis());
        if (newer > 0) {
          return new Response.WriteConflict(
              write.key(), newer, context.writers().writer(write.key(), newer));
        }
      }
    }
    return null;
  }

  /// Returns a conflict with a transaction that is about to write above a write's basis. That is a
  /// transaction that has prepared or, if this is a first attempt, one that has restarted and
  /// locked the key. Waiting would be useless unless that transaction aborts: the waiter would fail
  /// anyway, block others meanwhile, and might deadlock. Later attempts do wait for locks, because
  /// two of them could reject each other forever.
  private @Nullable Response predictedConflict(
      ParticipantStep step, TxnRef txn, List<Write> writes) {
    for (Write write : writes) {
      if (write.basis() == Write.BLIND) {
        continue;
      }
      Key key = write.key();
      Intent intent = context.state().intent(key);
      if (intent != null
          && intent.preparedAt() > write.basis()
          && !intent.txn().id().owner().equals(txn.id().owner())) {
        return new Response.WriteConflict(key, intent.preparedAt(), intent.txn(), true);
      }
      if (txn.id().attempt() > 0) {
        continue;
      }
      for (Blocker other : context.locks().blockers(txn, key, LockMode.EXCLUSIVE, step.millis())) {
        boolean holds = !other.queued() && other.mode().isExclusive();
        // The owner of an older intent may be dead, and only a waiter finds that out.
        boolean prepared = intent != null && intent.txn().id().equals(other.txn().id());
        if (holds && !prepared && other.txn().id().attempt() > 0) {
          return new Response.WriteConflict(key, 0, other.txn(), true);
        }
      }
    }
    return null;
  }

  /// Returns the lowest valid timestamp for these writes; `Long.MAX_VALUE` if the term has ended.
  long timestamp(ParticipantStep step, Owner writer, List<Write> writes, long atLeast) {
    long at = leastTimestamp(atLeast == 0 ? step.hlc() : atLeast);
    if (at == Long.MAX_VALUE) {
      return at;
    }
    at = Math.max(at, context.reservations().closedFor(writer) + 1);
    for (Write write : writes) {
      at = context.cache().latest(write.key(), writer, at - 1) + 1;
      if (!write.keepsKey()) {
        at = reader.pinnedUpTo(write.key(), writer, at - 1) + 1;
      }
      long last = context.state().lastWriteAfter(write.key(), at - 1);
      at = Math.max(at, last + 1);
    }
    return at;
  }

  /// Returns the lowest valid timestamp for any write, ignoring its key's reads and versions.
  long leastTimestamp(long atLeast) {
    long lowWater = context.bound().lowWater();
    return lowWater == Long.MAX_VALUE
        ? lowWater
        : Math.max(atLeast, Math.max(lowWater, closed) + 1);
  }

  /// Responds to a call or makes it wait if its request is decided, being decided, or too old.
  /// Returns null if the call must still be evaluated.
  @Nullable WaitReason respondIfDecided(ParticipantStep step, Call call, TxnRef txn) {
    RequestId request = txn.id().request();
    Response decided = txnRecords.decided(txn);
    if (decided != null) {
      step.reply(call, decided, TxnRecords.exposedTimestamp(decided));
      if (decided instanceof Response.Ended(TxnRef winner, TxnOutcome.Committed _, _)
          && winner.id().equals(txn.id())) {
        // Its locks are still here if they were handed over while the commit was in flight.
        unlockListener.onUnlocked(step, context.locks().release(txn.id()));
      }
      return ParticipantStep.SETTLED;
    }
    if (context.inFlight().isDeciding(request)) {
      return new WaitReason.ForDecision(request);
    }
    if (context.isTooOld(txn)) {
      return step.reply(call, new Response.TooOld(), 0);
    }
    return null;
  }

  WaitReason commitOnePhase(ParticipantStep step, Call call, Request.CommitOnePhase commit) {
    TxnRef txn = commit.txn();
    WaitReason known = respondIfDecided(step, call, txn);
    if (known != null) {
      return known;
    }
    txnRecords.recordActivity(step, txn);
    Response failed = failedPrecondition(step, txn, commit.writes());
    if (failed != null) {
      return step.reply(call, failed, 0);
    }
    WaitReason wait = locker.lockAll(step, call, txn, commit.writes());
    if (!wait.isSettled()) {
      return wait;
    }
    if (Lists.any(commit.writes(), write -> context.state().intent(write.key()) != null)) {
      // The attempt has switched to two phases, so this request is a late duplicate.
      return step.drop(call);
    }
    Response conflict = conflict(commit.writes());
    if (conflict != null) {
      return step.reply(call, conflict, Reader.exposedTimestamp(conflict));
    }
    return commitAt(step, call, commit);
  }

  private WaitReason commitAt(ParticipantStep step, Call call, Request.CommitOnePhase commit) {
    TxnRef txn = commit.txn();
    Owner owner = txn.id().owner();
    long wanted = Math.max(commit.atLeast(), call.readAt);
    long at = txnRecords.minCommitTimestamp(txn, timestamp(step, owner, commit.writes(), wanted));
    if (at == Long.MAX_VALUE) {
      return step.drop(call);
    }
    MaterializedWrites materialized = MaterializedWrites.of(context, commit.writes(), at);
    if (materialized.conflict() != null) {
      return step.reply(call, materialized.conflict(), materialized.conflict().at());
    }
    if (commit.writes().isEmpty() && commit.atLeast() > 0) {
      // The transaction has read at its snapshot and writes nothing; only its response is stored.
      at = commit.atLeast();
    }
    boolean moves = at > commit.atLeast() && !commit.mayMove();
    boolean late = !commit.writes().isEmpty() && at > commit.notAfter();
    if (moves || late) {
      return step.reply(call, new Response.MustMove(reserve(step, commit, at)), 0);
    }
    if (!commit.known().isEmpty() && !commit.writes().isEmpty()) {
      // The coordinator has pushed in order to validate. If it must push again, those pushes count
      // only if the timestamp stays.
      var _ = reserve(step, commit, at);
    }
    call.readRecorded = call.readRecorded && at == call.readAt;
    call.readAt = at;
    WaitReason wait = reader.admitChecks(call, commit.checks(), at, owner);
    if (!wait.isSettled()) {
      return wait;
    }
    new OnePhaseCommit(call, commit, materialized, at).validate(step);
    return ParticipantStep.SETTLED;
  }

  private long reserve(ParticipantStep step, Request.CommitOnePhase commit, long at) {
    return context
        .reservations()
        .reserve(commit.txn().id(), commit.writes(), at, at, step.millis());
  }

  /// A commit that has its locks and timestamp, and is proposed if its reads are unchanged.
  private final class OnePhaseCommit implements Validator.Listener {
    private final Call call;
    private final Request.CommitOnePhase commit;
    private final List<Write> writes;
    private final Value answer;
    private final long at;
    // 0 unless the validation has outlasted its step.
    private long reservation;

    OnePhaseCommit(
        Call call, Request.CommitOnePhase commit, MaterializedWrites materialized, long at) {
      this.call = call;
      this.commit = commit;
      this.writes = materialized.writes();
      this.answer = materialized.responseOr(commit.answer());
      this.at = at;
    }

    void validate(ParticipantStep step) {
      TxnId txn = commit.txn().id();
      if (validator.validate(
          step, call, new Request.Refresh(txn, commit.checks(), at, commit.known()), this)) {
        reservation = context.inFlight().reserve(keys(writes), at, txn.request());
      }
    }

    @Override
    public void onUnchanged(ParticipantStep step) {
      // The proposal replaces the reservation and inherits its waiters.
      context.inFlight().complete(reservation);
      propose(step, call, commit.txn(), writes, answer, at, List.of());
    }

    @Override
    public void onFailed(ParticipantStep step) {
      step.followUp(new Input.ProposalCompleted(reservation, false));
    }
  }

  /// @param more additional changes for the same entry
  private void propose(
      ParticipantStep step,
      Call call,
      TxnRef txn,
      List<Write> writes,
      Value answer,
      long at,
      List<Change> more) {
    RequestId request = txn.id().request();
    txnRecords.stopTracking(txn);
    List<Change> changes = new ArrayList<>(more);
    for (Write write : writes) {
      changes.add(new Change.PutVersion(write.key(), at, write.value()));
    }
    changes.add(
        new Change.RememberRequest(
            request, txn.anchor(), new RequestOutcome(txn.id(), at, answer)));
    context
        .inFlight()
        .propose(
            step,
            changes,
            keys(writes),
            at,
            request,
            (then, applied) -> {
              if (!applied) {
                then.drop(call);
                return;
              }
              writes.forEach(write -> context.writers().wrote(write.key(), at, txn));
              Set<Key> released = context.locks().release(txn.id());
              Response ended = new Response.Ended(txn, new TxnOutcome.Committed(at), answer);
              then.reply(call, ended, at);
              unlockListener.onUnlocked(then, released);
            });
  }

  /// Commits the transaction, together with the writes in the commit request.
  WaitReason commitTwoPhase(ParticipantStep step, Call call, Request.Commit commit) {
    if (commit.writes().isEmpty()) {
      return txnRecords.commit(step, call, commit);
    }
    TxnRef txn = commit.txn();
    WaitReason known = respondIfDecided(step, call, txn);
    if (known != null) {
      return known;
    }
    txnRecords.recordActivity(step, txn);
    Response rejection = earlyRejection(step, txn, commit.writes());
    if (rejection != null) {
      return step.reply(call, rejection, 0);
    }
    WaitReason wait = locker.lockAll(step, call, txn, commit.writes());
    if (!wait.isSettled()) {
      return wait;
    }
    Response conflict = conflict(commit.writes());
    if (conflict != null) {
      return step.reply(call, conflict, Reader.exposedTimestamp(conflict));
    }
    long at =
        txnRecords.minCommitTimestamp(
            txn, timestamp(step, txn.id().owner(), commit.writes(), commit.at()));
    if (at == Long.MAX_VALUE) {
      return step.drop(call);
    }
    MaterializedWrites materialized = MaterializedWrites.of(context, commit.writes(), at);
    if (materialized.conflict() != null) {
      return step.reply(call, materialized.conflict(), materialized.conflict().at());
    }
    if (at > commit.notAfter()) {
      return txnRecords.mustMove(step, call, commit, at);
    }
    TxnOutcome committed = new TxnOutcome.Committed(at);
    propose(
        step,
        call,
        txn,
        materialized.writes(),
        materialized.responseOr(commit.answer()),
        at,
        List.of(new Change.PutRecord(txn, committed)));
    return ParticipantStep.SETTLED;
  }

  private static List<Key> keys(List<Write> writes) {
    return Lists.map(writes, Write::key);
  }
}
