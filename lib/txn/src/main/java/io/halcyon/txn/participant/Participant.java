package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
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
/// | reserved by a commit at c | waits for the decision, if c < r | waits in the queue |
/// | resolution of a commit in flight | waits likewise | `Lock` proceeds, the others wait |
///
/// The states of an attempt at its anchor:
///
/// | state | input | next |
/// |---|---|---|
/// | pending | `Push` above r | pending, commits above r only |
/// | pending, heartbeats timed out | `Push` | aborted |
/// | pending | `Commit` at c, above pushes and the low-water mark | committed at c |
/// | pending | `Commit` at c otherwise | pending: `MustMove` to a reserved timestamp |
/// | pending, c reserved | `Push` above r > c | waits for the decision or the reservation's end |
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
  private static final int HORIZON_STEPS = 8;

  /// The maximum factor by which the interval between `Waiting` responses grows.
  private static final int REPORT_STEPS = 4;

  /// A bound renewal that has not been applied after this many ticks is requested again.
  private static final int RENEWAL_TICKS = 5;

  /// An attempt's first reservation lasts for the heartbeat timeout divided by this.
  private static final int RESERVATION_DIVISOR = 4;

  /// A `ResolveAll` gets a response after the heartbeat timeout divided by this, or a tick later.
  private static final int PROGRESS_DIVISOR = 4;

  private final ParticipantConfig config;
  private final EvaluationState state;
  private final IntentIndex intents;
  private final Prefetched.Registry prefetches = new Prefetched.Registry();
  private final InFlightProposals inFlight = new InFlightProposals();
  private final WaitQueue waitQueue = new WaitQueue();
  private final LockTable locks;
  private final TimestampReservations reservations;
  private final TxnRecords txnRecords;
  private final Reader reader;
  private final Locker locker;
  private final Writer writer;
  private final SingleOperations singles;
  private final SequenceAllocator sequences;
  private final Resolver resolver;
  private final Validator validator;
  private final Preparer preparer;
  private final BatchResolver batchResolver;
  private final IntentLoader loader;
  private boolean advancingHorizon;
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
    this.state = new EvaluationState(state, intents);
    this.reservations =
        new TimestampReservations(cache, config.heartbeatTimeoutMillis() / RESERVATION_DIVISOR);
    ParticipantContext context =
        new ParticipantContext(
            bound,
            this.state,
            intents,
            reservations,
            inFlight,
            locks,
            new RecentWriters(config.recentWritersBytes()),
            patcher);
    this.txnRecords = new TxnRecords(context, config);
    this.resolver = new Resolver(context, this::wakeLockWaiters);
    this.validator = new Validator(context);
    this.batchResolver =
        new BatchResolver(
            context, resolver, prefetches, this::wakeLockWaiters, this::onBatchesResolved);
    this.loader = new IntentLoader(context);
    this.reader = new Reader(context, resolver, validator, locator);
    this.locker = new Locker(context, reader);
    this.writer = new Writer(context, txnRecords, reader, locker, validator, this::wakeLockWaiters);
    this.singles = new SingleOperations(context, locker, writer);
    this.preparer = new Preparer(context, txnRecords, locker, writer, batchResolver);
    this.sequences =
        new SequenceAllocator(context, txnRecords, locker, writer, this::wakeLockWaiters);
  }

  /// Processes one input and returns the effects that the host must execute.
  public List<Effect> step(Input input, StepTime now) {
    return step(List.of(input), now);
  }

  /// Processes inputs in one step, so that their single operations can share a proposal.
  public List<Effect> step(List<? extends Input> inputs, StepTime now) {
    ParticipantStep step = new ParticipantStep(now);
    loader.begin(step);
    for (Input input : inputs) {
      for (Input next = input; next != null; next = step.nextFollowUp()) {
        process(step, next);
      }
    }
    singles.proposeGroup(step);
    loader.advance(step);
    return step.effects();
  }

  private void process(ParticipantStep step, Input input) {
    switch (input) {
      case Input.RequestReceived received -> onRequest(step, new Call(received, step.millis()));
      case Input.ProposalCompleted completed -> onProposalCompleted(step, completed);
      case Input.ReadDone done -> done.read().complete(step);
      case Input.BoundMoved _ -> evaluate(step, waitQueue.takeBoundWaiters());
      case Input.Tick _ -> tick(step);
    }
    batchResolver.advance(step);
    for (Set<Key> keys = singles.takeUnlocked(); !keys.isEmpty(); keys = singles.takeUnlocked()) {
      wakeLockWaiters(step, keys);
    }
  }

  /// Admits a read outside a transaction, unless it would have to wait or might meet an intent. The
  /// caller then reads the versions at `readAt` from the store, on any thread and at any later
  /// time. A read that is not admitted is submitted as a `Request.Read`.
  ///
  /// Several threads may call this at once, but not while any other method runs.
  public boolean tryAdmitRead(List<Span> spans, long readAt) {
    return reader.tryAdmit(spans, readAt);
  }

  /// Returns the index of the shard's intents. The first step starts loading it.
  public IntentIndex intents() {
    return intents;
  }

  /// Returns the greatest timestamp up to `wanted` that may be closed now. If the host closes it,
  /// it must call {@link #closeTimestamp}.
  ///
  /// @param wanted at most the leader's HLC, because later writes may be forced above it
  public long maxClosableTimestamp(long wanted) {
    return reservations.limitClosing(Math.min(wanted, inFlight.minTimestamp() - 1));
  }

  /// Closes a timestamp: nothing is written or prepared at or below `timestamp` from now on.
  public void closeTimestamp(long timestamp) {
    writer.closeTimestamp(timestamp);
  }

  /// Keeps the deduplication horizon from passing requests created at or after a time: their
  /// transactions may outlive the retry window.
  public void protectRequestsFrom(long createdMillis) {
    protectedFromMillis = createdMillis;
  }

  /// Sets whether attempts that have no batch here get separate intents for batched prepares. A
  /// token move waits until its source has no batch, which it might otherwise never see.
  public void avoidBatches(boolean avoid) {
    preparer.avoidBatches(avoid);
  }

  /// Returns whether any call is waiting.
  public boolean hasWaiters() {
    return !waitQueue.isEmpty();
  }

  /// Returns whether a call or a resolution waits, so that a tick may have work.
  public boolean needsTicks() {
    return hasWaiters() || batchResolver.isResting();
  }

  /// Returns whether a call waits for in-flight changes, so that the host should not delay
  /// proposals.
  public boolean awaitsProposal() {
    return waitQueue.awaitsProposal(key -> inFlight.isBusy(key) && inFlight.resolving(key) == null);
  }

  /// Returns the approximate heap usage of the locks.
  public long lockBytes() {
    return locks.bytes();
  }

  /// Returns the transactions that hold locks here, for `txn list`.
  public List<TxnRef> lockHolders() {
    return locks.holders();
  }

  private void onRequest(ParticipantStep step, Call call) {
    intents.recordActivity(call.request, step.millis());
    if (call.request instanceof Request.Read || call.request instanceof Request.Lock) {
      batchResolver.onRead(step.millis());
    }
    if (RequestKeys.keysOf(call.request).size() > state.limits().inlineKeys()) {
      waitQueue.park(call, prefetch(step, call));
    } else {
      evaluate(step, call);
    }
  }

  private void evaluate(ParticipantStep step, Collection<Call> calls) {
    calls.forEach(call -> evaluate(step, call));
  }

  private void evaluate(ParticipantStep step, Call call) {
    call.beginEvaluation(step.millis());
    WaitReason wait;
    try {
      wait = state.evaluating(call, () -> dispatchOrPrefetch(step, call));
    } catch (HalcyonException e) {
      if (!(e.failure() instanceof Failure.OutOfRange)) {
        throw e; // the store has failed, which ends the term
      }
      // Every evaluation reads before it proposes or responds, so the call has had no effect.
      step.refuse(call, e.failure());
      return;
    }
    if (wait.isSettled()) {
      call.dropPrefetched();
    }
    if (wait instanceof WaitReason.ForBound bound) {
      renewBound(step, bound.readAt());
    }
    if (wait instanceof WaitReason.ForLock lock) {
      call.lock = lock.key();
    }
    // A key whose write is being replicated is still locked in effect.
    call.blocked =
        wait instanceof WaitReason.ForLock
            || (wait instanceof WaitReason.ForKey && locker(call.request) != null);
    waitQueue.park(call, wait);
  }

  private WaitReason dispatchOrPrefetch(ParticipantStep step, Call call) {
    try {
      return dispatch(step, call);
    } catch (WouldBlockException _) {
      return call.prefetched != null && call.prefetched.isComplete()
          ? state.stored().blocking(() -> dispatch(step, call))
          : prefetch(step, call);
    }
  }

  /// Reads a call's records outside the step, and then evaluates the call.
  private WaitReason prefetch(ParticipantStep step, Call call) {
    if (call.prefetched == null) {
      call.prefetched = new Prefetched(prefetches, call.request);
    }
    call.prefetched.fetch(
        step,
        intents,
        writer.lookbackTimestamp(step, call),
        later -> {
          if (waitQueue.takePrefetchWaiter(call)) {
            evaluate(later, call);
          }
        });
    return new WaitReason.ForPrefetch();
  }

  /// Brings the stored state of the keys that a request locks up to date.
  private WaitReason clearFor(ParticipantStep step, Request request) {
    WaitReason wait = batchResolver.clearFor(request);
    return wait.isSettled() ? sequences.writeBackFor(step, request) : wait;
  }

  private WaitReason dispatch(ParticipantStep step, Call call) {
    WaitReason cleared =
        locker(call.request) == null ? ParticipantStep.SETTLED : clearFor(step, call.request);
    if (!cleared.isSettled()) {
      return cleared;
    }
    return switch (call.request) {
      case Request.Read read -> reader.read(step, call, read);
      case Request.Refresh refresh -> reader.refresh(step, call, refresh);
      case Request.Lock lock -> locker.lock(step, call, lock);
      case Request.Prepare prepare -> preparer.prepare(step, call, prepare);
      case Request.CommitOnePhase commit -> writer.commitOnePhase(step, call, commit);
      case Request.Apply apply -> singles.apply(step, call, apply);
      case Request.NextValues next -> sequences.next(step, call, next);
      case Request.Push push -> txnRecords.push(step, call, push);
      case Request.Commit commit -> writer.commitTwoPhase(step, call, commit);
      case Request.Abort abort -> txnRecords.abort(step, call, abort.txn(), abort.cause());
      case Request.Heartbeat heartbeat -> txnRecords.heartbeat(step, call, heartbeat);
      case Request.Forget forget -> txnRecords.forget(step, call, forget);
      case Request.Status status -> txnRecords.status(step, call, status);
      case Request.Resolve resolve -> {
        txnRecords.stopTracking(resolve.txn());
        boolean batched = intents.decided(resolve.txn().id(), resolve.outcome());
        WaitReason wait = batched ? batchResolver.clearFor(resolve) : ParticipantStep.SETTLED;
        yield wait.isSettled() ? resolver.resolve(step, call, resolve) : wait;
      }
      case Request.ResolveAll all -> {
        txnRecords.stopTracking(all.txn());
        yield batchResolver.resolveAll(step, call, all);
      }
      case Request.Release release -> release(step, call, release);
      case Request.Unlock unlock -> unlock(step, call, unlock);
      case Request.Touch touch -> {
        locks.touch(touch.txn(), step.millis());
        yield step.reply(call, new Response.Done(), 0);
      }
    };
  }

  /// Requests one bound renewal for all waiting calls, and repeats it only after a timeout.
  private void renewBound(ParticipantStep step, long readAt) {
    boolean late = step.millis() - renewedMillis > RENEWAL_TICKS * config.tickMillis();
    if (readAt > renewing || late) {
      renewing = Math.max(renewing, readAt);
      renewedMillis = step.millis();
      step.add(new Effect.RenewBound(renewing));
    }
  }

  private WaitReason release(ParticipantStep step, Call call, Request.Release release) {
    TxnId attempt = release.txn().id();
    reservations.release(attempt);
    return onReleased(
        step, call, locks.release(attempt), parked -> requestsLocksFor(parked, attempt));
  }

  private WaitReason unlock(ParticipantStep step, Call call, Request.Unlock unlock) {
    TxnId attempt = unlock.txn().id();
    Set<Key> moved = locks.unlock(attempt.owner(), unlock.keys(), unlock.keep(), unlock.sequence());
    return onReleased(
        step,
        call,
        moved,
        parked ->
            requestsLocksFor(parked, attempt)
                && ((Request.Lock) parked.request).sequence() < unlock.sequence());
  }

  /// @param abandoned whether the coordinator has abandoned a waiting `Lock` call
  private WaitReason onReleased(
      ParticipantStep step, Call call, Set<Key> moved, Predicate<Call> abandoned) {
    step.reply(call, new Response.Done(), 0);
    // If these calls were re-evaluated, they would acquire locks that are held until they expire.
    for (Call left : waitQueue.withdraw(moved, abandoned)) {
      Key first = ((Request.Lock) left.request).keys().getFirst();
      step.reply(left, new Response.Waiting(first, List.of(), 0), 0);
    }
    wakeLockWaiters(step, moved);
    return ParticipantStep.SETTLED;
  }

  /// Returns whether a call requests locks for an attempt, or for an earlier attempt of the same
  /// owner.
  private static boolean requestsLocksFor(Call call, TxnId attempt) {
    return call.request instanceof Request.Lock lock
        && lock.txn().id().owner().equals(attempt.owner())
        && lock.txn().id().attempt() <= attempt.attempt();
  }

  private void onProposalCompleted(ParticipantStep step, Input.ProposalCompleted completed) {
    InFlightProposals.Proposal proposal = inFlight.complete(completed.proposal());
    if (proposal == null) {
      return;
    }
    prefetches.invalidate(proposal);
    batchResolver.wake();
    proposal.callback().onCompleted(step, completed.applied());
    List<Call> next = new ArrayList<>();
    proposal.keys().forEach(key -> next.addAll(waitQueue.takeKeyWaiters(key)));
    proposal.decisions().forEach(request -> next.addAll(waitQueue.takeDecisionWaiters(request)));
    evaluate(step, next);
    wakeLockWaiters(step, proposal.keys());
  }

  private void onBatchesResolved(ParticipantStep step, List<Span> spans) {
    // A call that waits for one span may have prefetched keys of another.
    spans.forEach(prefetches::invalidate);
    spans.forEach(span -> evaluate(step, waitQueue.takeWaitersIn(span)));
  }

  /// Re-evaluates the calls that wait for locks on these keys.
  private void wakeLockWaiters(ParticipantStep step, Collection<Key> keys) {
    keys.forEach(key -> evaluate(step, waitQueue.takeLockWaiters(key)));
  }

  private void tick(ParticipantStep step) {
    long now = step.millis();
    if (now - expiredMillis >= config.keepPlaceMillis() / 4) {
      expiredMillis = now;
      validator.expire(now);
      long heardBefore = step.silenceMillis() - config.heartbeatTimeoutMillis();
      sequences.expire(step, heardBefore);
      batchResolver.wake();
      batchResolver.reportProgress(step, now - config.heartbeatTimeoutMillis() / PROGRESS_DIVISOR);
      wakeLockWaiters(
          step, locks.expire(step.silenceMillis() - config.keepPlaceMillis(), heardBefore, now));
    }
    reservations.expire(now, txn -> txnRecords.isSilent(txn, step.silenceMillis()));
    for (Call call : waitQueue.takeLockWaitersSince(now - config.reportWaitMillis())) {
      reportBlockers(step, call);
    }
    evaluate(step, waitQueue.takeOutcomeWaiters());
    if (now - renewedMillis > RENEWAL_TICKS * config.tickMillis()) {
      evaluate(step, waitQueue.takeBoundWaiters());
    }
    advanceHorizon(step);
  }

  /// Advances the deduplication horizon, so that outcomes older than the retry window can be
  /// dropped.
  private void advanceHorizon(ParticipantStep step) {
    long window = config.retryWindowMillis();
    long before = Math.min(HlcTimestamp.millisOf(step.hlc()) - window, protectedFromMillis);
    if (advancingHorizon
        || before - state.deduplicationHorizonMillis() < Math.max(1, window / HORIZON_STEPS)) {
      return;
    }
    advancingHorizon = true;
    inFlight.propose(
        step,
        List.of(new Change.ForgetBefore(before)),
        List.of(),
        0,
        null,
        (_, _) -> advancingHorizon = false);
  }

  /// Reports a waiting call's blockers to its coordinator; the call keeps its queue position. The
  /// interval grows with the wait, because the coordinator queries all blockers after each report.
  /// A queue that advances is not deadlocked, so it uses the longest interval.
  private void reportBlockers(ParticipantStep step, Call call) {
    Key key = call.lock;
    TxnRef owner = locker(call.request);
    if (key == null || owner == null) {
      throw new IllegalStateException("waits for a lock without wanting one: " + call.request);
    }
    long since = locks.waitingSince(owner, key, call.sinceMillis);
    long least = config.reportWaitMillis();
    boolean moves = step.millis() - call.evaluatedMillis < least;
    long most = REPORT_STEPS * least;
    long pause = moves ? most : Math.clamp(2 * (call.sinceMillis - since), least, most);
    if (step.millis() - call.sinceMillis < pause) {
      waitQueue.park(call, new WaitReason.ForLock(key));
      return;
    }
    List<Blocker> blockers;
    try {
      blockers = state.evaluating(call, () -> locker.blockers(step, owner, key, call.mode));
    } catch (WouldBlockException _) {
      waitQueue.park(call, prefetch(step, call));
      return;
    }
    long waited = step.millis() - since;
    step.reply(call, new Response.Waiting(key, blockers, waited), 0);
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
          Request.ResolveAll _,
          Request.Forget _,
          Request.Release _,
          Request.Unlock _,
          Request.Touch _,
          Request.Status _ ->
          null;
    };
  }
}
