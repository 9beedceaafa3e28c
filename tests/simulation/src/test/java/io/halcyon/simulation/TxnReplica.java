package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.runtime.Lists;
import io.halcyon.simulation.LogEntry.Payload;
import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.cache.TimestampCache;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.StepTime;
import io.halcyon.txn.participant.TermBound;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One replica of a data shard. It drives the production participant, with a pause between any two
/// steps.
final class TxnReplica implements RaftMember.Listener {
  /// A call that is waiting for its response.
  ///
  /// @param known whether the request had already been acknowledged to its client when the call
  ///   arrived
  private record PendingCall(
      Request request, Set<Key> owned, boolean known, Consumer<@Nullable Response> reply) {}

  /// A leader's in-memory state for one term.
  private static final class TermState {
    private final long term;
    private final Map<Long, PendingCall> calls = new HashMap<>();
    // Proposals that completed while an ownership change was pending.
    private final List<Runnable> deferred = new ArrayList<>();
    private @Nullable Participant participant;
    private @Nullable TxnDisk disk;
    private @Nullable TxnShortcuts shortcuts;
    // The attempt whose one-phase commit has most recently had to move.
    private @Nullable TxnId moved;
    private long lastCall;
    private int proposals;
    // All keys count as read up to this timestamp.
    private long raised;

    TermState(long term) {
      this.term = term;
    }
  }

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final NodeProcess node;
  private final RaftMember raft;
  private final MutatedLogBound bound;
  private final TxnState state;
  private final TxnTokenOwnership ownership;
  private final TxnHandover handover;
  private final TxnFollowerReads followerReads;
  private long appliedTerm;
  private @Nullable TermState termState;
  // The request that is being evaluated, for mutations that affect only one kind of request.
  private @Nullable Request evaluating;

  TxnReplica(
      SimulatedCluster cluster, TxnSimulationContext context, NodeProcess node, RaftMember raft) {
    this.cluster = cluster;
    this.context = context;
    this.node = node;
    this.raft = raft;
    this.bound = new MutatedLogBound(cluster);
    this.state = new TxnState(context, context.first().keysOf(raft.shard()));
    this.ownership = new TxnTokenOwnership(context, node, raft, this);
    this.handover = new TxnHandover(cluster, context, node, raft, this);
    this.followerReads = new TxnFollowerReads(context, node, this);
    node.every(TxnSimulationContext.TICK_MILLIS, () -> step(new Input.Tick(), null));
  }

  long appliedTerm() {
    return appliedTerm;
  }

  TxnState state() {
    return state;
  }

  @Override
  public void applied(long index, LogEntry entry, boolean effective) {
    appliedTerm = entry.term();
    context.oracle().applied(raft.shard(), index, entry, effective, state);
    if (!effective) {
      return;
    }
    boolean moved = apply(entry.payload().effect());
    bound.applied(entry.term(), entry.payload().bound());
    TermState leader = termState;
    if (leader == null) {
      return;
    }
    if (moved && leader.participant != null) {
      resetParticipant(leader);
    }
    if (leader.participant == null && bound.readyIn(leader.term)) {
      if (context.handingOver()) {
        handover.restore(leader.term);
      } else {
        begin(leader, LockTable.seeded(context.nextGrantSeed()));
      }
    }
    node.later(() -> step(new Input.BoundMoved(), null));
  }

  /// Applies an effect. Returns whether the shard's ownership changed.
  private boolean apply(LogEntry.Effect effect) {
    if (effect instanceof LogEntry.Effect.Changes changes) {
      changes.changes().forEach(state::apply);
    } else if (effect instanceof LogEntry.Effect.Ruled ruled) {
      return ownership.applied(ruled);
    } else if (effect instanceof LogEntry.Effect.Closed closed) {
      followerReads.applied(closed.timestamp());
    } else if (effect instanceof LogEntry.Effect.Taken taken) {
      state.take(taken.part());
    } else if (effect instanceof LogEntry.Effect.Locks locks) {
      handover.applied(locks.write());
    } else if (effect instanceof LogEntry.Effect.Split split) {
      ownership.onSplit(split.ring());
      Objects.requireNonNull(context.split()).applied(node, this);
    } else if (effect instanceof LogEntry.Effect.Checkpoint checkpoint) {
      ownership.restored(checkpoint);
    } else if (effect instanceof LogEntry.Effect.Purged purged) {
      ownership.purged(purged.keys());
      return apply(purged.along());
    } else if (effect instanceof LogEntry.Effect.Discarded discarded) {
      ownership.discarded(discarded.keys());
    } else if (effect instanceof LogEntry.Effect.Readmitted readmitted) {
      ownership.readmitted(readmitted);
    }
    return false;
  }

  private void begin(TermState leader, LockTable locks) {
    leader.disk = new TxnDisk(cluster.scheduler(), context, node, state);
    leader.participant =
        new Participant(
            context.participants(),
            new Bound(leader.term, leader.raised),
            leader.disk,
            cache(leader),
            context.holding() ? TxnHeldRows.PATCHER : TxnProgram::patched,
            (mapping, entries) -> TxnIndexReads.ownedRows(context, state.owned(), mapping, entries),
            locks);
    leader.shortcuts =
        context.oneRoundReads() ? new TxnShortcuts(context, node, this, leader.participant) : null;
  }

  boolean runs(@Nullable Participant participant) {
    return termState != null && termState.participant == participant;
  }

  /// Stops the participant for a planned leader change.
  void stopServing() {
    resetParticipant(Objects.requireNonNull(termState));
  }

  /// Starts a participant after a lock handover.
  void serve(LockTable locks) {
    begin(Objects.requireNonNull(termState), locks);
  }

  TxnHandover handover() {
    return handover;
  }

  /// Discards the participant, for example after an ownership change. As in a new term, pending
  /// calls are refused, and all keys count as read up to now.
  private void resetParticipant(TermState leader) {
    List<PendingCall> waiting = List.copyOf(leader.calls.values());
    leader.calls.clear();
    leader.deferred.clear();
    leader.participant = null;
    handover.stopped();
    leader.raised = node.hlc().tick();
    waiting.forEach(call -> call.reply.accept(null));
  }

  TxnTokenOwnership ownership() {
    return ownership;
  }

  /// Returns the number of this leader's proposals in flight.
  int proposals() {
    TermState leader = termState;
    return leader == null ? 0 : leader.proposals;
  }

  boolean leads() {
    TermState leader = termState;
    return leader != null && leader.participant != null && node.serving();
  }

  /// Returns the participant if this leader may close a timestamp now; else null.
  @Nullable Participant closing(long timestamp) {
    TermState leader = termState;
    return leader != null && leads() && !ownership.busy() && bound.covers(leader.term, timestamp)
        ? leader.participant
        : null;
  }

  LogEntry.Payload payload(LogEntry.Effect effect) {
    long term = termState == null ? 0 : termState.term;
    return new Payload(term, bound.next(node.hlc().peek(), node.hlc().physical().millis()), effect);
  }

  /// Proposes an effect that does not come from the participant.
  void propose(LogEntry.Effect effect, Consumer<Boolean> reply) {
    TermState leader = termState;
    if (leader == null) {
      reply.accept(false);
      return;
    }
    leader.proposals++;
    boolean appended =
        raft.propose(
            payload(effect),
            result -> {
              leader.proposals--;
              reply.accept(result.applied());
              ownership.proceed();
            });
    if (!appended) {
      leader.proposals--;
      reply.accept(false);
    }
  }

  /// Resumes after an ownership change.
  void resume() {
    TermState leader = termState;
    if (leader != null) {
      drainCompleted();
      step(new Input.BoundMoved(), null);
    }
  }

  /// Reports to the participant the proposals that completed while an ownership change was pending.
  void drainCompleted() {
    TermState leader = termState;
    while (leader != null && !leader.deferred.isEmpty() && !ownership.busy()) {
      leader.deferred.removeFirst().run();
    }
  }

  private ReadCache cache(TermState leader) {
    boolean blind =
        context.hasMutation(TxnMutation.PREPARE_BELOW_LOW_WATER)
            || context.hasMutation(TxnMutation.DECIDE_BELOW_LOW_WATER);
    long mark = blind ? 0 : Math.max(leader.raised, bound.lowWater(leader.term));
    return new MutatedReadCache(
        context,
        new TimestampCache(64, 8, mark),
        () -> evaluating,
        () -> leader.shortcuts != null && leader.shortcuts.isAdmitting());
  }

  @Override
  public void leaderReady(long term) {
    bound.elected(term);
    handover.termEnds();
    ownership.clearPending();
    termState = new TermState(term);
    raft.propose(renewal(term, 0), null);
  }

  @Override
  public void leadershipLost() {
    bound.lostLeadership();
    handover.termEnds();
    ownership.clearPending();
    termState = null;
  }

  /// Handles a router's request. `reply` gets null for a refusal.
  ///
  /// @param epoch the epoch of the shard's last ownership change, according to the router
  void handle(Request request, long epoch, Consumer<@Nullable Response> reply) {
    TermState leader = termState;
    if (!node.serving() || leader == null || leader.participant == null) {
      reply.accept(null);
      return;
    }
    if (ownership.busy() || !ownership.serves(request, epoch)) {
      reply.accept(null);
      return;
    }
    leader.lastCall++;
    context.oracle().claims().requested(request);
    boolean known = context.oracle().hasAcknowledged(request);
    leader.calls.put(leader.lastCall, new PendingCall(request, state.owned(), known, reply));
    if (leader.shortcuts == null || !leader.shortcuts.take(leader.lastCall, request)) {
      step(new Input.RequestReceived(leader.lastCall, mutated(leader, request)), request);
    }
  }

  /// A read passes a reservation if it counts as the holder's own. The holder has no intents here
  /// that this would hide too.
  private Request mutated(TermState leader, Request request) {
    return request instanceof Request.Read read
            && leader.moved != null
            && context.hasMutation(TxnMutation.READ_PASSES_RESERVATION)
        ? new Request.Read(
            leader.moved,
            read.readAt(),
            read.spans(),
            read.limit(),
            read.reverse(),
            read.known(),
            read.limitEach())
        : request;
  }

  private void step(Input input, @Nullable Request request) {
    step(List.of(input), request);
  }

  void step(List<? extends Input> inputs, @Nullable Request request) {
    TermState leader = termState;
    Participant participant = leader == null ? null : leader.participant;
    if (leader == null || participant == null || ownership.busy()) {
      return;
    }
    evaluating = request;
    long millis = node.machine().clock().monotonicNanos() / Scheduler.MILLI;
    long hlc = node.hlc().now();
    state.hideIntents(
        request instanceof Request.Lock lock
            && lock.readsIfLocked() == Request.Lock.ReadsIfLocked.ABSENT
            && context.hasMutation(TxnMutation.SEARCH_PASSES_INTENT));
    state.askForWriter(request != null && !TxnClaims.keysOf(request).isEmpty());
    participant.avoidBatches(ownership.avoidsBatches());
    List<Effect> effects = participant.step(inputs, new StepTime(hlc, millis));
    state.hideIntents(false);
    state.askForWriter(false);
    if (request instanceof Request.NextValues next
        && context.oracle().isNew(next)
        && Lists.any(effects, effect -> effect instanceof Effect.Reply(_, Response.Rows _, _, _))) {
      // Values from memory are a read as of now (C1).
      cluster.oracle().covered(node, raft, leader.term, hlc);
    }
    evaluating = null;
    Input lost = Objects.requireNonNull(leader.disk).reservationLost(effects);
    // A completed commit releases locks, which wakes their waiters.
    boolean losesWakeUps =
        inputs.getFirst() instanceof Input.ProposalCompleted
            && context.hasMutation(TxnMutation.LOCK_WAITER_NOT_WOKEN);
    for (Effect effect : effects) {
      if (!(losesWakeUps && effect instanceof Effect.Reply(_, Response.Locked _, _, _))) {
        perform(leader, effect);
      }
    }
    if (lost != null) {
      step(lost, null);
    }
  }

  private static boolean validatesCommit(TermState leader) {
    return Lists.any(
        leader.calls.values(),
        call ->
            call.request instanceof Request.CommitOnePhase commit
                && !commit.writes().isEmpty()
                && !commit.checks().isEmpty());
  }

  private void readDone(@Nullable Participant asking, Input done) {
    if (!runs(asking)) {
      return;
    }
    if (ownership.busy()) {
      node.soon(() -> readDone(asking, done));
    } else {
      step(done, null);
    }
  }

  private void perform(TermState leader, Effect effect) {
    switch (effect) {
      case Effect.Propose propose -> {
        leader.proposals++;
        if (node.hlc().merge(propose.latest())) {
          node.ping(propose.latest());
          node.later(() -> propose(leader, propose));
        } else {
          node.later(() -> onProposalCompleted(leader, propose.proposal(), false));
        }
      }
      case Effect.Reply reply -> reply(leader, reply);
      case Effect.Read(var read) -> {
        Participant asking = leader.participant;
        Objects.requireNonNull(leader.disk)
            .run(read, validatesCommit(leader), () -> readDone(asking, new Input.ReadDone(read)));
      }
      case Effect.Drop drop -> {
        PendingCall waiting = leader.calls.remove(drop.call());
        if (waiting != null) {
          waiting.reply.accept(null);
        }
      }
      case Effect.Refuse refuse ->
          throw new InvariantViolation("nothing is collected here: " + refuse.failure());
      case Effect.RenewBound renew -> raft.propose(renewal(leader.term, renew.readAt()), null);
    }
  }

  private void propose(TermState leader, Effect.Propose propose) {
    long latest = propose.latest();
    Payload payload =
        new Payload(
            leader.term,
            bound.next(latest, node.hlc().physical().millis()),
            new LogEntry.Effect.Changes(recorded(propose.changes())));
    boolean early = context.hasMutation(TxnMutation.ANSWER_BEFORE_APPLIED);
    boolean appended =
        raft.propose(
            payload,
            result -> {
              if (!early) {
                onProposalCompleted(leader, propose.proposal(), result.applied());
              }
            });
    if (!appended || early) {
      onProposalCompleted(leader, propose.proposal(), appended);
    }
  }

  private List<Change> recorded(List<Change> changes) {
    if (context.servesSequence()) {
      return TxnSequence.recorded(context, changes);
    }
    if (context.hasMutation(TxnMutation.PATCH_ANSWER_FORGOTTEN)) {
      return TxnHeldRows.withoutPatchAnswer(changes);
    }
    boolean recovery =
        changes.stream()
            .anyMatch(change ->
                change instanceof Change.PutRecord(_, TxnOutcome.Aborted(TxnOutcome.Cause cause))
                    && cause == TxnOutcome.Cause.COORDINATOR_SILENT);
    return recovery && context.hasMutation(TxnMutation.RECOVER_WITHOUT_RECORD)
        ? List.of()
        : changes;
  }

  private void onProposalCompleted(TermState leader, long proposal, boolean applied) {
    leader.proposals--;
    if (termState != leader) {
      return;
    }
    if (ownership.busy()) {
      leader.deferred.add(() -> step(new Input.ProposalCompleted(proposal, applied), null));
      ownership.proceed();
    } else {
      step(new Input.ProposalCompleted(proposal, applied), null);
    }
  }

  void reply(Effect.Reply reply) {
    reply(Objects.requireNonNull(termState), reply);
  }

  private void reply(TermState leader, Effect.Reply reply) {
    PendingCall waiting = leader.calls.remove(reply.call());
    if (waiting == null) {
      return;
    }
    if (waiting.request instanceof Request.CommitOnePhase commit
        && reply.response() instanceof Response.MustMove) {
      leader.moved = commit.txn().id();
    }
    if (waiting.request instanceof Request.Push
        && reply.response() instanceof Response.Pending(long above, _, _)
        && above > 0) {
      // Only the log bound makes a later leader respect this push (C1).
      cluster.oracle().covered(node, raft, leader.term, above);
    }
    boolean early =
        context.hasMutation(TxnMutation.FORGET_FLOOR)
            || (context.hasMutation(TxnMutation.SEQUENCE_WITHOUT_FLOOR)
                && waiting.request instanceof Request.NextValues);
    long shown = early ? 0 : reply.requiredFloor();
    node.show(
        shown,
        () -> {
          context
              .oracle()
              .answered(
                  node, waiting.owned, waiting.request, reply.response(), reply.requiredFloor());
          context.oracle().denied(waiting.request, reply.response(), waiting.known);
          waiting.reply.accept(reply.response());
        });
  }

  private Payload renewal(long term, long readAt) {
    return new Payload(
        term, bound.next(readAt, node.hlc().physical().millis()), new LogEntry.Effect.Nothing());
  }

  /// Rule C1 for one term, with its mutations.
  private final class Bound implements TermBound {
    private final long term;
    private final long raised;

    Bound(long term, long raised) {
      this.term = term;
      this.raised = raised;
    }

    @Override
    public long lowWater() {
      long mark = Math.max(raised, bound.lowWater(term));
      boolean decides = evaluating instanceof Request.Commit;
      boolean writes =
          evaluating instanceof Request.Prepare || evaluating instanceof Request.CommitOnePhase;
      boolean ignored =
          (decides && context.hasMutation(TxnMutation.DECIDE_BELOW_LOW_WATER))
              || (writes && context.hasMutation(TxnMutation.PREPARE_BELOW_LOW_WATER));
      return ignored && mark != Long.MAX_VALUE ? 0 : mark;
    }

    private TxnMutation clause() {
      if (evaluating instanceof Request.NextValues) {
        return TxnMutation.SEQUENCE_WITHOUT_BOUND;
      }
      if (evaluating instanceof Request.Push) {
        return TxnMutation.PUSH_WITHOUT_BOUND;
      }
      return evaluating instanceof Request.Status
          ? TxnMutation.STATUS_WITHOUT_BOUND
          : TxnMutation.READ_WITHOUT_BOUND;
    }

    @Override
    public boolean covers(long readAt) {
      boolean ignored = context.hasMutation(clause());
      boolean covered = bound.covers(term, readAt);
      if (covered) {
        cluster.oracle().covered(node, raft, term, readAt);
      }
      return covered || ignored;
    }
  }
}
