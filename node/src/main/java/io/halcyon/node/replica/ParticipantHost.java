package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.transaction.ChangeWriter;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.cache.TimestampCache;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.StepTime;
import io.halcyon.txn.participant.TermBound;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Span;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Runs the participant state machine (`io.halcyon.txn.participant`) at a shard's leader: feeds it
/// inputs and performs its effects. A host exists from the first transactional request in a term
/// until the shard has had none for a while (ADR-0012).
///
/// While it exists, single operations also go through the participant: writes as `Apply`, and reads
/// as reads without a transaction.
///
/// Owned by the shard's executor, unless a member states otherwise.
final class ParticipantHost {
  private static final int CACHE_SLOTS = 1 << 16;
  private static final int CACHE_RANGES = 256;
  private static final int LARGE_CHANGES = 512;
  private static final long FORGET_DELAY_NANOS = 200_000_000L;
  private static final long RESOLVE_DELAY_NANOS = 5_000_000L;
  private static final long IDLE_NANOS = 10_000_000_000L;
  private static final long IDLE_TICK_MILLIS = 1_000;

  /// If {@link #completeUpTo} lags the clock by more than this, the shard is idle and needs a run
  /// to advance its closed timestamp.
  static final long CLOSING_LAG_MAX = 2 * ClosedTimestampPolicy.PROMPT_LAG;

  private final Replica replica;
  private final ReplicaContext context;
  private final MemoryReservation lockMemory;
  private final LeaderState leader;
  private final ReplicaConfig config;
  private final ParticipantConfig participantConfig;
  private final ChangeWriter changes = new ChangeWriter(StoredKey::token);
  private final Participant participant;
  private final LockTable locks;
  private final ParticipantResponder responder;
  private final Ownership ownership;
  private final Map<Long, ParticipantCall> calls = new HashMap<>();
  private final StoredShardState state;
  private final Set<Long> inFlight = new HashSet<>();
  // Filled by the read pool.
  private final Queue<Input.ReadDone> readsDone = new ConcurrentLinkedQueue<>();
  private final Deque<Effect.Propose> ready = new ArrayDeque<>();
  // Proposals that no caller waits for. They share an entry with other proposals, or are proposed
  // after a delay.
  private final Deque<Effect.Propose> deferrable = new ArrayDeque<>();
  // Large proposals. An entry takes only one, so that small proposals do not queue behind them all.
  private final Deque<Effect.Propose> large = new ArrayDeque<>();
  private final KeylessWriteQueue keylessWrites;
  private final StagedLoads loads;
  private final Deque<Input> pendingInputs = new ArrayDeque<>();
  private final IntentIndex intents;
  // The entry whose completion is being processed. Calls that get their response meanwhile have
  // waited for it.
  private @Nullable InFlightEntry completing;
  private long lastCall;
  private int proposalsInLog;
  private long lastUsedNanos;
  private long closedTimestamp;
  private long deferrableDeadlineNanos;
  // Read by any thread.
  private volatile long closedForWatches;
  private volatile boolean locked;

  /// Creates a host. No entry may be in flight.
  ///
  /// The timestamp cache's low-water mark is taken after the leader has announced the participant
  /// to readers. A plain-mode read that missed the announcement took its timestamp earlier.
  static ParticipantHost begin(
      Replica replica,
      ReplicaContext context,
      ReplicaConfig config,
      LeaderState leader,
      LockTable locks) {
    leader.setParticipantActive(true);
    return new ParticipantHost(replica, context, config, leader, locks);
  }

  private ParticipantHost(
      Replica replica,
      ReplicaContext context,
      ReplicaConfig config,
      LeaderState leader,
      LockTable locks) {
    this.locks = locks;
    this.replica = replica;
    this.context = context;
    this.lockMemory = context.lockMemory().newReservation();
    this.config = config;
    this.leader = leader;
    this.ownership = replica.ownership();

    this.keylessWrites = new KeylessWriteQueue(replica.tokenOwnership(), config.entryBytesMax());
    this.loads = new StagedLoads(replica);
    this.participantConfig = participantConfig(config);
    // Acknowledged writes also took their timestamps from this clock.
    long startTimestamp = context.clock().now();
    TermBound bound = TermBound.of(replica.bound(), leader.term);
    long lowWater = Math.max(startTimestamp, replica.store().closedTs());
    this.state = replica.shardState();
    this.participant =
        new Participant(
            participantConfig,
            new RaisedBound(bound, lowWater),
            state,
            new TimestampCache(CACHE_SLOTS, CACHE_RANGES, lowWater),
            new RowPatcher(),
            new OwnedRows(ownership),
            locks);
    this.responder = new ParticipantResponder(replica, context, this::retry);
    this.intents = participant.intents();
    lastUsedNanos = context.nowNanos();
  }

  private static ParticipantConfig participantConfig(ReplicaConfig config) {
    ParticipantConfig defaults = ParticipantConfig.DEFAULT;
    return new ParticipantConfig(
        defaults.heartbeatTimeoutMillis(),
        defaults.reportWaitMillis(),
        defaults.keepPlaceMillis(),
        defaults.tickMillis(),
        config.retryWindow().toMillis(),
        defaults.heardMax());
  }

  /// Raises the term's low-water mark to the timestamp at which the participant started.
  private record RaisedBound(TermBound bound, long mark) implements TermBound {
    @Override
    public long lowWater() {
      return Math.max(bound.lowWater(), mark);
    }

    @Override
    public boolean covers(long readAt) {
      return bound.covers(readAt);
    }
  }

  /// Returns whether a call was checked against this host's ownership (R1).
  boolean accepts(ParticipantCall call) {
    return switch (call) {
      case ParticipantCall.Remote remote -> remote.checked() == ownership;
      case ParticipantCall.Read read -> read.checked() == ownership;
      // A write's keys are checked in the same run.
      case ParticipantCall.Write _ -> true;
    };
  }

  /// Submits a call to the participant. The checks of its keys stay valid, because this host ends
  /// when the ownership changes.
  void submit(ParticipantCall call) {
    if (calls.size() >= config.queuedOpsMax()) {
      ParticipantResponder.fail(
          call,
          new Failure.Overloaded(
              "shard " + replica.shard() + " has too many calls waiting", Duration.ofMillis(20)));
      return;
    }
    switch (call) {
      case ParticipantCall.Remote remote -> {
        lastUsedNanos = context.nowNanos();

        Failure full = context.lockMemory().check(remote.request());
        if (full == null) {
          submit(call, remote.request(), Long.MAX_VALUE);
        } else {
          ParticipantResponder.fail(call, full);
        }
      }
      case ParticipantCall.Read read -> submit(call, read.request(), Long.MAX_VALUE);
      case ParticipantCall.Write write ->
          submit(
              call,
              SingleWrite.request(write.write(), idOf(write), write.attempt()),
              write.write().deadlineNanos() / 1_000_000);
    }
  }

  /// Returns a write's request id. An internal write has none and is never retried, so it gets a
  /// fresh id.
  private RequestId idOf(ParticipantCall.Write write) {
    Command command = write.write().command();
    return command.isClientRequest()
        ? command.id()
        : new RequestId(-leader.term, context.clock().now(), context.clock().physical().millis());
  }

  private void submit(ParticipantCall call, Request request, long untilMillis) {
    lastCall++;
    calls.put(lastCall, call);
    if (loads.register(lastCall, call)) {
      lastUsedNanos = context.nowNanos();
    }
    step(new Input.RequestReceived(lastCall, request, untilMillis));
  }

  /// Queues a write whose command is keyless.
  void submitKeyless(PendingWrite write) {
    keylessWrites.add(write);
  }

  /// Retries a write whose attempt was aborted by another transaction.
  private void retry(ParticipantCall.Write aborted) {
    submit(new ParticipantCall.Write(aborted.write(), aborted.attempt() + 1, aborted.session()));
  }

  /// Reports the outcome of an entry to the participant.
  void onEntryCompleted(InFlightEntry entry, boolean applied) {
    completing = entry;
    proposalsInLog -= entry.proposals.size();
    for (long proposal : entry.proposals) {
      completeProposal(proposal, applied);
    }
    if (applied) {
      step(new Input.BoundMoved());
    }
    completing = null;
  }

  /// Returns whether a proposal is in an entry whose outcome the participant has not received yet.
  boolean awaitsLog() {
    return proposalsInLog > 0;
  }

  private void completeProposal(long proposal, boolean applied) {
    inFlight.remove(proposal);
    step(new Input.ProposalCompleted(proposal, applied));
  }

  /// Makes the participant index the stored intents, even if no request arrives.
  void start() {
    step(new Input.BoundMoved());
  }

  /// Passes one completed read to the participant, and returns whether there are more.
  boolean completeRead() {
    Input done = readsDone.poll();
    if (done != null) {
      step(done);
    }
    return !readsDone.isEmpty();
  }

  void tick() {
    participant.protectRequestsFrom(replica.protectedRequestsFrom());
    step(new Input.Tick());
  }

  /// Steps the participant. Inputs that a step causes are queued and processed afterwards, never
  /// reentrantly.
  private void step(Input input) {
    pendingInputs.add(input);
    if (pendingInputs.size() > 1) {
      return;
    }
    while (!pendingInputs.isEmpty()) {
      long millis = context.nowNanos() / 1_000_000;
      StepTime now = new StepTime(context.clock().now(), millis);
      List<Effect> effects =
          ReadScope.cacheOnly(() -> participant.step(pendingInputs.element(), now));
      effects.forEach(this::perform);
      pendingInputs.remove();
    }
    lockMemory.forceResize(participant.lockBytes() + intents.bytes());
    locked = participant.lockBytes() > 0;
  }

  /// Returns whether any transaction holds or awaits a lock here. Callable from any thread.
  boolean hasLocks() {
    return locked;
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Propose propose -> propose(propose);
      case Effect.Reply reply -> {
        loads.unregister(reply.call());
        ParticipantCall call = calls.remove(reply.call());
        if (call != null) {
          trace(call.span(), reply);
          responder.respond(call, reply.response(), reply.shown(), reply.lockWaitMillis());
        }
      }
      case Effect.Read(var read) ->
          replica
              .proposer()
              .readPool()
              .execute(() -> {
                state.run(read);
                readsDone.add(new Input.ReadDone(read));
                replica.flush();
              });
      case Effect.Drop drop -> fail(drop.call(), replica.notLeader());
      case Effect.Refuse refuse -> fail(refuse.call(), refuse.failure());
      case Effect.RenewBound _ -> {
        replica.metrics().boundRenewal();
        // The entry completes like any other, and advances the bound.
        var _ = replica.internalWrites().renewBound();
      }
    }
  }

  private void trace(TraceSpan span, Effect.Reply reply) {
    span.set("halcyon.lock_wait_millis", reply.lockWaitMillis());
    if (completing != null) {
      replica.replicationSpans().record(span, completing);
    }
  }

  private void fail(long call, Failure failure) {
    loads.unregister(call);
    ParticipantCall waiting = calls.remove(call);
    if (waiting != null) {
      ParticipantResponder.fail(waiting, failure);
    }
  }

  private void propose(Effect.Propose propose) {
    if (!context.clock().merge(propose.latest())) {
      pendingInputs.add(new Input.ProposalCompleted(propose.proposal(), false));
      return;
    }
    inFlight.add(propose.proposal());
    if (loads.tryStage(propose)) {
      return;
    }
    if (propose.changes().size() >= LARGE_CHANGES) {
      large.add(propose);
      return;
    }
    long delayNanos = maxDelayNanos(propose.changes());
    if (delayNanos == 0) {
      ready.add(propose);
      return;
    }
    long until = context.nowNanos() + delayNanos;
    deferrableDeadlineNanos =
        deferrable.isEmpty() ? until : Math.min(deferrableDeadlineNanos, until);
    deferrable.add(propose);
  }

  /// Returns how long changes may wait to share an entry with others. Only cleanup waits, because
  /// its transaction has already had its response.
  private static long maxDelayNanos(List<Change> changes) {
    long delayNanos = FORGET_DELAY_NANOS;
    for (Change change : changes) {
      long changeDelayNanos =
          switch (change) {
            case Change.RemoveRecord _ -> FORGET_DELAY_NANOS;
            case Change.RemoveIntent _, Change.RememberResolved _, Change.PutVersion _ ->
                RESOLVE_DELAY_NANOS;
            case Change.PutIntent _,
                Change.PutRecord _,
                Change.RememberRequest _,
                Change.ForgetBefore _,
                Change.Load _ ->
                0;
          };
      delayNanos = Math.min(delayNanos, changeDelayNanos);
    }
    return delayNanos;
  }

  boolean hasProposals() {
    return readyCount() > 0
        || !keylessWrites.isEmpty()
        || (!deferrable.isEmpty() && isDeferrableDue());
  }

  private boolean isDeferrableDue() {
    return context.nowNanos() - deferrableDeadlineNanos >= 0 || participant.awaitsProposal();
  }

  /// Returns the number of proposals that a caller waits for.
  int readyCount() {
    return ready.size() + large.size() + loads.readyCount();
  }

  /// Returns whether the next entry is large enough without waiting for more.
  boolean hasLargeProposal() {
    return !large.isEmpty() || loads.readyCount() > 0;
  }

  /// Moves ready proposals into an entry until it is full.
  void fillEntry(EntryWriter writer, InFlightEntry entry) {
    long latest = 0;
    Effect.Propose load = loads.begin(writer, large::add);
    if (load != null) {
      entry.awaitedCount++;
      latest = write(load, writer, entry);
    }
    keylessWrites.fill(writer, entry, readyCount() > 0 || !deferrable.isEmpty());
    if (!large.isEmpty()
        && !Lists.any(ready, propose -> propose.changes().size() >= LARGE_CHANGES)) {
      ready.add(large.remove());
    }
    while (!(ready.isEmpty() && deferrable.isEmpty())
        && (writer.count() == 0 || writer.bytes() < config.entryBytesMax())) {
      boolean awaited = !ready.isEmpty();
      Effect.Propose propose = awaited ? ready.remove() : deferrable.remove();
      entry.awaitedCount += awaited ? 1 : 0;
      latest = Math.max(latest, write(propose, writer, entry));
    }
    if (!entry.proposals.isEmpty() && replica.store().forgottenBeforeMillis() == 0) {
      // Without a deduplication horizon each replica drops outcomes by its own clock, and a long
      // transaction could miss that its request has committed.
      writer.forgetBefore(1);
    }
    if (latest > 0) {
      context.floor().onTimestampAssigned(replica.shard(), latest);
    }
  }

  /// Writes a proposal into the entry, and returns its greatest timestamp.
  private long write(Effect.Propose propose, EntryWriter writer, InFlightEntry entry) {
    changes.write(propose.changes(), writer);
    entry.proposals.add(propose.proposal());
    proposalsInLog++;
    return propose.latest();
  }

  /// Advances the closed timestamp, at or below which nothing more is written, and returns it. It
  /// lags behind the clock, because closing pushes the transactions in progress.
  long advanceClosedTimestamp() {
    boolean prompt = leader.closedTimestampPolicy.isPrompt(context.nowNanos());
    long lag = prompt ? ClosedTimestampPolicy.PROMPT_LAG : leader.closedTimestampPolicy.lag();
    long wanted = Math.min(context.clock().tick() - lag, context.floor().floor());
    long closable = participant.maxClosableTimestamp(wanted);
    if (closable > closedTimestamp) {
      participant.closeTimestamp(closable);
      closedTimestamp = closable;
    }
    closedForWatches = prompt ? closedTimestamp : 0;
    return closedTimestamp;
  }

  /// Returns, for watches, a timestamp up to which all writes in the spans are applied and no more
  /// can occur. Returns 0 until a run has seen a request for prompt closing ({@link
  /// ClosedTimestampPolicy#requestPrompt}). Callable from any thread.
  long completeUpTo(List<Span> spans) {
    // Read in this order: every intent at or below the closed timestamp has been indexed.
    long promised = closedForWatches;
    return Math.min(promised, intents.earliest(spans) - 1);
  }

  /// Returns the index of intents. Callable from any thread.
  IntentIndex intents() {
    return intents;
  }

  /// Returns the time until the participant needs its next tick, if no request arrives.
  long nextTickMillis() {
    if (participant.hasWaiters()) {
      return participantConfig.tickMillis();
    }
    long left = (deferrableDeadlineNanos - context.nowNanos()) / 1_000_000;
    return deferrable.isEmpty() ? IDLE_TICK_MILLIS : Math.clamp(left, 1, IDLE_TICK_MILLIS);
  }

  LockTable locks() {
    return locks;
  }

  /// Returns whether this host belongs to the leader's term.
  boolean belongsTo(@Nullable LeaderState current) {
    return current == leader;
  }

  /// Returns whether this host belongs to the leader's term and the shard's current ownership.
  boolean isCurrent(@Nullable LeaderState current) {
    return current == leader && ownership == replica.ownership();
  }

  /// Returns whether the shard has no transactional state, and has had no transactional request for
  /// a while.
  boolean isIdle() {
    return context.nowNanos() - lastUsedNanos > IDLE_NANOS
        && calls.isEmpty()
        && inFlight.isEmpty()
        && keylessWrites.isEmpty()
        && intents.isEmpty()
        && !participant.hasSequenceValues()
        && participant.lockHolders().isEmpty();
  }

  /// Stops the host and fails all pending calls. Proposals that are in the log may still take
  /// effect.
  void stop(Failure failure) {
    List<ParticipantCall> left = List.copyOf(calls.values());
    calls.clear();
    boolean withoutEffect = isCurrent(replica.leader()) && !awaitsLog();
    left.forEach(call ->
        ParticipantResponder.fail(call, withoutEffect ? failure : ambiguousIfWrite(call, failure)));
    keylessWrites.failAll(failure);
    ready.clear();
    large.clear();
    deferrable.clear();
    lockMemory.releaseAll();
  }

  private static Failure ambiguousIfWrite(ParticipantCall call, Failure failure) {
    return call instanceof ParticipantCall.Write
        ? new Failure.Ambiguous("the shard's leader changed while the write was in flight")
        : failure;
  }
}
