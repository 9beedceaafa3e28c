package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.txn.lock.LockTable;
import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements group commit at the leader: evaluates queued writes in order into log entries, and
/// proposes them. Writes accumulate while entries are in flight, so a busy shard fills its entries
/// and a lone write is proposed at once. Only {@link Gathering} adds a delay.
///
/// The leader has two modes (ADR-0012). In plain mode, {@link PlainBatch} evaluates the writes.
/// While transactions use the shard, the participant in {@link ParticipantHost} evaluates them.
///
/// Evaluation runs on the shard's executor ({@link Turns}), one thread at a time. {@link #submit}
/// and {@link #kick} may be called by any thread and never block.
final class Proposer {
  private static final Logger log = LoggerFactory.getLogger(Proposer.class);

  /// With more queued writes than this, evaluation runs on the pool instead of the caller's thread.
  private static final int TURN_OPS_ON_CALLER = 256;

  private final Replica replica;
  private final Serving serving;
  private final ReplicaConfig config;
  private final Evaluation evaluation;
  private final Admittance admittance;
  private final ConcurrentLinkedQueue<PendingWrite> queue = new ConcurrentLinkedQueue<>();
  private final Backlog backlog;
  private final Turns turns;
  // Owned by the shard's executor.
  private final EntryWriter writer = new EntryWriter();
  private final ArrayDeque<PendingWrite> deferred = new ArrayDeque<>();
  private boolean loadWaits;
  private final Gathering gathering;
  private final WritePrefetches prefetches;
  private final AtomicBoolean alarmed = new AtomicBoolean();
  private final ConcurrentLinkedQueue<HostedCall> asked = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<InFlightEntry> landed = new ConcurrentLinkedQueue<>();
  // The time of the participant's next tick. Owned by the shard's executor.
  private long tickNanos = Long.MAX_VALUE;
  private final AtomicBoolean ticks = new AtomicBoolean();
  private final Rulings rulings;
  private final Rulings suspendedRulings;
  private final Handovers handovers;
  // Null in plain mode. Owned by the shard's executor, except for the host's thread-safe methods.
  private volatile @Nullable ParticipantHost host;

  Proposer(Replica replica, Serving serving, ReplicaConfig config, Evaluation evaluation) {
    this.replica = replica;
    this.serving = serving;
    this.config = config;
    this.evaluation = evaluation;
    this.turns = new Turns(evaluation, serving::nowNanos, this::step);
    this.backlog = new Backlog(replica.shard(), config);
    this.admittance = replica.admittance();
    this.prefetches = new WritePrefetches(replica, evaluation.reads());
    this.rulings = new Rulings(replica, serving, admittance);
    this.suspendedRulings = new Rulings(replica, serving, admittance);
    this.handovers = new Handovers(replica, serving, evaluation, new HandoverSteps());
    this.gathering = new Gathering(config.gatheringMax().toNanos(), config.entryOpsMax());
  }

  /// Queues a write. It is evaluated after the next {@link #kick}.
  void submit(PendingWrite write) {
    if (write.command() instanceof Command.Confirm) {
      // New terms and reads depend on these no-ops, and there are only ever a few.
      backlog.admitAnyway(write.bytes());
      queue.add(write);
      return;
    }
    // Reads and token moves depend on internal writes, so those are never rejected for their
    // deadline.
    Failure refused =
        backlog.admit(
            write.bytes(),
            () ->
                write.command().serves()
                    ? write.deadlineNanos() - serving.nowNanos()
                    : Long.MAX_VALUE);
    if (refused != null) {
      replica.metrics().shed();
      write.fail(refused);
      return;
    }
    queue.add(write);
  }

  /// Queues an ownership change. It is evaluated when no entry is in flight.
  void rule(PendingWrite write) {
    boolean locksSaved = write.command() instanceof Command.Rule rule && rule.locksSaved();
    (locksSaved ? suspendedRulings : rulings).add(write);
  }

  /// Queues a call for the participant. The next run starts the participant if necessary.
  void ask(HostedCall call) {
    asked.add(call);
  }

  Handovers handovers() {
    return handovers;
  }

  /// Returns the participant's host; null in plain mode.
  @Nullable ParticipantHost host() {
    return host;
  }

  /// Queues a completed entry for the participant that proposed it. The caller then calls {@link
  /// #kick}.
  void landed(InFlightEntry entry) {
    landed.add(entry);
  }

  /// Schedules a run after this call, on another thread.
  void kick() {
    turns.kick();
  }

  /// Like {@link #kick}, but runs on the calling thread if few writes are queued. The caller must
  /// hold no lock.
  void kickHere() {
    if (backlog.ops() <= TURN_OPS_ON_CALLER) {
      turns.kickHere();
    } else {
      turns.kick();
    }
  }

  /// Records that the shard is serving reads.
  void read() {
    gathering.read();
  }

  Executor readPool() {
    return evaluation.reads();
  }

  int queued() {
    return backlog.ops();
  }

  /// Executes one step of a run, and returns whether there may be more work.
  private boolean step() {
    try {
      return evaluateSome();
    } catch (HalcyonException e) {
      unusable(e.failure());
    } catch (InvariantViolation e) {
      replica.storeFailed(new Failure.Internal("invariant violated: " + e.getMessage()));
    } catch (RuntimeException e) {
      // The run's outermost handler: a bug stops the replica instead of leaving its queue stuck.
      log.atError().setCause(e).addKeyValue("shard", replica.shard()).log("evaluation failed");
      replica.storeFailed(new Failure.Internal("evaluation failed: " + e));
    }
    return false;
  }

  /// Handles a store failure. A store that is being closed or replaced is not a fault; the term has
  /// ended then.
  private void unusable(Failure failure) {
    if (failure instanceof Failure.Unavailable) {
      refuseAll(replica.leader(), failure);
    } else {
      replica.storeFailed(failure);
    }
  }

  private boolean evaluateSome() {
    LeaderState leader = replica.leader();
    endHostUnlessOf(leader);
    handovers.follow(leader);
    if (leader == null) {
      refuseAll(null, replica.notLeader());
      return false;
    }
    // Read first: only an entry in flight can make the term ready or change the ownership.
    boolean quiet = leader.inFlightCount() == 0;
    if (handovers.pending()) {
      if (!quiet || !hostSettled(leader)) {
        return false;
      }
      if (!replica.bound().ready()) {
        return plain(leader);
      }
      return !turns.mayTakeLong() || handovers.step(leader);
    }
    if (rulings.comeFirst(leader, writer, this::propose)) {
      return false;
    }
    if (handovers.pending()) {
      return true; // an ownership change has just been applied
    }
    ParticipantHost participant = host;
    return participant == null ? plain(leader) : participate(leader, participant);
  }

  /// Evaluates in plain mode, or switches to the participant. Returns whether there may be more
  /// work.
  private boolean plain(LeaderState leader) {
    int inFlight = leader.inFlightCount();
    boolean wanted = loadWaits || !asked.isEmpty() || replica.mayHoldIntents();
    if (wanted && replica.bound().ready() && !replica.isSystem()) {
      if (inFlight > 0) {
        return false;
      }
      beginHost(leader, LockTable.seeded(Randomness.identity()));
      return true;
    }
    int queued = backlog.ops() + deferred.size();
    if (inFlight == 0) {
      gathering.landed(queued, serving.nowNanos());
    }
    if (queue.isEmpty() && deferred.isEmpty()) {
      return false;
    }
    if (inFlight >= config.entriesInFlightMax() || (inFlight == 0 && gathers(queued))) {
      return false;
    }
    return fill(leader) || (loadWaits && replica.bound().ready());
  }

  private final class HandoverSteps implements Handovers.Evaluating {
    @Override
    public LockTable end() {
      ParticipantHost ending = host;
      endHost(replica.notLeader());
      return ending == null ? LockTable.seeded(Randomness.identity()) : ending.locks();
    }

    @Override
    public void suspended(LeaderState leader) {
      var _ = suspendedRulings.comeFirst(leader, writer, Proposer.this::propose);
    }

    @Override
    public void begin(LeaderState leader, LockTable locks) {
      if (locks.size() > 0 || leader.participating()) {
        beginHost(leader, locks);
      }
    }

    @Override
    public void propose(LeaderState leader, InFlightEntry entry, Consumer<EntryWriter> effects) {
      leader.begin(entry);
      writer.begin(leader.term);
      effects.accept(writer);
      Proposer.this.propose(leader, entry);
    }
  }

  private void beginHost(LeaderState leader, LockTable locks) {
    prefetches.keepOnlyOf(null);
    loadWaits = false;
    host = ParticipantHost.begin(replica, serving, config, leader, locks);
    host.start();
    log.atDebug()
        .addKeyValue("shard", replica.shard())
        .addKeyValue("term", leader.term)
        .log("the participant evaluates");
  }

  /// Lets the participant evaluate until the time slice ends. Returns whether there may be more
  /// work.
  private boolean participate(LeaderState leader, ParticipantHost participant) {
    deliverLanded(participant);
    if (ticks.compareAndSet(true, false)) {
      tickNanos = Long.MAX_VALUE;
      participant.tick();
    }
    boolean readsLeft;
    do {
      readsLeft = participant.completeRead();
    } while (readsLeft && !turns.sliceIsOver());
    hostAsked(participant);
    PendingWrite write;
    while ((write = next()) != null) {
      host(leader, participant, write);
      if (turns.sliceIsOver()) {
        break;
      }
    }
    participant.close();
    if (leader.inFlightCount() == 0) {
      gathering.landed(participant.ready(), serving.nowNanos());
    }
    while (participant.hasProposals() && mayPropose(leader, participant)) {
      if (leader.inFlightCount() == 0
          && !participant.hasLargeProposal()
          && gathers(participant.ready())) {
        break;
      }
      fill(leader, participant);
    }
    alarm(participant.quietMillis() * 1_000_000);
    if (asked.isEmpty() && participant.idle()) {
      leader.pending.appliedUnseen(serving.clock().now());
      endHost(replica.notLeader());
      // The participant's index is empty, and it covers all intents except those of a later leader.
      replica
          .intents()
          .recheck(() ->
              replica.store().appliedTerm() != leader.term
                  || !participant.serves(replica.leader()));
      leader.participating(false);
    }
    return readsLeft
        || !deferred.isEmpty()
        || !queue.isEmpty()
        || !asked.isEmpty()
        || !landed.isEmpty();
  }

  private void deliverLanded(ParticipantHost participant) {
    InFlightEntry entry;
    while ((entry = landed.poll()) != null) {
      if (entry.host == participant) {
        participant.landed(entry, entry.outcome instanceof Outcome.Applied);
      }
    }
  }

  /// Lets the participant respond to its applied writes before a handover stops it, so that no
  /// write becomes ambiguous. Returns false while the outcome of an entry is pending.
  private boolean hostSettled(LeaderState leader) {
    ParticipantHost participant = host;
    if (participant == null || !participant.serves(leader)) {
      return true;
    }
    deliverLanded(participant);
    return !participant.awaitsLog();
  }

  /// Passes queued calls to the participant until the time slice ends.
  private void hostAsked(ParticipantHost participant) {
    do {
      HostedCall call = asked.poll();
      if (call == null) {
        return;
      }
      if (participant.takes(call)) {
        participant.ask(call);
      } else {
        HostedAnswers.fail(call, replica.notLeader());
      }
    } while (!turns.sliceIsOver());
  }

  /// Returns whether another entry may be proposed. One extra entry is allowed if the newest has no
  /// waiting caller, so that callers do not queue behind cleanup.
  private boolean mayPropose(LeaderState leader, ParticipantHost participant) {
    int inFlight = leader.inFlightCount();
    InFlightEntry newest = leader.newest();
    boolean unawaited = newest != null && newest.awaited == 0 && newest.writes.isEmpty();
    int max = config.entriesInFlightMax() + (unawaited && participant.ready() > 0 ? 1 : 0);
    return inFlight < max;
  }

  private @Nullable PendingWrite next() {
    PendingWrite write = deferred.poll();
    if (write == null) {
      write = queue.poll();
      if (write != null) {
        backlog.taken(write.bytes());
      }
    }
    return write;
  }

  private void host(LeaderState leader, ParticipantHost participant, PendingWrite write) {
    Failure refused = admittance.refusal(write, leader.term);
    if (refused == null) {
      refused = admittance.denial(write.command(), replica.store().forgottenBeforeMillis());
    }
    if (refused != null) {
      leader.giveUp(write, refused);
    } else if (write.command() instanceof Command.Keyless) {
      participant.keep(write);
    } else {
      if (write.command().serves()) {
        leader.writesById.remove(write.command().id(), write);
      }
      participant.ask(new HostedCall.Write(write, 0, serving.lease().session()));
    }
  }

  private void fill(LeaderState leader, ParticipantHost participant) {
    InFlightEntry entry = new InFlightEntry(serving.lease().session(), serving.clock().peek());
    entry.host = participant;
    leader.begin(entry);
    writer.begin(leader.term);
    participant.fill(writer, entry);
    propose(leader, entry);
  }

  /// Schedules a tick of the participant, unless an earlier one is scheduled.
  private void alarm(long nanos) {
    long at = serving.nowNanos() + nanos;
    if (tickNanos == Long.MAX_VALUE || at - tickNanos < 0) {
      tickNanos = at;
      evaluation
          .later()
          .run(
              () -> {
                ticks.set(true);
                kickHere();
              },
              nanos);
    }
  }

  private void endHostUnlessOf(@Nullable LeaderState leader) {
    ParticipantHost ending = host;
    if (ending != null && !ending.belongsTo(leader)) {
      endHost(replica.notLeader());
    }
  }

  private void endHost(Failure failure) {
    ParticipantHost ending = host;
    if (ending != null) {
      host = null;
      tickNanos = Long.MAX_VALUE;
      ending.end(failure);
    }
  }

  /// Returns whether to wait for more writes, and schedules a run for the end of the wait.
  private boolean gathers(int queued) {
    if (backlog.bytes() >= config.entryBytesMax()) {
      return false;
    }
    long wait = gathering.waitNanos(queued, serving.nowNanos());
    if (wait > 0 && alarmed.compareAndSet(false, true)) {
      evaluation
          .later()
          .run(
              () -> {
                alarmed.set(false);
                kickHere();
              },
              wait);
    }
    return wait > 0;
  }

  /// @param seen the leader state at the time of the failure
  private void refuseAll(@Nullable LeaderState seen, Failure failure) {
    endHost(failure);
    landed.clear();
    prefetches.keepOnlyOf(null);
    rulings.refuseAll(failure);
    suspendedRulings.refuseAll(failure);
    HostedCall call;
    while ((call = asked.poll()) != null) {
      HostedAnswers.fail(call, failure);
    }
    PendingWrite write;
    while ((write = next()) != null) {
      if (replica.leader() != seen) {
        // This may be the first write of a term that has just begun; a run for it follows.
        deferred.addFirst(write);
        return;
      }
      write.fail(failure);
    }
  }

  /// Evaluates and proposes one entry in plain mode. Returns whether there was any progress.
  private boolean fill(LeaderState leader) {
    InFlightEntry entry = new InFlightEntry(serving.lease().session(), serving.clock().peek());
    leader.begin(entry);
    boolean evaluated = false;
    try {
      int settled = evaluate(leader, entry);
      evaluated = true;
      if (entry.writes.isEmpty()) {
        leader.abandon(entry);
        return settled > 0;
      }
      propose(leader, entry);
      return true;
    } finally {
      if (!evaluated) {
        entry.writes.forEach(write -> leader.giveUp(write, replica.notLeader()));
        leader.abandon(entry);
      }
    }
  }

  /// Evaluates writes until the entry is full or the queues are exhausted. Returns the number of
  /// writes that were settled without the entry.
  private int evaluate(LeaderState leader, InFlightEntry entry) {
    writer.begin(leader.term);
    prefetches.keepOnlyOf(leader);
    PlainBatch batch = new PlainBatch(replica, serving, prefetches, writer, leader, entry);
    int unseen = deferred.size();
    int settled = 0;
    for (int taken = 0; taken < config.entryOpsMax(); taken++) {
      PendingWrite write = unseen > 0 ? deferred.peek() : queue.peek();
      if (write == null || full(entry, write)) {
        break;
      }
      if (unseen > 0) {
        unseen--;
        deferred.remove();
      } else {
        queue.remove();
        backlog.taken(write.bytes());
      }
      switch (step(batch, leader, write)) {
        case SETTLED -> settled++;
        case IN_ENTRY -> {}
        case DEFERRED -> deferred.add(write);
      }
    }
    // Restore the order: the writes just deferred are older than those that were not examined.
    for (; unseen > 0; unseen--) {
      deferred.add(deferred.remove());
    }
    return settled;
  }

  private boolean full(InFlightEntry entry, PendingWrite next) {
    return !entry.writes.isEmpty() && writer.bytes() + next.bytes() > config.entryBytesMax();
  }

  private PlainBatch.Step step(PlainBatch batch, LeaderState leader, PendingWrite write) {
    if (StagedLoads.applyTo(write.command(), replica)) {
      // Only the participant lets other writes overtake a load that is being staged.
      loadWaits = true;
      return PlainBatch.Step.DEFERRED;
    }
    PlainBatch.Step step = null;
    try {
      step = batch.step(write);
      return step;
    } finally {
      if (step == null) {
        leader.giveUp(write, replica.notLeader());
      }
    }
  }

  private void propose(LeaderState leader, InFlightEntry entry) {
    long latest = serving.clock().peek();
    long bound = replica.bound().next(latest, serving.clock().physical().millis());
    byte[] bytes = writer.finish(bound, closable(leader, entry, latest));
    replica.metrics().proposed(entry.writes.size() + entry.proposals.size(), bytes.length);
    long proposedNanos = serving.nowNanos();
    gathering.proposed(entry.writes.size() + entry.awaited, proposedNanos);
    if (entry.lastTimestamp > 0) {
      serving.floor().assigned(replica.shard(), entry.lastTimestamp);
    }
    var _ =
        replica
            .log()
            .propose(bytes)
            .whenComplete((outcome, error) -> {
              Outcome known =
                  error == null ? outcome : new Outcome.Unknown("proposal failed: " + error);
              if (known instanceof Outcome.Unknown) {
                // Before any other thread can see the entry as done.
                replica.distrust(leader);
              }
              entry.proposedNanos = proposedNanos;
              entry.replicationNanos = serving.nowNanos() - proposedNanos;
              backlog.replicated(entry.replicationNanos);
              entry.outcome = known;
              replica.completed(leader);
            });
  }

  /// Returns the closed timestamp for this entry. This leader writes nothing more at or below it.
  private long closable(LeaderState leader, InFlightEntry entry, long latest) {
    ParticipantHost participant = host;
    long closed;
    if (participant == null) {
      long below = entry.firstTimestamp > 0 ? entry.firstTimestamp - 1 : latest;
      closed = Math.min(below, serving.floor().floor());
    } else {
      closed = participant.close();
    }
    return replica.bound().covers(leader.term, closed)
            && serving.mayAnswer(entry.session)
            && replica.leader() == leader
        ? closed
        : 0;
  }
}
