package io.halcyon.testkit.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.runtime.Lists;
import io.halcyon.testkit.simulation.LogEntry.Payload;
import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.cache.TimestampCache;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.Now;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.TermBound;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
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
  private record Waiting(
      Request request,
      long session,
      Set<Key> owned,
      boolean known,
      Consumer<@Nullable Response> reply) {}

  /// A leader's in-memory state for one term.
  private static final class Leading {
    private final long term;
    private final Map<Long, Waiting> calls = new HashMap<>();
    // Proposals that completed while an ownership change was pending.
    private final List<Runnable> deferred = new ArrayList<>();
    private @Nullable Participant participant;
    private @Nullable TxnDisk disk;
    private long lastCall;
    private int proposals;
    // All keys count as read up to this timestamp.
    private long raised;

    Leading(long term) {
      this.term = term;
    }
  }

  private final World world;
  private final TxnScene scene;
  private final NodeProcess node;
  private final RaftMember raft;
  private final BoundSeam bound;
  private final TxnState state;
  private final TxnTenancy tenancy;
  private final TxnHandover handover;
  private final TxnFollowerReads followerReads;
  private long appliedTerm;
  private @Nullable Leading leading;
  // The request that is being evaluated, for mutations that affect only one kind of request.
  private @Nullable Request evaluating;

  TxnReplica(World world, TxnScene scene, NodeProcess node, RaftMember raft) {
    this.world = world;
    this.scene = scene;
    this.node = node;
    this.raft = raft;
    this.bound = new BoundSeam(world);
    this.state = new TxnState(scene, scene.first().keysOf(raft.shard()));
    this.tenancy = new TxnTenancy(scene, node, raft, this);
    this.handover = new TxnHandover(world, scene, node, raft, this);
    this.followerReads = new TxnFollowerReads(scene, node, this);
    node.every(scene.participants().tickMillis(), () -> step(new Input.Tick(), null));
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
    scene.oracle().applied(raft.shard(), index, entry, effective);
    if (!effective) {
      return;
    }
    boolean moved = apply(entry.payload().effect());
    bound.applied(entry.term(), entry.payload().bound());
    Leading now = leading;
    if (now == null) {
      return;
    }
    if (moved && now.participant != null) {
      beginAgain(now);
    }
    if (now.participant == null && bound.readyIn(now.term)) {
      if (scene.handingOver()) {
        handover.restore(now.term);
      } else {
        begin(now, LockTable.seeded(scene.nextGrantSeed()));
      }
    }
    node.later(() -> step(new Input.BoundMoved(), null));
  }

  /// Applies an effect. Returns whether the shard's ownership changed.
  private boolean apply(LogEntry.Effect effect) {
    if (effect instanceof LogEntry.Effect.Changes changes) {
      changes.changes().forEach(state::apply);
    } else if (effect instanceof LogEntry.Effect.Ruled ruled) {
      return tenancy.applied(ruled);
    } else if (effect instanceof LogEntry.Effect.Closed closed) {
      followerReads.applied(closed.timestamp());
    } else if (effect instanceof LogEntry.Effect.Taken taken) {
      state.take(taken.part());
    } else if (effect instanceof LogEntry.Effect.Locks locks) {
      handover.applied(locks.write());
    } else if (effect instanceof LogEntry.Effect.Split split) {
      tenancy.halved(split.ring());
      Objects.requireNonNull(scene.split()).applied(node, this);
    } else if (effect instanceof LogEntry.Effect.Checkpoint checkpoint) {
      tenancy.restored(checkpoint);
    } else if (effect instanceof LogEntry.Effect.Purged purged) {
      tenancy.purged(purged.keys());
      return apply(purged.along());
    }
    return false;
  }

  private void begin(Leading now, LockTable locks) {
    now.disk = new TxnDisk(world.scheduler(), scene, node, state);
    now.participant =
        new Participant(
            scene.participants(),
            new Bound(now.term, now.raised),
            now.disk,
            cache(now),
            scene.holding() ? TxnHeldRows.PATCHER : TxnProgram::patched,
            (mapping, entries) -> TxnIndexReads.ownedRows(scene, state.owned(), mapping, entries),
            locks);
  }

  /// Stops the participant for a planned leader change.
  void stopServing() {
    beginAgain(Objects.requireNonNull(leading));
  }

  /// Starts a participant after a lock handover.
  void serve(LockTable locks) {
    begin(Objects.requireNonNull(leading), locks);
  }

  TxnHandover handover() {
    return handover;
  }

  /// Discards the participant, for example after an ownership change. As in a new term, pending
  /// calls are refused, and all keys count as read up to now.
  private void beginAgain(Leading now) {
    List<Waiting> waiting = List.copyOf(now.calls.values());
    now.calls.clear();
    now.deferred.clear();
    now.participant = null;
    handover.stopped();
    now.raised = node.hlc().tick();
    waiting.forEach(call -> call.reply.accept(null));
  }

  TxnTenancy tenancy() {
    return tenancy;
  }

  /// Returns the number of this leader's proposals in flight.
  int proposals() {
    Leading now = leading;
    return now == null ? 0 : now.proposals;
  }

  boolean leads() {
    Leading now = leading;
    return now != null && now.participant != null && node.serving();
  }

  /// Returns the participant if this leader may close a timestamp now; else null.
  @Nullable Participant closing(long timestamp) {
    Leading now = leading;
    return now != null && leads() && !tenancy.busy() && bound.covers(now.term, timestamp)
        ? now.participant
        : null;
  }

  LogEntry.Payload payload(LogEntry.Effect effect) {
    long term = leading == null ? 0 : leading.term;
    return new Payload(term, bound.next(node.hlc().peek(), node.hlc().physical().millis()), effect);
  }

  /// Proposes an effect that does not come from the participant.
  void propose(LogEntry.Effect effect, Consumer<Boolean> reply) {
    Leading now = leading;
    if (now == null) {
      reply.accept(false);
      return;
    }
    now.proposals++;
    boolean appended =
        raft.propose(
            payload(effect),
            result -> {
              now.proposals--;
              reply.accept(result.applied());
              tenancy.proceed();
            });
    if (!appended) {
      now.proposals--;
      reply.accept(false);
    }
  }

  /// Resumes after an ownership change.
  void resume() {
    Leading now = leading;
    if (now != null) {
      takeLanded();
      step(new Input.BoundMoved(), null);
    }
  }

  /// Reports to the participant the proposals that completed while an ownership change was pending.
  void takeLanded() {
    Leading now = leading;
    while (now != null && !now.deferred.isEmpty() && !tenancy.busy()) {
      now.deferred.removeFirst().run();
    }
  }

  private ReadCache cache(Leading now) {
    boolean blind =
        scene.weak(TxnWeakening.PREPARE_BELOW_LOW_WATER)
            || scene.weak(TxnWeakening.DECIDE_BELOW_LOW_WATER);
    long mark = blind ? 0 : Math.max(now.raised, bound.lowWater(now.term));
    return new WeakCache(scene, new TimestampCache(64, 8, mark), () -> evaluating);
  }

  @Override
  public void leaderReady(long term) {
    bound.elected(term);
    handover.termEnds();
    tenancy.termEnds();
    leading = new Leading(term);
    raft.propose(renewal(term, 0), null);
  }

  @Override
  public void leadershipLost() {
    bound.lostLeadership();
    handover.termEnds();
    tenancy.termEnds();
    leading = null;
  }

  /// Handles a router's request. `reply` gets null for a refusal.
  ///
  /// @param epoch the epoch of the shard's last ownership change, according to the router
  void handle(Request request, long epoch, Consumer<@Nullable Response> reply) {
    Leading now = leading;
    if (!node.serving() || now == null || now.participant == null) {
      reply.accept(null);
      return;
    }
    if (tenancy.busy() || !tenancy.serves(request, epoch)) {
      reply.accept(null);
      return;
    }
    now.lastCall++;
    boolean known = scene.oracle().hasAcknowledged(request);
    now.calls.put(
        now.lastCall, new Waiting(request, node.lease().session(), state.owned(), known, reply));
    step(new Input.Asked(now.lastCall, request), request);
  }

  private void step(Input input, @Nullable Request request) {
    Leading now = leading;
    Participant participant = now == null ? null : now.participant;
    if (now == null || participant == null || tenancy.busy()) {
      return;
    }
    evaluating = request;
    long millis = node.machine().clock().monotonicNanos() / Scheduler.MILLI;
    long hlc = node.hlc().tick();
    List<Effect> effects = participant.step(input, new Now(hlc, millis));
    if (request instanceof Request.NextValues next
        && scene.oracle().isNew(next)
        && Lists.any(effects, effect -> effect instanceof Effect.Reply(_, Response.Rows _, _, _))) {
      // Values from memory are a read as of now (C1).
      world.oracle().covered(node, raft, now.term, hlc);
    }
    evaluating = null;
    Input lost = Objects.requireNonNull(now.disk).reservationLost(effects);
    for (Effect effect : effects) {
      perform(now, effect);
    }
    if (lost != null) {
      step(lost, null);
    }
  }

  private static boolean validatesCommit(Leading now) {
    return Lists.any(
        now.calls.values(),
        call ->
            call.request instanceof Request.CommitOnePhase commit
                && !commit.writes().isEmpty()
                && !commit.checks().isEmpty());
  }

  private void readDone(@Nullable Participant asking, Input done) {
    if (leading == null || leading.participant != asking) {
      return;
    }
    if (tenancy.busy()) {
      node.soon(() -> readDone(asking, done));
    } else {
      step(done, null);
    }
  }

  private void perform(Leading now, Effect effect) {
    switch (effect) {
      case Effect.Propose propose -> {
        now.proposals++;
        if (node.hlc().merge(propose.latest())) {
          node.ping(propose.latest());
          node.later(() -> propose(now, propose));
        } else {
          node.later(() -> land(now, propose.proposal(), false));
        }
      }
      case Effect.Reply reply -> reply(now, reply);
      case Effect.Read(var read) -> {
        Participant asking = now.participant;
        Objects.requireNonNull(now.disk)
            .run(read, validatesCommit(now), () -> readDone(asking, new Input.ReadDone(read)));
      }
      case Effect.Drop drop -> {
        Waiting waiting = now.calls.remove(drop.call());
        if (waiting != null) {
          waiting.reply.accept(null);
        }
      }
      case Effect.Refuse refuse ->
          throw new InvariantViolation("nothing is collected here: " + refuse.failure());
      case Effect.RenewBound renew -> raft.propose(renewal(now.term, renew.readAt()), null);
    }
  }

  private void propose(Leading now, Effect.Propose propose) {
    long latest = propose.latest();
    Payload payload =
        new Payload(
            now.term,
            bound.next(latest, node.hlc().physical().millis()),
            new LogEntry.Effect.Changes(recorded(propose.changes())));
    boolean early = scene.weak(TxnWeakening.ANSWER_BEFORE_APPLIED);
    boolean appended =
        raft.propose(
            payload,
            result -> {
              if (!early) {
                land(now, propose.proposal(), result.applied());
              }
            });
    if (!appended || early) {
      land(now, propose.proposal(), appended);
    }
  }

  private List<Change> recorded(List<Change> changes) {
    if (scene.servesSequence()) {
      return TxnSequence.recorded(scene, changes);
    }
    if (scene.weak(TxnWeakening.PATCH_ANSWER_FORGOTTEN)) {
      return TxnHeldRows.withoutPatchAnswer(changes);
    }
    boolean recovery =
        changes.stream()
            .anyMatch(change ->
                change instanceof Change.PutRecord(_, TxnOutcome.Aborted(TxnOutcome.Cause cause))
                    && cause == TxnOutcome.Cause.COORDINATOR_SILENT);
    return recovery && scene.weak(TxnWeakening.RECOVER_WITHOUT_RECORD) ? List.of() : changes;
  }

  private void land(Leading now, long proposal, boolean applied) {
    now.proposals--;
    if (leading != now) {
      return;
    }
    if (tenancy.busy()) {
      now.deferred.add(() -> step(new Input.Landed(proposal, applied), null));
      tenancy.proceed();
    } else {
      step(new Input.Landed(proposal, applied), null);
    }
  }

  private void reply(Leading now, Effect.Reply reply) {
    Waiting waiting = now.calls.remove(reply.call());
    if (waiting == null) {
      return;
    }
    if (waiting.request instanceof Request.Push
        && reply.response() instanceof Response.Pending(long above, _, _)
        && above > 0) {
      // Only the log bound makes a later leader respect this push (C1).
      world.oracle().covered(node, raft, now.term, above);
    }
    boolean early =
        scene.weak(TxnWeakening.FORGET_FLOOR)
            || (scene.weak(TxnWeakening.SEQUENCE_WITHOUT_FLOOR)
                && waiting.request instanceof Request.NextValues);
    long shown = early ? 0 : reply.shown();
    node.show(
        shown,
        waiting.session,
        () -> {
          scene
              .oracle()
              .answered(node, waiting.owned, waiting.request, reply.response(), reply.shown());
          scene.oracle().denied(waiting.request, reply.response(), waiting.known);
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
          (decides && scene.weak(TxnWeakening.DECIDE_BELOW_LOW_WATER))
              || (writes && scene.weak(TxnWeakening.PREPARE_BELOW_LOW_WATER));
      return ignored && mark != Long.MAX_VALUE ? 0 : mark;
    }

    private TxnWeakening clause() {
      if (evaluating instanceof Request.NextValues) {
        return TxnWeakening.SEQUENCE_WITHOUT_BOUND;
      }
      if (evaluating instanceof Request.Push) {
        return TxnWeakening.PUSH_WITHOUT_BOUND;
      }
      return evaluating instanceof Request.Status
          ? TxnWeakening.STATUS_WITHOUT_BOUND
          : TxnWeakening.READ_WITHOUT_BOUND;
    }

    @Override
    public boolean covers(long readAt) {
      boolean ignored = scene.weak(clause());
      boolean covered = bound.covers(term, readAt);
      if (covered) {
        world.oracle().covered(node, raft, term, readAt);
      }
      return covered || ignored;
    }
  }
}
