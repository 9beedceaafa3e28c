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
/// and a lone write is proposed at once. Only {@link GroupCommitDelay} adds a delay.
///
/// The leader has two modes (ADR-0012). In plain mode, {@link PlainModeBatch} evaluates the writes.
/// While transactions use the shard, the participant in {@link ParticipantHost} evaluates them.
///
/// Evaluation runs on the shard's executor ({@link ShardExecutor}), one thread at a time. {@link
/// #submit} and {@link #schedule} may be called by any thread and never block.
final class Proposer {
  private static final Logger log = LoggerFactory.getLogger(Proposer.class);

  /// With more queued writes than this, evaluation runs on the pool instead of the caller's thread.
  private static final int INLINE_OPS_MAX = 256;

  private final Replica replica;
  private final ReplicaContext context;
  private final ReplicaConfig config;
  private final EvaluationExecutors executors;
  private final WritePreconditions preconditions;
  private final ConcurrentLinkedQueue<PendingWrite> queue = new ConcurrentLinkedQueue<>();
  private final Backlog backlog;
  private final ShardExecutor executor;
  // Owned by the shard's executor.
  private final EntryWriter writer = new EntryWriter();
  private final ArrayDeque<PendingWrite> deferred = new ArrayDeque<>();
  private boolean loadPending;
  private final GroupCommitDelay groupCommitDelay;
  private final WritePrefetches prefetches;
  private final AtomicBoolean delayScheduled = new AtomicBoolean();
  private final ConcurrentLinkedQueue<ParticipantCall> participantCalls =
      new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<InFlightEntry> completedEntries =
      new ConcurrentLinkedQueue<>();
  // The time of the participant's next tick. Owned by the shard's executor.
  private long tickNanos = Long.MAX_VALUE;
  private final AtomicBoolean tickDue = new AtomicBoolean();
  private final OwnershipChanges ownershipChanges;
  private final OwnershipChanges suspendedOwnershipChanges;
  private final LockHandoverDriver handovers;
  // Null in plain mode. Owned by the shard's executor, except for the host's thread-safe methods.
  private volatile @Nullable ParticipantHost participantHost;

  Proposer(
      Replica replica,
      ReplicaContext context,
      ReplicaConfig config,
      EvaluationExecutors executors) {
    this.replica = replica;
    this.context = context;
    this.config = config;
    this.executors = executors;
    this.executor = new ShardExecutor(executors, context::nowNanos, this::step);
    this.backlog = new Backlog(replica.shard(), config);
    this.preconditions = replica.preconditions();
    this.prefetches = new WritePrefetches(replica, executors.reads());
    this.ownershipChanges = new OwnershipChanges(replica, context, preconditions);
    this.suspendedOwnershipChanges = new OwnershipChanges(replica, context, preconditions);
    this.handovers = new LockHandoverDriver(replica, context, executors, new HandoverSteps());
    this.groupCommitDelay =
        new GroupCommitDelay(config.gatheringMax().toNanos(), config.entryOpsMax());
  }

  /// Queues a write. It is evaluated after the next {@link #schedule}.
  void submit(PendingWrite write) {
    if (write.command() instanceof Command.Confirm) {
      // New terms and reads depend on these no-ops, and there are only ever a few.
      backlog.admitUnconditionally(write.bytes());
      queue.add(write);
      return;
    }
    // Reads and token moves depend on internal writes, so those are never rejected for their
    // deadline.
    Failure refused =
        backlog.admit(
            write.bytes(),
            () ->
                write.command().isClientRequest()
                    ? write.deadlineNanos() - context.nowNanos()
                    : Long.MAX_VALUE);
    if (refused != null) {
      replica.metrics().shed();
      write.fail(refused);
      return;
    }
    queue.add(write);
  }

  /// Queues an ownership change. It is evaluated when no entry is in flight.
  void submitOwnershipChange(PendingWrite write) {
    boolean locksSaved =
        write.command() instanceof Command.ChangeOwnership rule && rule.locksSaved();
    (locksSaved ? suspendedOwnershipChanges : ownershipChanges).add(write);
  }

  /// Queues a call for the participant. The next run starts the participant if necessary.
  void submitCall(ParticipantCall call) {
    participantCalls.add(call);
  }

  LockHandoverDriver handovers() {
    return handovers;
  }

  /// Returns the participant's host; null in plain mode.
  @Nullable ParticipantHost participantHost() {
    return participantHost;
  }

  /// Queues a completed entry for the participant that proposed it. The caller then calls {@link
  /// #schedule}.
  void onEntryCompleted(InFlightEntry entry) {
    completedEntries.add(entry);
  }

  /// Schedules a run after this call, on another thread.
  void schedule() {
    executor.schedule();
  }

  /// Like {@link #schedule}, but runs on the calling thread if few writes are queued. The caller
  /// must hold no lock.
  void runInline() {
    if (backlog.ops() <= INLINE_OPS_MAX) {
      executor.runInline();
    } else {
      executor.schedule();
    }
  }

  /// Records that the shard is serving reads.
  void onRead() {
    groupCommitDelay.onRead();
  }

  Executor readPool() {
    return executors.reads();
  }

  int queuedWrites() {
    return backlog.ops();
  }

  /// Executes one step of a run, and returns whether there may be more work.
  private boolean step() {
    try {
      return evaluateSome();
    } catch (HalcyonException e) {
      onStoreFailure(e.failure());
    } catch (InvariantViolation e) {
      replica.onStoreFailure(new Failure.Internal("invariant violated: " + e.getMessage()));
    } catch (RuntimeException e) {
      // The run's outermost handler: a bug stops the replica instead of leaving its queue stuck.
      log.atError().setCause(e).addKeyValue("shard", replica.shard()).log("evaluation failed");
      replica.onStoreFailure(new Failure.Internal("evaluation failed: " + e));
    }
    return false;
  }

  /// Handles a store failure. A store that is being closed or replaced is not a fault; the term has
  /// ended then.
  private void onStoreFailure(Failure failure) {
    if (failure instanceof Failure.Unavailable) {
      failAll(replica.leader(), failure);
    } else {
      replica.onStoreFailure(failure);
    }
  }

  private boolean evaluateSome() {
    LeaderState leader = replica.leader();
    stopParticipantOfOtherTerm(leader);
    handovers.switchTerm(leader);
    if (leader == null) {
      failAll(null, replica.notLeader());
      return false;
    }
    // Read first: only an entry in flight can make the term ready or change the ownership.
    boolean noneInFlight = leader.inFlightCount() == 0;
    if (handovers.isPending()) {
      if (!noneInFlight || !drainParticipant(leader)) {
        return false;
      }
      if (!replica.bound().isReady()) {
        return runPlainMode(leader);
      }
      return !executor.ensureOnPool() || handovers.step(leader);
    }
    if (ownershipChanges.proposeNext(leader, writer, this::propose)) {
      return false;
    }
    if (handovers.isPending()) {
      return true; // an ownership change has just been applied
    }
    ParticipantHost participant = participantHost;
    return participant == null ? runPlainMode(leader) : runParticipant(leader, participant);
  }

  /// Evaluates in plain mode, or switches to the participant. Returns whether there may be more
  /// work.
  private boolean runPlainMode(LeaderState leader) {
    int inFlight = leader.inFlightCount();
    boolean needsParticipant =
        loadPending || !participantCalls.isEmpty() || replica.mayHoldIntents();
    if (needsParticipant && replica.bound().isReady() && !replica.isSystem()) {
      if (inFlight > 0) {
        return false;
      }
      startParticipant(leader, LockTable.seeded(Randomness.identity()));
      return true;
    }
    int queued = backlog.ops() + deferred.size();
    if (inFlight == 0) {
      groupCommitDelay.onNoEntryInFlight(queued, context.nowNanos());
    }
    if (queue.isEmpty() && deferred.isEmpty()) {
      return false;
    }
    if (inFlight >= config.entriesInFlightMax() || (inFlight == 0 && delayForGroupCommit(queued))) {
      return false;
    }
    return proposePlainEntry(leader) || (loadPending && replica.bound().isReady());
  }

  private final class HandoverSteps implements LockHandoverDriver.ProposerCallbacks {
    @Override
    public LockTable end() {
      ParticipantHost ending = participantHost;
      stopParticipant(replica.notLeader());
      return ending == null ? LockTable.seeded(Randomness.identity()) : ending.locks();
    }

    @Override
    public void onSuspended(LeaderState leader) {
      var _ = suspendedOwnershipChanges.proposeNext(leader, writer, Proposer.this::propose);
    }

    @Override
    public void begin(LeaderState leader, LockTable locks) {
      if (locks.size() > 0 || leader.isParticipantActive()) {
        startParticipant(leader, locks);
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

  private void startParticipant(LeaderState leader, LockTable locks) {
    prefetches.retainOnly(null);
    loadPending = false;
    participantHost = ParticipantHost.begin(replica, context, config, leader, locks);
    participantHost.start();
    log.atDebug()
        .addKeyValue("shard", replica.shard())
        .addKeyValue("term", leader.term)
        .log("the participant evaluates");
  }

  /// Lets the participant evaluate until the time slice ends. Returns whether there may be more
  /// work.
  private boolean runParticipant(LeaderState leader, ParticipantHost participant) {
    deliverCompletedEntries(participant);
    if (tickDue.compareAndSet(true, false)) {
      tickNanos = Long.MAX_VALUE;
      participant.tick();
    }
    boolean readsLeft;
    do {
      readsLeft = participant.completeRead();
    } while (readsLeft && !executor.isSliceOver());
    deliverCalls(participant);
    PendingWrite write;
    while ((write = pollWrite()) != null) {
      submitToParticipant(leader, participant, write);
      if (executor.isSliceOver()) {
        break;
      }
    }
    participant.advanceClosedTimestamp();
    if (leader.inFlightCount() == 0) {
      groupCommitDelay.onNoEntryInFlight(participant.readyCount(), context.nowNanos());
    }
    while (participant.hasProposals() && mayPropose(leader, participant)) {
      if (leader.inFlightCount() == 0
          && !participant.hasLargeProposal()
          && delayForGroupCommit(participant.readyCount())) {
        break;
      }
      proposeParticipantEntry(leader, participant);
    }
    scheduleTick(participant.nextTickMillis() * 1_000_000);
    if (participantCalls.isEmpty() && participant.isIdle()) {
      leader.pending.recordUntrackedWrites(context.clock().now());
      stopParticipant(replica.notLeader());
      // The participant's index is empty, and it covers all intents except those of a later leader.
      replica
          .intents()
          .recheck(() ->
              replica.store().appliedTerm() != leader.term
                  || !participant.isCurrent(replica.leader()));
      leader.setParticipantActive(false);
    }
    return readsLeft
        || !deferred.isEmpty()
        || !queue.isEmpty()
        || !participantCalls.isEmpty()
        || !completedEntries.isEmpty();
  }

  private void deliverCompletedEntries(ParticipantHost participant) {
    InFlightEntry entry;
    while ((entry = completedEntries.poll()) != null) {
      if (entry.host == participant) {
        participant.onEntryCompleted(entry, entry.outcome instanceof Outcome.Applied);
      }
    }
  }

  /// Lets the participant respond to its applied writes before a handover stops it, so that no
  /// write becomes ambiguous. Returns false while the outcome of an entry is pending.
  private boolean drainParticipant(LeaderState leader) {
    ParticipantHost participant = participantHost;
    if (participant == null || !participant.isCurrent(leader)) {
      return true;
    }
    deliverCompletedEntries(participant);
    return !participant.awaitsLog();
  }

  /// Passes queued calls to the participant until the time slice ends.
  private void deliverCalls(ParticipantHost participant) {
    do {
      ParticipantCall call = participantCalls.poll();
      if (call == null) {
        return;
      }
      if (participant.accepts(call)) {
        participant.submit(call);
      } else {
        ParticipantResponder.fail(call, replica.notLeader());
      }
    } while (!executor.isSliceOver());
  }

  /// Returns whether another entry may be proposed. One extra entry is allowed if the newest has no
  /// waiting caller, so that callers do not queue behind cleanup.
  private boolean mayPropose(LeaderState leader, ParticipantHost participant) {
    int inFlight = leader.inFlightCount();
    InFlightEntry newest = leader.newest();
    boolean unawaited = newest != null && newest.awaitedCount == 0 && newest.writes.isEmpty();
    int max = config.entriesInFlightMax() + (unawaited && participant.readyCount() > 0 ? 1 : 0);
    return inFlight < max;
  }

  private @Nullable PendingWrite pollWrite() {
    PendingWrite write = deferred.poll();
    if (write == null) {
      write = queue.poll();
      if (write != null) {
        backlog.release(write.bytes());
      }
    }
    return write;
  }

  private void submitToParticipant(
      LeaderState leader, ParticipantHost participant, PendingWrite write) {
    Failure refused = preconditions.checkQueued(write, leader.term);
    if (refused == null) {
      refused =
          preconditions.checkCommand(write.command(), replica.store().forgottenBeforeMillis());
    }
    if (refused != null) {
      leader.failUnproposed(write, refused);
    } else if (write.command() instanceof Command.Keyless) {
      participant.submitKeyless(write);
    } else {
      if (write.command().isClientRequest()) {
        leader.writesById.remove(write.command().id(), write);
      }
      participant.submit(new ParticipantCall.Write(write, 0, context.lease().session()));
    }
  }

  private void proposeParticipantEntry(LeaderState leader, ParticipantHost participant) {
    InFlightEntry entry = new InFlightEntry(context.lease().session(), context.clock().peek());
    entry.host = participant;
    leader.begin(entry);
    writer.begin(leader.term);
    participant.fillEntry(writer, entry);
    propose(leader, entry);
  }

  /// Schedules a tick of the participant, unless an earlier one is scheduled.
  private void scheduleTick(long nanos) {
    long at = context.nowNanos() + nanos;
    if (tickNanos == Long.MAX_VALUE || at - tickNanos < 0) {
      tickNanos = at;
      executors
          .scheduler()
          .schedule(
              () -> {
                tickDue.set(true);
                runInline();
              },
              nanos);
    }
  }

  private void stopParticipantOfOtherTerm(@Nullable LeaderState leader) {
    ParticipantHost ending = participantHost;
    if (ending != null && !ending.belongsTo(leader)) {
      stopParticipant(replica.notLeader());
    }
  }

  private void stopParticipant(Failure failure) {
    ParticipantHost ending = participantHost;
    if (ending != null) {
      participantHost = null;
      tickNanos = Long.MAX_VALUE;
      ending.stop(failure);
    }
  }

  /// Returns whether to wait for more writes, and schedules a run for the end of the wait.
  private boolean delayForGroupCommit(int queued) {
    if (backlog.bytes() >= config.entryBytesMax()) {
      return false;
    }
    long wait = groupCommitDelay.waitNanos(queued, context.nowNanos());
    if (wait > 0 && delayScheduled.compareAndSet(false, true)) {
      executors
          .scheduler()
          .schedule(
              () -> {
                delayScheduled.set(false);
                runInline();
              },
              wait);
    }
    return wait > 0;
  }

  /// @param seen the leader state at the time of the failure
  private void failAll(@Nullable LeaderState seen, Failure failure) {
    stopParticipant(failure);
    completedEntries.clear();
    prefetches.retainOnly(null);
    ownershipChanges.failAll(failure);
    suspendedOwnershipChanges.failAll(failure);
    ParticipantCall call;
    while ((call = participantCalls.poll()) != null) {
      ParticipantResponder.fail(call, failure);
    }
    PendingWrite write;
    while ((write = pollWrite()) != null) {
      if (replica.leader() != seen) {
        // This may be the first write of a term that has just begun; a run for it follows.
        deferred.addFirst(write);
        return;
      }
      write.fail(failure);
    }
  }

  /// Evaluates and proposes one entry in plain mode. Returns whether there was any progress.
  private boolean proposePlainEntry(LeaderState leader) {
    InFlightEntry entry = new InFlightEntry(context.lease().session(), context.clock().peek());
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
        entry.writes.forEach(write -> leader.failUnproposed(write, replica.notLeader()));
        leader.abandon(entry);
      }
    }
  }

  /// Evaluates writes until the entry is full or the queues are exhausted. Returns the number of
  /// writes that were settled without the entry.
  private int evaluate(LeaderState leader, InFlightEntry entry) {
    writer.begin(leader.term);
    prefetches.retainOnly(leader);
    PlainModeBatch batch = new PlainModeBatch(replica, context, prefetches, writer, leader, entry);
    int unexamined = deferred.size();
    int settled = 0;
    for (int taken = 0; taken < config.entryOpsMax(); taken++) {
      PendingWrite write = unexamined > 0 ? deferred.peek() : queue.peek();
      if (write == null || isFull(entry, write)) {
        break;
      }
      if (unexamined > 0) {
        unexamined--;
        deferred.remove();
      } else {
        queue.remove();
        backlog.release(write.bytes());
      }
      switch (processPlainWrite(batch, leader, write)) {
        case SETTLED -> settled++;
        case IN_ENTRY -> {}
        case DEFERRED -> deferred.add(write);
      }
    }
    // Restore the order: the writes just deferred are older than those that were not examined.
    for (; unexamined > 0; unexamined--) {
      deferred.add(deferred.remove());
    }
    return settled;
  }

  private boolean isFull(InFlightEntry entry, PendingWrite next) {
    return !entry.writes.isEmpty() && writer.bytes() + next.bytes() > config.entryBytesMax();
  }

  private PlainModeBatch.Step processPlainWrite(
      PlainModeBatch batch, LeaderState leader, PendingWrite write) {
    if (StagedLoads.appliesTo(write.command(), replica)) {
      // Only the participant lets other writes overtake a load that is being staged.
      loadPending = true;
      return PlainModeBatch.Step.DEFERRED;
    }
    PlainModeBatch.Step step = null;
    try {
      step = batch.process(write);
      return step;
    } finally {
      if (step == null) {
        leader.failUnproposed(write, replica.notLeader());
      }
    }
  }

  private void propose(LeaderState leader, InFlightEntry entry) {
    long latest = context.clock().peek();
    long bound = replica.bound().next(latest, context.clock().physical().millis());
    byte[] bytes = writer.finish(bound, closedTimestampFor(leader, entry, latest));
    replica.metrics().proposed(entry.writes.size() + entry.proposals.size(), bytes.length);
    long proposedNanos = context.nowNanos();
    groupCommitDelay.onProposed(entry.writes.size() + entry.awaitedCount, proposedNanos);
    if (entry.lastTimestamp > 0) {
      context.floor().onTimestampAssigned(replica.shard(), entry.lastTimestamp);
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
                replica.abandonTerm(leader);
              }
              entry.proposedNanos = proposedNanos;
              entry.replicationNanos = context.nowNanos() - proposedNanos;
              backlog.recordLatency(entry.replicationNanos);
              entry.outcome = known;
              replica.processCompleted(leader);
            });
  }

  /// Returns the closed timestamp for this entry. This leader writes nothing more at or below it.
  private long closedTimestampFor(LeaderState leader, InFlightEntry entry, long latest) {
    ParticipantHost participant = participantHost;
    long closed;
    if (participant == null) {
      long below = entry.firstTimestamp > 0 ? entry.firstTimestamp - 1 : latest;
      closed = Math.min(below, context.floor().floor());
    } else {
      closed = participant.advanceClosedTimestamp();
    }
    return replica.bound().covers(leader.term, closed)
            && context.mayRespond(entry.session)
            && replica.leader() == leader
        ? closed
        : 0;
  }
}
