package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.command.SingleWrite;
import io.halcyon.node.replica.state.ClosedTimestampPolicy;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.StepTime;
import io.halcyon.txn.participant.TermBound;
import io.halcyon.txn.record.Span;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the participant state machine (`io.halcyon.txn.participant`) at a shard's leader: feeds it
/// inputs and performs its effects. A host serves one term and one ownership.
///
/// Single operations go through the participant too (ADR-0012): writes as `Apply`, and reads by
/// {@link #tryAdmitRead} or as reads without a transaction.
///
/// Owned by the shard's executor, unless a member states otherwise.
public final class ParticipantHost {
  /// The services of the replica that the participant's effects and ticks need.
  public interface Environment {
    /// Runs a read on a thread that may wait for the disk, and then starts a run.
    void readInBackground(Runnable read);

    /// Starts an entry that advances the bound (C1). It completes like any other entry.
    void renewBound();

    /// Returns the creation time from which request outcomes must be retained.
    long protectedRequestsFrom();

    /// Returns whether a token move is waiting, or soon will be, for this shard to release tokens.
    boolean isMoveSource();
  }

  private static final long IDLE_TICK_MILLIS = 1_000;

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final LeaderState leader;
  private final ReplicaConfig config;
  private final ParticipantConfig participantConfig;
  private final Participant participant;
  private final ParticipantLock lock = new ParticipantLock();
  private final LockTable locks;
  private final LockMemoryLimiter lockMemory;
  private final MemoryReservation lockReservation;
  private final ParticipantResponder responder;
  private final ProposalQueue proposals;
  private final Environment environment;
  private final Consumer<ParticipantCall.Write> retry = this::retry;
  private final Ownership ownership;
  private final Map<Long, ParticipantCall> calls = new HashMap<>();
  private final StoredShardState state;

  /// @param releaseSlot that of the large call which caused the read; null for other calls
  private record CompletedRead(Input.ReadDone input, @Nullable Runnable releaseSlot) {}

  // Filled by the read pool.
  private final Queue<CompletedRead> readsDone = new ConcurrentLinkedQueue<>();
  private final Deque<List<? extends Input>> pendingInputs = new ArrayDeque<>();
  private final IntentIndex intents;
  // The entry whose completion is being processed. Calls that get their response meanwhile have
  // waited for it.
  private @Nullable InFlightEntry completing;
  // Set during a step for a large call, until that starts a read.
  private @Nullable Runnable releaseSlot;
  private long lastCall;
  private int proposalsInLog;

  // Updated at each tick. A stall that could matter has made one due.
  private long graceMillis;

  // Guarded by the lock.
  private long closedTimestamp;
  // Read by any thread.
  private volatile long closedForWatches;

  /// Creates a host. No entry may be in flight, and the previous host must have stopped: the
  /// timestamp cache's low-water mark is taken here, above every read that it admitted.
  public ParticipantHost(
      ReplicaRole role,
      ReplicaData data,
      LogBound bound,
      HlcClock clock,
      FloorKeeper floor,
      ReplicaConfig config,
      LockMemoryLimiter lockMemory,
      ParticipantCaches caches,
      ParticipantResponder responder,
      ProposalQueue proposals,
      Environment environment,
      LeaderState leader,
      LockTable locks) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.floor = floor;
    this.config = config;
    this.lockMemory = lockMemory;
    this.lockReservation = lockMemory.newReservation();
    this.responder = responder;
    this.proposals = proposals;
    this.environment = environment;
    this.leader = leader;
    this.locks = locks;
    this.ownership = data.ownership();
    ParticipantCaches.Sizes sizes = caches.sizes();
    this.participantConfig = participantConfig(config, sizes);
    // Acknowledged writes also took their timestamps from this clock.
    long startTimestamp = clock.now();
    TermBound termBound = TermBound.of(bound, leader.term);
    long lowWater = Math.max(startTimestamp, data.store().closedTs());
    this.state = data.shardState();
    this.participant =
        new Participant(
            participantConfig,
            new RaisedBound(termBound, lowWater),
            state,
            sizes.newTimestampCache(lowWater),
            new RowPatcher(),
            new OwnedRows(ownership),
            locks);
    this.intents = participant.intents();
  }

  private static ParticipantConfig participantConfig(
      ReplicaConfig config, ParticipantCaches.Sizes sizes) {
    ParticipantConfig defaults = ParticipantConfig.DEFAULT;
    return new ParticipantConfig(
        defaults.heartbeatTimeoutMillis(),
        defaults.reportWaitMillis(),
        defaults.keepPlaceMillis(),
        defaults.tickMillis(),
        config.retryWindow().toMillis(),
        defaults.heardMax(),
        sizes.recentWritersBytes());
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
  public boolean accepts(ParticipantCall call) {
    return switch (call) {
      case ParticipantCall.Remote remote -> remote.checked() == ownership;
      case ParticipantCall.Read read -> read.checked() == ownership;
      // A write's keys are checked in the same run.
      case ParticipantCall.Write _ -> true;
    };
  }

  /// Submits calls to the participant, in one step. The checks of their keys stay valid, because
  /// this host ends when the ownership changes.
  public void submit(List<? extends ParticipantCall> arrived) {
    List<Input> inputs = new ArrayList<>(arrived.size());
    for (ParticipantCall call : arrived) {
      Failure refused = checkRoom(call);
      if (refused == null) {
        inputs.add(register(call));
      } else {
        ParticipantResponder.fail(call, refused);
      }
    }
    if (!inputs.isEmpty()) {
      step(inputs);
    }
  }

  /// Submits a call that holds a slot among the {@link LargeCalls}.
  ///
  /// @param release called once the call waits for neither the disk nor the log, as in a lock wait
  public void submitLarge(ParticipantCall call, Runnable release) {
    stepWithSlot(() -> submit(List.of(call)), release);
  }

  private void stepWithSlot(Runnable step, Runnable release) {
    int ready = proposals.readyCount();
    releaseSlot = release;
    step.run();
    boolean reads = releaseSlot == null;
    releaseSlot = null;
    if (!reads && proposals.readyCount() == ready) {
      release.run();
    }
  }

  private @Nullable Failure checkRoom(ParticipantCall call) {
    if (calls.size() >= config.queuedOpsMax()) {
      return new Failure.Overloaded(
          "shard " + role.shard() + " has too many calls waiting", Duration.ofMillis(20));
    }
    return call instanceof ParticipantCall.Remote remote
        ? lockMemory.check(remote.request(), remote.loadClass())
        : null;
  }

  private Input register(ParticipantCall call) {
    lastCall++;
    calls.put(lastCall, call);
    proposals.registerLoad(lastCall, call);
    return switch (call) {
      case ParticipantCall.Remote remote -> {
        if (!(remote.request() instanceof Request.Read)) {
          leader.closedTimestampPolicy.onWritingTransaction(clock.physical().monotonicNanos());
        }
        yield new Input.RequestReceived(lastCall, remote.request());
      }
      case ParticipantCall.Read read -> new Input.RequestReceived(lastCall, read.request());
      case ParticipantCall.Write write ->
          new Input.RequestReceived(
              lastCall,
              SingleWrite.request(write.write(), idOf(write), write.attempt()),
              write.write().deadlineNanos() / 1_000_000);
    };
  }

  /// Admits a read without a run of the executor; see {@link Participant#tryAdmitRead}. Also
  /// returns false while the participant is in a step. Callable from any thread.
  ///
  /// @param checked the ownership against which the read's keys were checked
  public boolean tryAdmitRead(LeaderState term, Ownership checked, List<Span> spans, long readAt) {
    long stamp = term == leader && checked == ownership ? lock.tryLock(false) : 0;
    if (stamp == 0) {
      return false;
    }
    try {
      return participant.tryAdmitRead(spans, readAt);
    } finally {
      lock.unlock(stamp);
    }
  }

  /// Returns a write's request id. An internal write has none and is never retried, so it gets a
  /// fresh id.
  private RequestId idOf(ParticipantCall.Write write) {
    Command command = write.write().command();
    return command.isClientRequest()
        ? command.id()
        : new RequestId(-leader.term, clock.now(), clock.physical().millis());
  }

  /// Queues a write whose command is keyless.
  public void submitKeyless(PendingWrite write) {
    proposals.addKeyless(write);
  }

  /// Retries a write whose attempt was aborted by another transaction.
  private void retry(ParticipantCall.Write aborted) {
    submit(List.of(new ParticipantCall.Write(aborted.write(), aborted.attempt() + 1)));
  }

  /// Reports the outcome of an entry to the participant.
  public void onEntryCompleted(InFlightEntry entry, boolean applied) {
    completing = entry;
    proposalsInLog -= entry.proposals.size();
    for (long proposal : entry.proposals) {
      step(new Input.ProposalCompleted(proposal, applied));
    }
    if (applied) {
      step(new Input.BoundMoved());
    }
    completing = null;
  }

  /// Returns whether a proposal is in an entry whose outcome the participant has not received yet.
  public boolean awaitsLog() {
    return proposalsInLog > 0;
  }

  /// Makes the participant index the stored intents, even if no request arrives.
  public void start() {
    step(new Input.BoundMoved());
  }

  /// Passes one completed read to the participant, and returns whether there are more.
  public boolean completeRead() {
    CompletedRead done = readsDone.poll();
    if (done != null && done.releaseSlot != null) {
      stepWithSlot(() -> step(done.input), done.releaseSlot);
    } else if (done != null) {
      step(done.input);
    }
    return !readsDone.isEmpty();
  }

  public void tick() {
    long timeoutNanos = participantConfig.heartbeatTimeoutMillis() * 1_000_000;
    graceMillis = (clock.physical().stretch(timeoutNanos) - timeoutNanos) / 1_000_000;
    participant.protectRequestsFrom(environment.protectedRequestsFrom());
    participant.avoidBatches(environment.isMoveSource());
    step(new Input.Tick());
  }

  private void step(Input input) {
    step(List.of(input));
  }

  /// Steps the participant. Inputs that a step causes are queued and processed afterwards, never
  /// reentrantly.
  private void step(List<? extends Input> inputs) {
    pendingInputs.add(inputs);
    if (pendingInputs.size() > 1) {
      return;
    }
    while (!pendingInputs.isEmpty()) {
      long millis = clock.physical().monotonicNanos() / 1_000_000;
      List<Effect> effects;
      long stamp = lock.lock();
      try {
        StepTime now = new StepTime(clock.now(), millis, graceMillis);
        effects = ReadScope.cacheOnly(() -> participant.step(pendingInputs.element(), now));
      } finally {
        lock.unlock(stamp);
      }
      effects.forEach(this::perform);
      pendingInputs.remove();
    }
    lockReservation.forceResize(participant.lockBytes() + intents.bytes());
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Propose propose -> propose(propose);
      case Effect.Reply reply -> {
        proposals.unregisterLoad(reply.call());
        ParticipantCall call = calls.remove(reply.call());
        if (call != null) {
          responder.respond(call, reply, completing, retry);
        }
      }
      case Effect.Read(var read) -> {
        Runnable release = releaseSlot;
        releaseSlot = null;
        environment.readInBackground(() -> {
          state.run(read);
          readsDone.add(new CompletedRead(new Input.ReadDone(read), release));
        });
      }
      case Effect.Drop drop -> fail(drop.call(), role.notLeader());
      case Effect.Refuse refuse -> fail(refuse.call(), refuse.failure());
      case Effect.RenewBound _ -> environment.renewBound();
    }
  }

  private void fail(long call, Failure failure) {
    proposals.unregisterLoad(call);
    ParticipantCall waiting = calls.remove(call);
    if (waiting != null) {
      ParticipantResponder.fail(waiting, failure);
    }
  }

  private void propose(Effect.Propose propose) {
    if (!clock.merge(propose.latest())) {
      pendingInputs.add(List.of(new Input.ProposalCompleted(propose.proposal(), false)));
      return;
    }

    proposals.add(propose);
  }

  /// Returns whether there is something to propose now.
  public boolean hasProposals() {
    return proposals.readyCount() > 0
        || proposals.hasKeyless()
        || (proposals.hasDeferrable()
            && (proposals.deferrableNanosLeft() <= 0 || participant.awaitsProposal()));
  }

  /// Returns the number of callers that wait for a proposal.
  public int readyCount() {
    return proposals.readyCount();
  }

  /// Returns whether the next entry is large enough without waiting for more.
  public boolean hasLargeProposal() {
    return proposals.hasLargeProposal();
  }

  /// Moves proposals into a new entry until it is full.
  public void fillEntry(EntryWriter writer, InFlightEntry entry) {
    try {
      proposals.fillEntry(writer, entry);
    } finally {
      proposalsInLog += entry.proposals.size();
    }
  }

  /// Advances the closed timestamp, at or below which nothing more is written, and returns it. It
  /// lags behind the clock, because closing pushes the transactions in progress.
  public long advanceClosedTimestamp() {
    return closeAndUnlock(lock.lock());
  }

  /// Like {@link #advanceClosedTimestamp}, but callable from any thread. Returns false if the
  /// participant is busy.
  public boolean tryAdvanceClosedTimestamp() {
    long stamp = lock.tryLock(true);
    if (stamp != 0) {
      closeAndUnlock(stamp);
    }
    return stamp != 0;
  }

  private long closeAndUnlock(long stamp) {
    try {
      ClosedTimestampPolicy policy = leader.closedTimestampPolicy;
      long nowNanos = clock.physical().monotonicNanos();
      long lag = policy.lag(nowNanos);
      // Nothing above the floor is published, so closing more would only push transactions.
      long wanted = lag == 0 ? clock.tick() : Math.min(clock.tick() - lag, floor.floor());
      long closable = participant.maxClosableTimestamp(wanted);
      if (closable > closedTimestamp) {
        participant.closeTimestamp(closable);
        closedTimestamp = closable;
      }
      closedForWatches = policy.isPrompt(nowNanos) ? closedTimestamp : 0;
      return closedTimestamp;
    } finally {
      lock.unlock(stamp);
    }
  }

  /// Returns, for watches, a timestamp up to which all writes in the spans are applied and no more
  /// can occur. Returns 0 until closing has seen a request for prompt closing ({@link
  /// ClosedTimestampPolicy#requestPrompt}). Callable from any thread.
  public long completeUpTo(List<Span> spans) {
    // Read in this order: every intent at or below the closed timestamp has been indexed.
    long promised = closedForWatches;
    return Math.min(promised, intents.earliest(spans) - 1);
  }

  /// Returns the index of intents. Callable from any thread.
  public IntentIndex intents() {
    return intents;
  }

  /// Returns the time until the participant needs its next tick, if no request arrives.
  public long nextTickMillis() {
    if (participant.needsTicks()) {
      return participantConfig.tickMillis() * clock.physical().slowdown();
    }
    return proposals.hasDeferrable()
        ? Math.clamp(proposals.deferrableNanosLeft() / 1_000_000, 1, IDLE_TICK_MILLIS)
        : IDLE_TICK_MILLIS;
  }

  public LockTable locks() {
    return locks;
  }

  /// Returns whether this host belongs to the leader's term and the shard's current ownership.
  public boolean isCurrent(@Nullable LeaderState current) {
    return current == leader && ownership == data.ownership();
  }

  /// Stops the host and fails all pending calls. Proposals that are in the log may still take
  /// effect.
  public void stop(Failure failure) {
    lock.close();
    List<ParticipantCall> left = List.copyOf(calls.values());
    calls.clear();
    boolean withoutEffect = isCurrent(role.leader()) && !awaitsLog();
    left.forEach(call ->
        ParticipantResponder.fail(call, withoutEffect ? failure : ambiguousIfWrite(call, failure)));
    proposals.failAll(failure);
    lockReservation.releaseAll();
  }

  private static Failure ambiguousIfWrite(ParticipantCall call, Failure failure) {
    return call instanceof ParticipantCall.Write
        ? new Failure.Ambiguous("the shard's leader changed while the write was in flight")
        : failure;
  }
}
