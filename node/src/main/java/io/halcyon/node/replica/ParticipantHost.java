package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.ReadScope;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.transaction.ChangeWriter;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.cache.TimestampCache;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.participant.Now;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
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
  private static final long FORGET_PATIENCE_NANOS = 200_000_000L;
  private static final long RESOLVE_PATIENCE_NANOS = 5_000_000L;
  private static final long IDLE_NANOS = 10_000_000_000L;
  private static final long IDLE_TICK_MILLIS = 1_000;

  /// If {@link #complete} lags the clock by more than this, the shard is idle and needs a run to
  /// advance its closed timestamp.
  static final long CLOSING_LAG_MAX = 2 * Closing.PROMPT_LAG;

  private final Replica replica;
  private final Serving serving;
  private final LeaderState leader;
  private final ReplicaConfig config;
  private final ParticipantConfig participants;
  private final ChangeWriter changes = new ChangeWriter(StoredKey::token);
  private final Participant participant;
  private final LockTable locks;
  private final HostedAnswers answers;
  private final Ownership ownership;
  private final Map<Long, HostedCall> calls = new HashMap<>();
  private final StoredShardState state;
  private final Set<Long> inFlight = new HashSet<>();
  // Filled by the read pool.
  private final Queue<Input.ReadDone> readsDone = new ConcurrentLinkedQueue<>();
  private final Deque<Effect.Propose> ready = new ArrayDeque<>();
  // Proposals that no caller waits for. They share an entry with other proposals, or are proposed
  // after a delay.
  private final Deque<Effect.Propose> patient = new ArrayDeque<>();
  // Large proposals. An entry takes only one, so that small proposals do not queue behind them all.
  private final Deque<Effect.Propose> large = new ArrayDeque<>();
  private final Housekeeping housekeeping;
  private final StagedLoads loads;
  private final Deque<Input> next = new ArrayDeque<>();
  private final IntentIndex intents;
  // The entry whose completion is being processed. Calls that get their response meanwhile have
  // waited for it.
  private @Nullable InFlightEntry landing;
  private long lastCall;
  private int proposalsInLog;
  private long usedNanos;
  private long closed;
  private long heldBytes;
  private long patientNanos;
  // Read by any thread.
  private volatile long closedForWatches;
  private volatile boolean locked;

  /// Creates a host. No entry may be in flight.
  ///
  /// The timestamp cache's low-water mark is taken after the leader has announced the participant
  /// to readers. A plain-mode read that missed the announcement took its timestamp earlier.
  static ParticipantHost begin(
      Replica replica, Serving serving, ReplicaConfig config, LeaderState leader, LockTable locks) {
    leader.participating(true);
    return new ParticipantHost(replica, serving, config, leader, locks);
  }

  private ParticipantHost(
      Replica replica, Serving serving, ReplicaConfig config, LeaderState leader, LockTable locks) {
    this.locks = locks;
    this.replica = replica;
    this.serving = serving;
    this.config = config;
    this.leader = leader;
    this.ownership = replica.ownership();

    this.housekeeping = new Housekeeping(replica.tenancy(), config.entryBytesMax());
    this.loads = new StagedLoads(replica);
    this.participants = participantConfig(config);
    // Acknowledged writes also took their timestamps from this clock.
    long mark = serving.clock().now();
    TermBound bound = TermBound.of(replica.bound(), leader.term);
    long lowWater = Math.max(mark, replica.store().closedTs());
    this.state = replica.shardState();
    this.participant =
        new Participant(
            participants,
            new RaisedBound(bound, lowWater),
            state,
            new TimestampCache(CACHE_SLOTS, CACHE_RANGES, lowWater),
            new RowPatcher(),
            new OwnedRows(ownership),
            locks);
    this.answers = new HostedAnswers(replica, serving, this::retry);
    this.intents = participant.intents();
    usedNanos = serving.nowNanos();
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
  boolean takes(HostedCall call) {
    return switch (call) {
      case HostedCall.Remote remote -> remote.checked() == ownership;
      case HostedCall.Read read -> read.checked() == ownership;
      // A write's keys are checked in the same run.
      case HostedCall.Write _ -> true;
    };
  }

  /// Submits a call to the participant. The checks of its keys stay valid, because this host ends
  /// when the ownership changes.
  void ask(HostedCall call) {
    if (calls.size() >= config.queuedOpsMax()) {
      HostedAnswers.fail(
          call,
          new Failure.Overloaded(
              "shard " + replica.shard() + " has too many calls waiting", Duration.ofMillis(20)));
      return;
    }
    switch (call) {
      case HostedCall.Remote remote -> {
        usedNanos = serving.nowNanos();

        Failure full = serving.held().refusal(remote.request());
        if (full == null) {
          ask(call, remote.request(), Long.MAX_VALUE);
        } else {
          HostedAnswers.fail(call, full);
        }
      }
      case HostedCall.Read read -> ask(call, read.request(), Long.MAX_VALUE);
      case HostedCall.Write write ->
          ask(
              call,
              SingleWrite.request(write.write(), idOf(write), write.attempt()),
              write.write().deadlineNanos() / 1_000_000);
    }
  }

  /// Returns a write's request id. An internal write has none and is never retried, so it gets a
  /// fresh id.
  private RequestId idOf(HostedCall.Write write) {
    Command command = write.write().command();
    return command.serves()
        ? command.id()
        : new RequestId(-leader.term, serving.clock().now(), serving.clock().physical().millis());
  }

  private void ask(HostedCall call, Request request, long untilMillis) {
    lastCall++;
    calls.put(lastCall, call);
    if (loads.asked(lastCall, call)) {
      usedNanos = serving.nowNanos();
    }
    step(new Input.Asked(lastCall, request, untilMillis));
  }

  /// Queues a write whose command is keyless.
  void keep(PendingWrite write) {
    housekeeping.add(write);
  }

  /// Retries a write whose attempt was aborted by another transaction.
  private void retry(HostedCall.Write aborted) {
    ask(new HostedCall.Write(aborted.write(), aborted.attempt() + 1, aborted.session()));
  }

  /// Reports the outcome of an entry to the participant.
  void landed(InFlightEntry entry, boolean applied) {
    landing = entry;
    proposalsInLog -= entry.proposals.size();
    for (long proposal : entry.proposals) {
      land(proposal, applied);
    }
    if (applied) {
      step(new Input.BoundMoved());
    }
    landing = null;
  }

  /// Returns whether a proposal is in an entry whose outcome the participant has not received yet.
  boolean awaitsLog() {
    return proposalsInLog > 0;
  }

  private void land(long proposal, boolean applied) {
    inFlight.remove(proposal);
    step(new Input.Landed(proposal, applied));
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
    next.add(input);
    if (next.size() > 1) {
      return;
    }
    while (!next.isEmpty()) {
      long millis = serving.nowNanos() / 1_000_000;
      Now now = new Now(serving.clock().now(), millis);
      List<Effect> effects = ReadScope.cacheOnly(() -> participant.step(next.element(), now));
      effects.forEach(this::perform);
      next.remove();
    }
    holds(participant.lockBytes() + intents.bytes());
    locked = participant.lockBytes() > 0;
  }

  /// Returns whether any transaction holds or awaits a lock here. Callable from any thread.
  boolean hasLocks() {
    return locked;
  }

  private void holds(long bytes) {
    serving.held().changed(bytes - heldBytes);
    heldBytes = bytes;
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Propose propose -> propose(propose);
      case Effect.Reply reply -> {
        loads.answered(reply.call());
        HostedCall call = calls.remove(reply.call());
        if (call != null) {
          trace(call.span(), reply);
          answers.answer(call, reply.response(), reply.shown(), reply.lockWaitMillis());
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
        var _ = replica.own().renewBound();
      }
    }
  }

  private void trace(TraceSpan span, Effect.Reply reply) {
    span.set("halcyon.lock_wait_millis", reply.lockWaitMillis());
    if (landing != null) {
      replica.replicationSpans().record(span, landing);
    }
  }

  private void fail(long call, Failure failure) {
    loads.answered(call);
    HostedCall waiting = calls.remove(call);
    if (waiting != null) {
      HostedAnswers.fail(waiting, failure);
    }
  }

  private void propose(Effect.Propose propose) {
    if (!serving.clock().merge(propose.latest())) {
      next.add(new Input.Landed(propose.proposal(), false));
      return;
    }
    inFlight.add(propose.proposal());
    if (loads.hold(propose)) {
      return;
    }
    if (propose.changes().size() >= LARGE_CHANGES) {
      large.add(propose);
      return;
    }
    long patience = patienceNanos(propose.changes());
    if (patience == 0) {
      ready.add(propose);
      return;
    }
    long until = serving.nowNanos() + patience;
    patientNanos = patient.isEmpty() ? until : Math.min(patientNanos, until);
    patient.add(propose);
  }

  /// Returns how long changes may wait to share an entry with others. Only cleanup waits, because
  /// its transaction has already had its response.
  private static long patienceNanos(List<Change> changes) {
    long patience = FORGET_PATIENCE_NANOS;
    for (Change change : changes) {
      long own =
          switch (change) {
            case Change.RemoveRecord _ -> FORGET_PATIENCE_NANOS;
            case Change.RemoveIntent _, Change.RememberResolved _, Change.PutVersion _ ->
                RESOLVE_PATIENCE_NANOS;
            case Change.PutIntent _,
                Change.PutRecord _,
                Change.RememberRequest _,
                Change.ForgetBefore _,
                Change.Load _ ->
                0;
          };
      patience = Math.min(patience, own);
    }
    return patience;
  }

  boolean hasProposals() {
    return ready() > 0 || !housekeeping.isEmpty() || (!patient.isEmpty() && patienceIsOver());
  }

  private boolean patienceIsOver() {
    return serving.nowNanos() - patientNanos >= 0 || participant.awaitsLanding();
  }

  /// Returns the number of proposals that a caller waits for.
  int ready() {
    return ready.size() + large.size() + loads.readyCount();
  }

  /// Returns whether the next entry is large enough without waiting for more.
  boolean hasLargeProposal() {
    return !large.isEmpty() || loads.readyCount() > 0;
  }

  /// Moves ready proposals into an entry until it is full.
  void fill(EntryWriter writer, InFlightEntry entry) {
    long latest = 0;
    Effect.Propose load = loads.begin(writer, large::add);
    if (load != null) {
      entry.awaited++;
      latest = write(load, writer, entry);
    }
    housekeeping.fill(writer, entry, ready() > 0 || !patient.isEmpty());
    if (!large.isEmpty()
        && !Lists.any(ready, propose -> propose.changes().size() >= LARGE_CHANGES)) {
      ready.add(large.remove());
    }
    while (!(ready.isEmpty() && patient.isEmpty())
        && (writer.count() == 0 || writer.bytes() < config.entryBytesMax())) {
      boolean awaited = !ready.isEmpty();
      Effect.Propose propose = awaited ? ready.remove() : patient.remove();
      entry.awaited += awaited ? 1 : 0;
      latest = Math.max(latest, write(propose, writer, entry));
    }
    if (!entry.proposals.isEmpty() && replica.store().forgottenBeforeMillis() == 0) {
      // Without a deduplication horizon each replica drops outcomes by its own clock, and a long
      // transaction could miss that its request has committed.
      writer.forgetBefore(1);
    }
    if (latest > 0) {
      serving.floor().assigned(replica.shard(), latest);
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
  long close() {
    boolean prompt = leader.closing.prompt(serving.nowNanos());
    long lag = prompt ? Closing.PROMPT_LAG : leader.closing.lag();
    long wanted = Math.min(serving.clock().tick() - lag, serving.floor().floor());
    long closable = participant.closable(wanted);
    if (closable > closed) {
      participant.closed(closable);
      closed = closable;
    }
    closedForWatches = prompt ? closed : 0;
    return closed;
  }

  /// Returns, for watches, a timestamp up to which all writes in the spans are applied and no more
  /// can occur. Returns 0 until a run has seen a request for prompt closing ({@link Closing#want}).
  /// Callable from any thread.
  long complete(List<Span> spans) {
    // Read in this order: every intent at or below the closed timestamp has been indexed.
    long promised = closedForWatches;
    return Math.min(promised, intents.earliest(spans) - 1);
  }

  /// Returns the index of intents. Callable from any thread.
  IntentIndex intents() {
    return intents;
  }

  /// Returns the time until the participant needs its next tick, if no request arrives.
  long quietMillis() {
    if (participant.hasWaiters()) {
      return participants.tickMillis();
    }
    long left = (patientNanos - serving.nowNanos()) / 1_000_000;
    return patient.isEmpty() ? IDLE_TICK_MILLIS : Math.clamp(left, 1, IDLE_TICK_MILLIS);
  }

  LockTable locks() {
    return locks;
  }

  /// Returns whether this host belongs to the leader's term.
  boolean belongsTo(@Nullable LeaderState now) {
    return now == leader;
  }

  /// Returns whether this host belongs to the leader's term and the shard's current ownership.
  boolean serves(@Nullable LeaderState now) {
    return now == leader && ownership == replica.ownership();
  }

  /// Returns whether the shard has no transactional state, and has had no transactional request for
  /// a while.
  boolean idle() {
    return serving.nowNanos() - usedNanos > IDLE_NANOS
        && calls.isEmpty()
        && inFlight.isEmpty()
        && housekeeping.isEmpty()
        && intents.isEmpty()
        && !participant.hasSequenceValues()
        && participant.lockHolders().isEmpty();
  }

  /// Stops the host and fails all pending calls. Proposals that are in the log may still take
  /// effect.
  void end(Failure failure) {
    List<HostedCall> left = List.copyOf(calls.values());
    calls.clear();
    boolean withoutEffect = serves(replica.leader()) && !awaitsLog();
    left.forEach(
        call -> HostedAnswers.fail(call, withoutEffect ? failure : uncertain(call, failure)));
    housekeeping.failAll(failure);
    ready.clear();
    large.clear();
    patient.clear();
    holds(0);
  }

  private static Failure uncertain(HostedCall call, Failure failure) {
    return call instanceof HostedCall.Write
        ? new Failure.Ambiguous("the shard's leader changed while the write was in flight")
        : failure;
  }
}
