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

/// Runs the participant of a shard's leader, as `io.halcyon.txn.participant` asks it of a shell,
/// from the first request of a transaction in a term until there has been none for a while
/// (ADR-0012).
///
/// Single operations take part as long as it exists: writes as `Apply`, reads as reads of nobody.
///
/// Owned by the proposer's turn, but for what says otherwise.
final class ParticipantHost {
  private static final int CACHE_SLOTS = 1 << 16;
  private static final int CACHE_RANGES = 256;
  private static final int LARGE_CHANGES = 512;
  private static final long FORGET_PATIENCE_NANOS = 200_000_000L;
  private static final long RESOLVE_PATIENCE_NANOS = 5_000_000L;
  private static final long IDLE_NANOS = 10_000_000_000L;
  private static final long IDLE_TICK_MILLIS = 1_000;

  /// Further behind than this what is complete is only because nothing happens.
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
  // What nobody waits for: it goes along with other proposals, or when it has waited for long.
  private final Deque<Effect.Propose> patient = new ArrayDeque<>();
  // One of these goes into an entry, so that short proposals do not queue behind them all.
  private final Deque<Effect.Propose> large = new ArrayDeque<>();
  private final Housekeeping housekeeping;
  private final StagedLoads loads;
  private final Deque<Input> next = new ArrayDeque<>();
  private final IntentIndex intents;
  // Calls that are answered while an entry lands have waited for it.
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

  /// Begins; no entry may be in flight.
  ///
  /// The mark at or below which everything counts as read is taken after the leader shows this host
  /// to readers: a plain read that has not seen it took its timestamp before.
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
    // Writes that were acknowledged took their timestamps from this clock, too.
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

  /// The mark of the term, or of the switch if that is above.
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

  /// Returns whether a call was found to be in place by what the shard owns now (R1).
  boolean takes(HostedCall call) {
    return switch (call) {
      case HostedCall.Remote remote -> remote.checked() == ownership;
      case HostedCall.Read read -> read.checked() == ownership;
      // Its keys are checked in the same turn.
      case HostedCall.Write _ -> true;
    };
  }

  /// Takes what somebody asks. Everything checked about its keys holds as long as the ownership
  /// does, with which this host ends.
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

  /// What the node does for itself has no request id; nobody will ever repeat it.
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

  /// Takes a write whose command is keyless.
  void keep(PendingWrite write) {
    housekeeping.add(write);
  }

  /// Continues a write whose attempt was aborted by others.
  private void retry(HostedCall.Write aborted) {
    ask(new HostedCall.Write(aborted.write(), aborted.attempt() + 1, aborted.session()));
  }

  /// The fate of an entry is known.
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

  /// Returns whether a proposal is in an entry whose fate it has not been told.
  boolean awaitsLog() {
    return proposalsInLog > 0;
  }

  private void land(long proposal, boolean applied) {
    inFlight.remove(proposal);
    step(new Input.Landed(proposal, applied));
  }

  /// Has the participant index the stored intents, even if nobody asks anything.
  void start() {
    step(new Input.BoundMoved());
  }

  /// Hands the participant a read that is done; returns whether there are more.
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

  /// Steps may cause others; those are taken after, never inside.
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

  /// Returns whether any transaction holds or awaits a lock here. Any thread.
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
        // The entry lands like any other, and moves the bound.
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

  /// Returns how long changes may wait for others to go along with: their transaction was answered
  /// before.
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

  /// Returns how many proposals somebody waits for.
  int ready() {
    return ready.size() + large.size() + loads.readyCount();
  }

  /// Returns whether the next entry is large enough without waiting for more.
  boolean hasLargeProposal() {
    return !large.isEmpty() || loads.readyCount() > 0;
  }

  /// Moves what is ready into an entry, as far as it fits.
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
      // Without a horizon each replica drops outcomes by its own clock, and a long transaction
      // could miss that its request has committed.
      writer.forgetBefore(1);
    }
    if (latest > 0) {
      serving.floor().assigned(replica.shard(), latest);
    }
  }

  /// Returns the proposal's greatest timestamp.
  private long write(Effect.Propose propose, EntryWriter writer, InFlightEntry entry) {
    changes.write(propose.changes(), writer);
    entry.proposals.add(propose.proposal());
    proposalsInLog++;
    return propose.latest();
  }

  /// Promises that nothing more is written at or below a timestamp some way behind, and returns the
  /// greatest so promised. Behind, because what is closed pushes the transactions under way.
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

  /// Returns a timestamp up to which everything in some spans is applied and nothing more will be
  /// written, for watches; 0 until a turn has seen that they want it ({@link Closing#want}). Any
  /// thread.
  long complete(List<Span> spans) {
    // In this order: every intent at or below what is closed has been indexed.
    long promised = closedForWatches;
    return Math.min(promised, intents.earliest(spans) - 1);
  }

  /// Any thread.
  IntentIndex intents() {
    return intents;
  }

  /// Returns for how long nothing happens unless somebody asks.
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

  /// Returns whether this host is of the leader's term.
  boolean belongsTo(@Nullable LeaderState now) {
    return now == leader;
  }

  /// Returns whether this host is of the leader's term and of what the shard owns now.
  boolean serves(@Nullable LeaderState now) {
    return now == leader && ownership == replica.ownership();
  }

  /// Returns whether no transaction takes part any more, nor has for a while.
  boolean idle() {
    return serving.nowNanos() - usedNanos > IDLE_NANOS
        && calls.isEmpty()
        && inFlight.isEmpty()
        && housekeeping.isEmpty()
        && intents.isEmpty()
        && !participant.hasSequenceValues()
        && participant.lockHolders().isEmpty();
  }

  /// Ends: nobody is answered any more but with a failure. What is in the log may take effect.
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
