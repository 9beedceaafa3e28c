package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates the requests that lock or write keys: locks, prepares, commits and single operations.
///
/// A write gets the lowest timestamp that is above the term's low-water mark (C1), the closed
/// timestamp, every other transaction's read of its keys (T1), and every version of its keys.
final class Writer {
  /// A prepare of this many keys drops their locks, which would take five times the heap of the
  /// intents.
  private static final int MANY_KEYS = 100;

  /// Limits the reported intents, because the coordinator queries the anchor of each.
  private static final int INTENTS_TOLD_MAX = 8;

  private final Scene scene;
  private final Anchor anchor;
  private final Reader reader;
  private final Validator validator;
  private final Unlocked unlocked;
  private long closed;

  Writer(Scene scene, Anchor anchor, Reader reader, Validator validator, Unlocked unlocked) {
    this.validator = validator;
    this.scene = scene;
    this.anchor = anchor;
    this.reader = reader;
    this.unlocked = unlocked;
  }

  void closed(long timestamp) {
    closed = Math.max(closed, timestamp);
  }

  /// Returns the lowest timestamp above which a call may look for writes, apart from its writes'
  /// bases.
  long looksBackTo(Turn turn, Call call) {
    long wanted = call.request.latest();
    if (call.request instanceof Request.Lock) {
      return wanted == 0 ? turn.hlc() : wanted;
    }
    wanted = Math.max(wanted, call.readAt);
    long writtenAbove = Math.max(scene.bound().lowWater(), closed);
    return Math.min(
        turn.hlc() - 1, wanted == 0 ? Long.MAX_VALUE : Math.max(wanted - 1, writtenAbove));
  }

  /// Returns the blockers of `owner`'s lock request: holders, waiters ahead of it, or an intent.
  List<Blocker> blockers(Turn turn, TxnRef owner, Key key, LockMode mode) {
    List<Blocker> blockers = scene.locks().blockers(owner, key, mode, turn.millis());
    Intent intent = scene.state().intent(key);
    if (!blockers.isEmpty() || intent == null || intent.txn().id().equals(owner.id())) {
      return blockers;
    }
    return List.of(new Blocker(intent.txn(), LockMode.EXCLUSIVE, false, 0));
  }

  Wait lock(Turn turn, Call call, Request.Lock lock) {
    List<Key> skipped = new ArrayList<>();
    List<Key> locked = new ArrayList<>();
    for (Key key : lock.keys()) {
      List<Blocker> blockers =
          take(turn, call, lock.txn(), key, lock.mode(), lock.policy() == WaitPolicy.WAIT);
      scene.locks().askedBy(lock.txn().id().owner(), key, lock.sequence());
      if (blockers.isEmpty()) {
        locked.add(key);
        continue;
      }
      if (lock.mode() == LockMode.KEY_SHARED
          && scene.locks().heldSince(lock.txn().id().owner(), key, scene.locks().lastGrant())) {
        // No lock conflicts, so wait regardless of the policy: only the outcome of a commit is
        // pending.
        return new Wait.ForLock(key);
      }
      switch (lock.policy()) {
        case WAIT -> {
          return new Wait.ForLock(key);
        }
        case NOWAIT -> {
          return turn.reply(call, new Response.LockRefused(key, blockers), 0);
        }
        case SKIP_LOCKED -> skipped.add(key);
      }
    }
    for (Key key : locked) {
      if (scene.flights().busy(key) && scene.flights().resolving(key) == null) {
        return new Wait.ForKey(key);
      }
    }
    return readLocked(turn, call, lock, locked, skipped);
  }

  /// Acquires a lock and returns the blockers; empty on success.
  private List<Blocker> take(
      Turn turn, Call call, TxnRef txn, Key key, LockMode mode, boolean mayQueue) {
    call.mode = mode;
    Intent intent = scene.flights().resolving(key) == null ? scene.state().intent(key) : null;
    boolean foreign = intent != null && !intent.txn().id().equals(txn.id());
    if (intent != null && foreign) {
      scene.locks().adopt(intent.txn(), key, turn.millis());
    }
    List<Blocker> blockers =
        scene.locks().acquire(txn, key, mode, mayQueue, turn.millis(), call.untilMillis);
    // An intent blocks even if its lock was lost.
    return blockers.isEmpty() && foreign ? blockers(turn, txn, key, mode) : blockers;
  }

  /// Reads the newest versions of locked keys, which no other transaction can change meanwhile.
  private Wait readLocked(
      Turn turn, Call call, Request.Lock lock, List<Key> locked, List<Key> skipped) {
    long base = lock.readAt() == 0 ? turn.hlc() : lock.readAt();
    long at = Math.max(call.readAt, base);
    for (Key key : locked) {
      Version resolving = scene.flights().resolving(key);
      long last = resolving == null ? scene.state().lastWriteAfter(key, at) : resolving.timestamp();
      at = Math.max(at, last);
    }
    // A key-share lock does not protect the value, and must not push transactions that update it.
    if (lock.mode()
        != LockMode
            .KEY_SHARED) { // With SKIP LOCKED, the locked keys may differ from those of the last
      // evaluation.
      // Record all of them again.
      reader.note(Lists.map(locked, Span::point), at, lock.txn().id().owner());
    }
    call.readAt = at;
    if (!scene.bound().covers(at)) {
      return new Wait.ForBound(at);
    }
    long shown = 0;
    long bytes = 0;
    List<Row> rows = new ArrayList<>();
    for (Key key : locked) {
      Version resolving = scene.flights().resolving(key);
      Version version = resolving == null ? scene.state().at(key, at) : resolving;
      shown = Math.max(shown, version.timestamp());
      Row row = new Row(key, version);
      bytes += row.bytes();
      if (bytes > Request.Lock.BYTES_MAX) {
        return turn.reply(call, new Response.TooLarge(), shown);
      }
      rows.add(row);
    }
    long grant = lock.sequence() == 0 ? 0 : scene.locks().lastGrant();
    return turn.reply(
        call, new Response.Locked(at, rows, skipped, intentsOn(skipped), grant), shown);
  }

  private List<Response.Obstacle> intentsOn(List<Key> keys) {
    List<Response.Obstacle> found = new ArrayList<>();
    for (int i = 0; i < keys.size() && found.size() < INTENTS_TOLD_MAX; i++) {
      Intent intent = scene.state().intent(keys.get(i));
      if (intent != null) {
        found.add(new Response.Obstacle(intent.txn(), keys.get(i)));
      }
    }
    return found;
  }

  Wait prepare(Turn turn, Call call, Request.Prepare prepare) {
    TxnRef txn = prepare.txn();
    if (scene.tooOld(txn)) {
      return turn.reply(call, new Response.TooOld(), 0);
    }
    anchor.heardOf(turn, txn);
    Response ended = ended(txn, prepare.writes());
    if (ended != null) {
      return turn.reply(call, ended, Anchor.shownBy(ended));
    }
    Response doom = refusal(turn, txn, prepare.writes());
    if (doom != null) {
      return turn.reply(call, doom, 0);
    }
    Wait wait = lockAll(turn, call, txn, prepare.writes());
    if (!wait.settled()) {
      return wait;
    }
    List<Write> missing = new ArrayList<>();
    long laid = 0;
    for (Write write : prepare.writes()) {
      Intent own = scene.state().intent(write.key());
      if (own == null) {
        missing.add(write);
      } else {
        laid = Math.max(laid, own.preparedAt());
      }
    }
    if (missing.isEmpty()) {
      return turn.reply(call, new Response.Prepared(laid), 0);
    }
    Response conflict = conflict(missing);
    if (conflict != null) {
      return turn.reply(call, conflict, Reader.shownBy(conflict));
    }
    long at = timestamp(turn, txn.id().owner(), missing, Math.max(prepare.atLeast(), laid));
    if (at == Long.MAX_VALUE) {
      return turn.drop(call);
    }
    WholeWrites made = WholeWrites.of(scene, missing, at);
    if (made.unmet() != null) {
      return turn.reply(call, made.unmet(), made.unmet().at());
    }
    if (made.answer() != null) {
      // Only the commit entry can store a response.
      return turn.reply(
          call, new Response.WriteConflict(missing.getFirst().key(), 0, null, true), 0);
    }
    List<Change> changes = new ArrayList<>();
    for (Write write : made.writes()) {
      changes.add(new Change.PutIntent(new Intent(write.key(), txn, at, write.value())));
    }
    List<Key> keys = keys(missing);
    scene.intents().preparing(txn, keys, at, turn.millis());
    Flights.Landing answer = Flights.Landing.answering(call, new Response.Prepared(at), 0);
    scene
        .flights()
        .propose(
            turn,
            changes,
            keys,
            at,
            null,
            (then, applied) -> {
              scene.intents().prepared(txn.id(), keys, applied);
              if (applied && (keys.size() >= MANY_KEYS || scene.intents().isBulk(txn.id()))) {
                keys.forEach(key -> scene.locks().leaveToIntent(txn.id().owner(), key));
              }
              answer.landed(then, applied);
            });
    return Turn.SETTLED;
  }

  /// Returns the attempt's outcome if it is known here. Such an attempt must write no intent.
  private @Nullable Response ended(TxnRef txn, List<Write> writes) {
    Response decided = anchor.decided(txn);
    if (decided != null) {
      return decided;
    }
    for (Write write : writes) {
      TxnOutcome outcome = scene.state().resolved(txn.id(), write.key());
      if (outcome != null) {
        return new Response.Ended(txn, outcome, null);
      }
    }
    return null;
  }

  Wait lockAll(Turn turn, Call call, TxnRef txn, List<Write> writes) {
    for (Write write : writes) {
      if (!take(turn, call, txn, write.key(), modeOf(write), true).isEmpty()) {
        return new Wait.ForLock(write.key());
      }
    }
    for (Write write : writes) {
      if (scene.flights().busy(write.key())) {
        return new Wait.ForKey(write.key());
      }
    }
    return Turn.SETTLED;
  }

  private static LockMode modeOf(Write write) {
    return write.keepsKey() ? LockMode.NO_KEY_EXCLUSIVE : LockMode.EXCLUSIVE;
  }

  /// Returns the response with which to reject writes before they wait for locks; null if they may
  /// wait.
  private @Nullable Response refusal(Turn turn, TxnRef txn, List<Write> writes) {
    Response lost = lostLock(txn, writes);
    return lost == null ? doom(turn, txn, writes) : lost;
  }

  /// Returns `LockLost` if the transaction has lost the lock of a written key. Once the attempt has
  /// written its intent, the intent replaces the lock.
  private @Nullable Response lostLock(TxnRef txn, List<Write> writes) {
    for (Write write : writes) {
      if (write.grant() != 0
          && !scene.locks().heldSince(txn.id().owner(), write.key(), write.grant())) {
        Intent intent = scene.state().intent(write.key());
        if (intent == null || !intent.txn().id().equals(txn.id())) {
          return new Response.LockLost(write.key());
        }
      }
    }
    return null;
  }

  /// First committer wins: returns a conflict if a key has a version above its write's basis.
  private @Nullable Response conflict(List<Write> writes) {
    for (Write write : writes) {
      if (write.basis() != Write.BLIND) {
        long newer = scene.state().lastWriteAfter(write.key(), write.basis());
        if (newer > 0) {
          return new Response.WriteConflict(
              write.key(), newer, scene.writers().writer(write.key(), newer));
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
  private @Nullable Response doom(Turn turn, TxnRef txn, List<Write> writes) {
    for (Write write : writes) {
      if (write.basis() == Write.BLIND) {
        continue;
      }
      Key key = write.key();
      Intent intent = scene.state().intent(key);
      if (intent != null
          && intent.preparedAt() > write.basis()
          && !intent.txn().id().owner().equals(txn.id().owner())) {
        return new Response.WriteConflict(key, intent.preparedAt(), intent.txn(), true);
      }
      if (txn.id().attempt() > 0) {
        continue;
      }
      for (Blocker other : scene.locks().blockers(txn, key, LockMode.EXCLUSIVE, turn.millis())) {
        boolean holds = !other.queued() && other.mode().isExclusive();
        if (holds && other.txn().id().attempt() > 0) {
          return new Response.WriteConflict(key, 0, other.txn(), true);
        }
      }
    }
    return null;
  }

  /// Returns the lowest valid timestamp for these writes; `Long.MAX_VALUE` if the term has ended.
  long timestamp(Turn turn, Owner writer, List<Write> writes, long atLeast) {
    long at = leastTimestamp(atLeast == 0 ? turn.hlc() : atLeast);
    if (at == Long.MAX_VALUE) {
      return at;
    }
    for (Write write : writes) {
      at = scene.cache().latest(write.key(), writer, at - 1) + 1;
      if (!write.keepsKey()) {
        at = reader.pinnedUpTo(write.key(), writer, at - 1) + 1;
      }
      long last = scene.state().lastWriteAfter(write.key(), at - 1);
      at = Math.max(at, last + 1);
    }
    return at;
  }

  /// Returns the lowest valid timestamp for any write, ignoring its key's reads and versions.
  long leastTimestamp(long atLeast) {
    long lowWater = scene.bound().lowWater();
    return lowWater == Long.MAX_VALUE
        ? lowWater
        : Math.max(atLeast, Math.max(lowWater, closed) + 1);
  }

  /// Responds to a call or makes it wait if its request is decided, being decided, or too old.
  /// Returns null if the call must still be evaluated.
  @Nullable Wait ended(Turn turn, Call call, TxnRef txn) {
    RequestId request = txn.id().request();
    Response decided = anchor.decided(txn);
    if (decided != null) {
      turn.reply(call, decided, Anchor.shownBy(decided));
      if (decided instanceof Response.Ended(TxnRef winner, TxnOutcome.Committed _, _)
          && winner.id().equals(txn.id())) {
        // Its locks are still here if they were handed over while the commit was in flight.
        unlocked.unlocked(turn, scene.locks().release(txn.id()));
      }
      return Turn.SETTLED;
    }
    if (scene.flights().deciding(request)) {
      return new Wait.ForDecision(request);
    }
    if (scene.tooOld(txn)) {
      return turn.reply(call, new Response.TooOld(), 0);
    }
    return null;
  }

  Wait commit(Turn turn, Call call, Request.CommitOnePhase commit) {
    TxnRef txn = commit.txn();
    Wait known = ended(turn, call, txn);
    if (known != null) {
      return known;
    }
    anchor.heardOf(turn, txn);
    Response lost = lostLock(txn, commit.writes());
    if (lost != null) {
      return turn.reply(call, lost, 0);
    }
    Wait wait = lockAll(turn, call, txn, commit.writes());
    if (!wait.settled()) {
      return wait;
    }
    if (Lists.any(commit.writes(), write -> scene.state().intent(write.key()) != null)) {
      // The attempt has switched to two phases, so this request is a late duplicate.
      return turn.drop(call);
    }
    Response conflict = conflict(commit.writes());
    if (conflict != null) {
      return turn.reply(call, conflict, Reader.shownBy(conflict));
    }
    return commitAt(turn, call, commit);
  }

  private Wait commitAt(Turn turn, Call call, Request.CommitOnePhase commit) {
    TxnRef txn = commit.txn();
    Owner owner = txn.id().owner();
    long wanted = Math.max(commit.atLeast(), call.readAt);
    long at = anchor.leastCommit(txn, timestamp(turn, owner, commit.writes(), wanted));
    if (at == Long.MAX_VALUE) {
      return turn.drop(call);
    }
    WholeWrites made = WholeWrites.of(scene, commit.writes(), at);
    if (made.unmet() != null) {
      return turn.reply(call, made.unmet(), made.unmet().at());
    }
    if (commit.writes().isEmpty() && commit.atLeast() > 0) {
      // The transaction has read at its snapshot and writes nothing; only its response is stored.
      at = commit.atLeast();
    }
    boolean moves = at > commit.atLeast() && !commit.mayMove();
    boolean late = !commit.writes().isEmpty() && at > commit.notAfter();
    if (moves || late) {
      return turn.reply(call, new Response.MustMove(at), 0);
    }
    call.noted = call.noted && at == call.readAt;
    call.readAt = at;
    Wait wait = reader.admitChecks(call, commit.checks(), at, owner);
    if (!wait.settled()) {
      return wait;
    }
    new OnePhaseCommit(call, commit, made, at).validate(turn);
    return Turn.SETTLED;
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

    OnePhaseCommit(Call call, Request.CommitOnePhase commit, WholeWrites made, long at) {
      this.call = call;
      this.commit = commit;
      this.writes = made.writes();
      this.answer = made.answerOr(commit.answer());
      this.at = at;
    }

    void validate(Turn turn) {
      TxnId txn = commit.txn().id();
      if (validator.validate(
          turn, call, new Request.Refresh(txn, commit.checks(), at, commit.known()), this)) {
        reservation = scene.flights().reserve(keys(writes), at, txn.request());
      }
    }

    @Override
    public void unchanged(Turn turn) {
      // The proposal replaces the reservation and inherits its waiters.
      scene.flights().land(reservation);
      propose(turn, call, commit.txn(), writes, answer, at, List.of());
    }

    @Override
    public void failed(Turn turn) {
      turn.followUp(new Input.Landed(reservation, false));
    }
  }

  /// @param more additional changes for the same entry
  private void propose(
      Turn turn,
      Call call,
      TxnRef txn,
      List<Write> writes,
      Value answer,
      long at,
      List<Change> more) {
    RequestId request = txn.id().request();
    anchor.over(txn);
    List<Change> changes = new ArrayList<>(more);
    for (Write write : writes) {
      changes.add(new Change.PutVersion(write.key(), at, write.value()));
    }
    changes.add(
        new Change.RememberRequest(
            request, txn.anchor(), new RequestOutcome(txn.id(), at, answer)));
    scene
        .flights()
        .propose(
            turn,
            changes,
            keys(writes),
            at,
            request,
            (then, applied) -> {
              if (!applied) {
                then.drop(call);
                return;
              }
              writes.forEach(write -> scene.writers().wrote(write.key(), at, txn));
              Set<Key> released = scene.locks().release(txn.id());
              Response ended = new Response.Ended(txn, new TxnOutcome.Committed(at), answer);
              then.reply(call, ended, at);
              unlocked.unlocked(then, released);
            });
  }

  /// Commits the transaction, together with the writes in the commit request.
  Wait decide(Turn turn, Call call, Request.Commit commit) {
    if (commit.writes().isEmpty()) {
      return anchor.commit(turn, call, commit);
    }
    TxnRef txn = commit.txn();
    Wait known = ended(turn, call, txn);
    if (known != null) {
      return known;
    }
    anchor.heardOf(turn, txn);
    Response doom = refusal(turn, txn, commit.writes());
    if (doom != null) {
      return turn.reply(call, doom, 0);
    }
    Wait wait = lockAll(turn, call, txn, commit.writes());
    if (!wait.settled()) {
      return wait;
    }
    Response conflict = conflict(commit.writes());
    if (conflict != null) {
      return turn.reply(call, conflict, Reader.shownBy(conflict));
    }
    long at =
        anchor.leastCommit(txn, timestamp(turn, txn.id().owner(), commit.writes(), commit.at()));
    if (at == Long.MAX_VALUE) {
      return turn.drop(call);
    }
    WholeWrites made = WholeWrites.of(scene, commit.writes(), at);
    if (made.unmet() != null) {
      return turn.reply(call, made.unmet(), made.unmet().at());
    }
    if (at > commit.notAfter()) {
      return turn.reply(call, new Response.MustMove(Math.max(at, turn.hlc())), 0);
    }
    TxnOutcome committed = new TxnOutcome.Committed(at);
    propose(
        turn,
        call,
        txn,
        made.writes(),
        made.answerOr(commit.answer()),
        at,
        List.of(new Change.PutRecord(txn, committed)));
    return Turn.SETTLED;
  }

  Wait apply(Turn turn, Call call, Request.Apply apply) {
    TxnRef txn = apply.txn();
    Wait known = ended(turn, call, txn);
    if (known != null) {
      return known;
    }
    List<Write> touched =
        apply.keys().stream().map(key -> new Write(key, null, Write.BLIND)).toList();
    Wait wait = lockAll(turn, call, txn, touched);
    if (!wait.settled()) {
      return wait;
    }
    long at = timestamp(turn, txn.id().owner(), touched, 0);
    if (at == Long.MAX_VALUE) {
      return turn.drop(call);
    }
    // The values read at `at` must stay valid, including those of keys that are not written.
    apply.keys().forEach(key -> scene.cache().note(key, at, txn.id().owner()));
    Request.Evaluated evaluated = apply.operation().evaluate(scene.state(), at);
    Value load = evaluated.load();
    propose(
        turn,
        call,
        txn,
        evaluated.writes(),
        evaluated.answer(),
        at,
        load == null ? List.of() : List.of(new Change.Load(at, load)));
    return Turn.SETTLED;
  }

  private static List<Key> keys(List<Write> writes) {
    return Lists.map(writes, Write::key);
  }
}
