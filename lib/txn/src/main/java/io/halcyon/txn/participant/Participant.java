package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The transaction state machine of one shard's leader in one term.
///
/// How a request treats the state of a key:
///
/// | state of the key | `Read` at r | `Lock`, `Prepare`, `CommitOnePhase` |
/// |---|---|---|
/// | free | sees the newest version ≤ r | proceeds |
/// | locked by another transaction | sees the newest version ≤ r | waits in the queue |
/// | foreign intent, prepared above r | sees the newest version ≤ r | waits in the queue |
/// | foreign intent, prepared ≤ r | `Blocked`: the coordinator pushes the owner | waits in the queue |
/// | changes in flight | waits until they are applied, if they are ≤ r | waits likewise |
/// | resolution of a commit in flight | waits likewise | `Lock` proceeds, the others wait |
///
/// The states of an attempt at its anchor:
///
/// | state | input | next |
/// |---|---|---|
/// | pending | `Push` above r | pending, commits above r only |
/// | pending, heartbeats timed out | `Push` | aborted |
/// | pending | `Commit` at c, above pushes and the low-water mark | committed at c |
/// | pending | `Commit` at c otherwise | pending: `MustMove` |
/// | pending | `Commit`, another attempt of the request has committed | pending: `Ended` with that outcome |
/// | pending | `Abort` | aborted |
/// | committed, aborted | anything | unchanged |
///
/// The pending state is not stored; it is the absence of a record. The package documentation
/// describes the host's contract. Invariants: T1, T2 and T3 of docs/internals/invariants.md, and C1
/// for every read, write and decision.
///
/// Owned by the shard's evaluation thread; not thread-safe.
public final class Participant {
  /// The deduplication horizon advances in this many steps per retry window.
  private static final int FORGET_STEPS = 8;

  /// The maximum factor by which the interval between `Waiting` responses grows.
  private static final int REPORT_STEPS = 4;

  /// A bound renewal that has not been applied after this many ticks is requested again.
  private static final int RENEWAL_TICKS = 5;

  private final ParticipantConfig config;
  private final TurnState state;
  private final IntentIndex intents;
  private final Prefetched.Registry prefetches = new Prefetched.Registry();
  private final Flights flights = new Flights();
  private final Parking parking = new Parking();
  private final LockTable locks;
  private final Anchor anchor;
  private final Reader reader;
  private final Writer writer;
  private final SequenceAllocator sequences;
  private final Resolver resolver;
  private final Validator validator;
  private final IntentPager pager;
  private boolean forgetting;
  private long protectedFromMillis = Long.MAX_VALUE;
  private long renewing;
  private long renewedMillis;
  private long expiredMillis;

  /// @param cache an empty cache that treats every key as read at the term's low-water mark
  /// @param locks an empty table, or one that a {@link io.halcyon.txn.lock.LockHandover} has
  ///   returned
  public Participant(
      ParticipantConfig config,
      TermBound bound,
      ShardState state,
      ReadCache cache,
      Patcher patcher,
      RowLocator locator,
      LockTable locks) {
    this.locks = locks;
    this.config = config;
    this.intents = new IntentIndex(state.limits().indexedKeys());
    this.state = new TurnState(state, intents);
    Scene scene =
        new Scene(bound, this.state, intents, cache, flights, locks, new RecentWriters(), patcher);
    this.anchor = new Anchor(scene, config);
    this.resolver = new Resolver(scene, this::unlocked);
    this.validator = new Validator(scene);
    this.pager = new IntentPager(scene, resolver);
    this.reader = new Reader(scene, resolver, validator, locator);
    this.writer = new Writer(scene, anchor, reader, validator, this::unlocked);
    this.sequences = new SequenceAllocator(scene, anchor, writer, this::unlocked);
  }

  /// Processes one input and returns the effects that the host must execute.
  public List<Effect> step(Input input, Now now) {
    Turn turn = new Turn(now);
    pager.begin(turn);
    for (Input next = input; next != null; next = turn.nextFollowUp()) {
      switch (next) {
        case Input.Asked asked -> asked(turn, new Call(asked, now.monotonicMillis()));
        case Input.Landed landed -> landed(turn, landed);
        case Input.ReadDone done -> done.read().complete(turn);
        case Input.BoundMoved _ -> evaluate(turn, parking.boundMoved());
        case Input.Tick _ -> tick(turn);
      }
    }
    pager.advance(turn);
    return turn.effects();
  }

  /// Returns the index of the shard's intents. The first step starts loading it.
  public IntentIndex intents() {
    return intents;
  }

  /// Returns the greatest timestamp up to `wanted` that may be closed now. If the host closes it,
  /// it must call {@link #closed}.
  public long closable(long wanted) {
    return Math.min(wanted, flights.least() - 1);
  }

  /// Closes a timestamp: nothing is written or prepared at or below `timestamp` from now on.
  public void closed(long timestamp) {
    writer.closed(timestamp);
  }

  /// Keeps the deduplication horizon from passing requests created at or after a time: their
  /// transactions may outlive the retry window.
  public void protectRequestsFrom(long createdMillis) {
    protectedFromMillis = createdMillis;
  }

  /// Returns whether any call is waiting.
  public boolean hasWaiters() {
    return !parking.isEmpty();
  }

  /// Returns whether a call waits for in-flight changes, so that the host should not delay
  /// proposals.
  public boolean awaitsLanding() {
    return parking.awaitsLanding(key -> flights.busy(key) && flights.resolving(key) == null);
  }

  /// Returns whether a sequence would skip values if the participant ended now.
  public boolean hasSequenceValues() {
    return sequences.hasValuesAhead();
  }

  /// Returns the approximate heap usage of the locks.
  public long lockBytes() {
    return locks.bytes();
  }

  /// Returns the transactions that hold locks here, for `txn list`.
  public List<TxnRef> lockHolders() {
    return locks.holders();
  }

  private void asked(Turn turn, Call call) {
    intents.heard(call.request, turn.millis());
    if (Footprint.keysOf(call.request).size() > state.limits().inlineKeys()) {
      parking.park(call, prefetch(turn, call));
    } else {
      evaluate(turn, call);
    }
  }

  private void evaluate(Turn turn, Collection<Call> calls) {
    calls.forEach(call -> evaluate(turn, call));
  }

  private void evaluate(Turn turn, Call call) {
    call.evaluating(turn.millis());
    Wait wait;
    try {
      wait = state.evaluating(call, () -> attemptOrPrefetch(turn, call));
    } catch (HalcyonException e) {
      if (!(e.failure() instanceof Failure.OutOfRange)) {
        throw e; // the store has failed, which ends the term
      }
      // Every evaluation reads before it proposes or responds, so the call has had no effect.
      turn.refuse(call, e.failure());
      return;
    }
    if (wait.settled()) {
      call.dropPrefetched();
    }
    if (wait instanceof Wait.ForBound bound) {
      renew(turn, bound.readAt());
    }
    if (wait instanceof Wait.ForLock lock) {
      call.lock = lock.key();
    }
    // A key whose write is being replicated is still locked in effect.
    call.blocked =
        wait instanceof Wait.ForLock
            || (wait instanceof Wait.ForKey && locker(call.request) != null);
    parking.park(call, wait);
  }

  private Wait attemptOrPrefetch(Turn turn, Call call) {
    try {
      return attempt(turn, call);
    } catch (WouldBlockException _) {
      return call.prefetched != null && call.prefetched.isComplete()
          ? state.stored().blocking(() -> attempt(turn, call))
          : prefetch(turn, call);
    }
  }

  /// Reads a call's records outside the step, and then evaluates the call.
  private Wait prefetch(Turn turn, Call call) {
    if (call.prefetched == null) {
      call.prefetched = new Prefetched(prefetches, call.request);
    }
    call.prefetched.fetch(
        turn,
        intents,
        writer.looksBackTo(turn, call),
        later -> {
          if (parking.prefetched(call)) {
            evaluate(later, call);
          }
        });
    return new Wait.ForPrefetch();
  }

  /// Brings the stored state of the keys that a request locks up to date.
  private Wait clearFor(Turn turn, Request request) {
    Wait wait = resolver.clearFor(turn, request);
    return wait.settled() ? sequences.writeBackFor(turn, request) : wait;
  }

  private Wait attempt(Turn turn, Call call) {
    Wait cleared = locker(call.request) == null ? Turn.SETTLED : clearFor(turn, call.request);
    if (!cleared.settled()) {
      return cleared;
    }
    return switch (call.request) {
      case Request.Read read -> reader.read(turn, call, read);
      case Request.Refresh refresh -> reader.refresh(turn, call, refresh);
      case Request.Lock lock -> writer.lock(turn, call, lock);
      case Request.Prepare prepare -> writer.prepare(turn, call, prepare);
      case Request.CommitOnePhase commit -> writer.commit(turn, call, commit);
      case Request.Apply apply -> writer.apply(turn, call, apply);
      case Request.NextValues next -> sequences.next(turn, call, next);
      case Request.Push push -> anchor.push(turn, call, push);
      case Request.Commit commit -> writer.decide(turn, call, commit);
      case Request.Abort abort -> anchor.abort(turn, call, abort.txn(), abort.cause());
      case Request.Heartbeat heartbeat -> anchor.heartbeat(turn, call, heartbeat);
      case Request.Forget forget -> anchor.forget(turn, call, forget);
      case Request.Status status -> anchor.status(turn, call, status);
      case Request.Resolve resolve -> {
        anchor.over(resolve.txn());
        yield resolver.resolve(turn, call, resolve);
      }
      case Request.Release release -> release(turn, call, release);
      case Request.Unlock unlock -> unlock(turn, call, unlock);
      case Request.Touch touch -> {
        locks.touch(touch.txn().id().owner(), turn.millis());
        yield turn.reply(call, new Response.Done(), 0);
      }
    };
  }

  /// Requests one bound renewal for all waiting calls, and repeats it only after a timeout.
  private void renew(Turn turn, long readAt) {
    boolean late = turn.millis() - renewedMillis > RENEWAL_TICKS * config.tickMillis();
    if (readAt > renewing || late) {
      renewing = Math.max(renewing, readAt);
      renewedMillis = turn.millis();
      turn.add(new Effect.RenewBound(renewing));
    }
  }

  private Wait release(Turn turn, Call call, Request.Release release) {
    TxnId attempt = release.txn().id();
    return released(turn, call, locks.release(attempt), parked -> locksFor(parked, attempt));
  }

  private Wait unlock(Turn turn, Call call, Request.Unlock unlock) {
    TxnId attempt = unlock.txn().id();
    Set<Key> moved = locks.unlock(attempt.owner(), unlock.keys(), unlock.keep(), unlock.sequence());
    return released(
        turn,
        call,
        moved,
        parked ->
            locksFor(parked, attempt)
                && ((Request.Lock) parked.request).sequence() < unlock.sequence());
  }

  /// @param abandoned whether the coordinator has abandoned a waiting `Lock` call
  private Wait released(Turn turn, Call call, Set<Key> moved, Predicate<Call> abandoned) {
    turn.reply(call, new Response.Done(), 0);
    // If these calls were re-evaluated, they would acquire locks that are held until they expire.
    for (Call left : parking.withdraw(moved, abandoned)) {
      Key first = ((Request.Lock) left.request).keys().getFirst();
      turn.reply(left, new Response.Waiting(first, List.of(), 0), 0);
    }
    unlocked(turn, moved);
    return Turn.SETTLED;
  }

  /// Returns whether a call requests locks for an attempt, or for an earlier attempt of the same
  /// owner.
  private static boolean locksFor(Call call, TxnId attempt) {
    return call.request instanceof Request.Lock lock
        && lock.txn().id().owner().equals(attempt.owner())
        && lock.txn().id().attempt() <= attempt.attempt();
  }

  private void landed(Turn turn, Input.Landed landed) {
    Flights.Flight flight = flights.land(landed.proposal());
    if (flight == null) {
      return;
    }
    prefetches.landed(flight);
    pager.wake();
    flight.landing().landed(turn, landed.applied());
    List<Call> next = new ArrayList<>();
    flight.keys().forEach(key -> next.addAll(parking.landed(key)));
    if (flight.decision() != null) {
      next.addAll(parking.decided(flight.decision()));
    }
    evaluate(turn, next);
    unlocked(turn, flight.keys());
  }

  /// Re-evaluates the calls that wait for locks on these keys.
  private void unlocked(Turn turn, Collection<Key> keys) {
    keys.forEach(key -> evaluate(turn, parking.unlocked(key)));
  }

  private void tick(Turn turn) {
    long now = turn.millis();
    if (now - expiredMillis >= config.keepPlaceMillis() / 4) {
      expiredMillis = now;
      validator.expire(now);
      sequences.expire(turn, now - config.heartbeatTimeoutMillis());
      pager.wake();
      unlocked(
          turn,
          locks.expire(now - config.keepPlaceMillis(), now - config.heartbeatTimeoutMillis(), now));
    }
    for (Call call : parking.waitingForLockSince(now - config.reportWaitMillis())) {
      report(turn, call);
    }
    evaluate(turn, parking.waitingForOutcome());
    if (now - renewedMillis > RENEWAL_TICKS * config.tickMillis()) {
      evaluate(turn, parking.boundMoved());
    }
    forget(turn);
  }

  /// Advances the deduplication horizon, so that outcomes older than the retry window can be
  /// dropped.
  private void forget(Turn turn) {
    long window = config.retryWindowMillis();
    long before = Math.min(HlcTimestamp.millisOf(turn.hlc()) - window, protectedFromMillis);
    if (forgetting || before - state.forgottenBeforeMillis() < Math.max(1, window / FORGET_STEPS)) {
      return;
    }
    forgetting = true;
    flights.propose(
        turn,
        List.of(new Change.ForgetBefore(before)),
        List.of(),
        0,
        null,
        (_, _) -> forgetting = false);
  }

  /// Reports a waiting call's blockers to its coordinator; the call keeps its queue position. The
  /// interval grows with the wait, because the coordinator queries all blockers after each report.
  /// A queue that advances is not deadlocked, so it uses the longest interval.
  private void report(Turn turn, Call call) {
    Key key = call.lock;
    TxnRef owner = locker(call.request);
    if (key == null || owner == null) {
      throw new IllegalStateException("waits for a lock without wanting one: " + call.request);
    }
    long since = locks.waitingSince(owner, key, call.sinceMillis);
    long least = config.reportWaitMillis();
    boolean moves = turn.millis() - call.triedMillis < least;
    long most = REPORT_STEPS * least;
    long pause = moves ? most : Math.clamp(2 * (call.sinceMillis - since), least, most);
    if (turn.millis() - call.sinceMillis < pause) {
      parking.park(call, new Wait.ForLock(key));
      return;
    }
    List<Blocker> blockers;
    try {
      blockers = state.evaluating(call, () -> writer.blockers(turn, owner, key, call.mode));
    } catch (WouldBlockException _) {
      parking.park(call, prefetch(turn, call));
      return;
    }
    long waited = turn.millis() - since;
    turn.reply(call, new Response.Waiting(key, blockers, waited), 0);
  }

  private static @Nullable TxnRef locker(Request request) {
    return switch (request) {
      case Request.Lock lock -> lock.txn();
      case Request.Prepare prepare -> prepare.txn();
      case Request.CommitOnePhase commit -> commit.txn();
      case Request.Apply apply -> apply.txn();
      case Request.NextValues next -> next.txn();
      case Request.Commit commit -> commit.txn();
      case Request.Read _,
          Request.Refresh _,
          Request.Push _,
          Request.Abort _,
          Request.Heartbeat _,
          Request.Resolve _,
          Request.Forget _,
          Request.Release _,
          Request.Unlock _,
          Request.Touch _,
          Request.Status _ ->
          null;
    };
  }
}
