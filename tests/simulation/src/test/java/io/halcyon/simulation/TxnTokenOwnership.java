package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.LogEntry.Effect;
import io.halcyon.txn.lock.LockHandover;
import io.halcyon.txn.movement.MoveSession;
import io.halcyon.txn.movement.OwnershipFence;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The key ownership of one replica's shard, including incoming moves. It drives the production
/// ownership rules.
final class TxnTokenOwnership {
  /// An ownership change, which the leader decides when no other proposal is in flight. The
  /// decision is null if the change is refused.
  interface OwnershipChange {
    @Nullable Effect decide();
  }

  private static final class PendingChange {
    private final OwnershipChange change;
    private final Consumer<Boolean> reply;

    PendingChange(OwnershipChange change, Consumer<Boolean> reply) {
      this.change = change;
      this.reply = reply;
    }
  }

  private static final int BATCH_POLLS = 30;
  private static final int SWEEP_EVERY_POLLS = 10;

  private final TxnSimulationContext context;
  private final NodeProcess node;
  private final RaftMember raft;
  private final TxnReplica replica;
  private OwnershipFence fence = new OwnershipFence(1, MoveSession.NONE, false);
  private @Nullable PendingChange pending;
  private boolean proposed;
  private TxnRing.@Nullable Move delayedMove;
  private @Nullable Value departed;
  private final Set<Key> unpurged = new TreeSet<>();
  private final Set<Key> discarded = new TreeSet<>();

  /// The discarded keys whose records this replica still has.
  private final NavigableSet<Key> undropped = new TreeSet<>();

  TxnTokenOwnership(
      TxnSimulationContext context, NodeProcess node, RaftMember raft, TxnReplica replica) {
    this.context = context;
    this.node = node;
    this.raft = raft;
    this.replica = replica;
    if (context.split() != null) {
      node.every(300, this::purge);
    }
  }

  /// Makes the shard one half of a split.
  void onSplit(TxnRing.Version ring) {
    fence = fence.withEpoch(ring.epoch());
    if (raft.shard().equals(SimulatedCluster.SECOND)
        || !context.hasMutation(TxnMutation.SPLIT_KEEPS_KEYS)) {
      state().owns(ring.keysOf(raft.shard()));
    }
    unpurged.addAll(TxnSimulationContext.KEYS);
    unpurged.removeAll(state().owned());
  }

  void restored(Effect.Checkpoint checkpoint) {
    state().take(checkpoint.part());
    state().apply(new Change.ForgetBefore(checkpoint.mark()));
    checkpoint
        .locks()
        .forEach((page, locks) -> replica.handover().applied(new LockHandover.Save(page, locks)));
    onSplit(checkpoint.ring());
  }

  void purged(Set<Key> keys) {
    unpurged.removeAll(keys);
  }

  void discarded(Set<Key> keys) {
    discarded.addAll(keys);
    undropped.addAll(keys);
  }

  void readmitted(Effect.Readmitted effect) {
    state().take(TxnState.Part.nothing(effect.cleared()));
    if (!state().part(effect.keys()).versions().values().stream().allMatch(Map::isEmpty)) {
      throw new InvariantViolation("R5: old versions of " + effect.keys() + " return with them");
    }
    discarded.removeAll(effect.keys());
    if (!context.hasMutation(TxnMutation.PURGE_OF_READMITTED)) {
      undropped.removeAll(effect.keys());
    }
  }

  /// The leader discards the keys. Each replica then drops one at a time, so that moves overlap the
  /// purge, and replicas differ.
  private void purge() {
    if (!undropped.isEmpty()) {
      Set<Key> dropped = new TreeSet<>(Set.of(undropped.removeFirst()));
      if (context.hasMutation(TxnMutation.PURGE_OF_UNOWNED)) {
        dropped.addAll(TxnSimulationContext.KEYS);
        dropped.removeAll(state().owned());
      }
      if (context.hasMutation(TxnMutation.PURGE_OF_BATCHES)) {
        state().storedBatches().removeHolding(dropped);
      }
      state().take(TxnState.Part.nothing(dropped));
    }
    if (!unpurged.isEmpty() && replica.leads() && !context.splitUnfinished()) {
      submit(
          () -> {
            Set<Key> keys = new TreeSet<>(unpurged);
            return new Effect.Purged(keys, new Effect.Discarded(keys));
          },
          _ -> {});
    }
  }

  private TxnState state() {
    return replica.state();
  }

  long epoch() {
    return fence.epoch();
  }

  /// Returns whether an ownership change is pending or in flight. Nothing else is evaluated
  /// meanwhile.
  boolean busy() {
    return pending != null;
  }

  /// Discards the pending ownership change, which does not survive a term.
  void clearPending() {
    pending = null;
    proposed = false;
  }

  /// Applies an ownership change. Returns whether the set of owned keys changed.
  boolean applied(Effect.Ruled ruled) {
    fence = ruled.fence();
    boolean changed = !state().owned().equals(ruled.owned());
    if (ruled.forgetBefore() > 0) {
      state().apply(new Change.ForgetBefore(ruled.forgetBefore()));
    }
    state().owns(ruled.owned());
    if (ruled.locks() != null) {
      replica.handover().applied(new LockHandover.Save(0, ruled.locks()));
    }
    return changed;
  }

  /// Returns whether a request may be evaluated here.
  boolean serves(Request request, long epoch) {
    boolean fenced =
        request instanceof Request.ResolveAll
            ? !context.hasMutation(TxnMutation.RESOLVE_ALL_NOT_FENCED)
            : request.fencedByEpoch();
    if (fenced && epoch != fence.epoch()) {
      return false;
    }
    return switch (request) {
      case Request.Read read -> spans(read.spans().stream(), epoch);
      case Request.Refresh refresh -> spans(refresh.checks().stream().map(Check::span), epoch);
      case Request.CommitOnePhase commit ->
          owns(List.of(commit.txn().anchor()))
              && owns(commit.writes().stream().map(Write::key).toList())
              && spans(commit.checks().stream().map(Check::span), epoch);
      case Request.Prepare prepare -> owns(prepare.writes().stream().map(Write::key).toList());
      case Request.Lock lock -> owns(lock.keys());
      case Request.Apply apply -> owns(apply.keys());
      case Request.Resolve resolve -> owns(resolve.keys());
      case Request.Push push -> owns(List.of(push.target().anchor()));
      case Request.Commit commit ->
          owns(List.of(commit.txn().anchor()))
              && owns(commit.writes().stream().map(Write::key).toList());
      case Request.Abort abort -> owns(List.of(abort.txn().anchor()));
      case Request.Heartbeat beat -> owns(List.of(beat.txn().anchor()));
      case Request.NextValues next -> owns(List.of(next.txn().anchor()));
      case Request.Forget forget -> owns(List.of(forget.txn().anchor()));
      case Request.Status status -> owns(List.of(status.txn().anchor()));
      case Request.ResolveAll _, Request.Release _, Request.Unlock _, Request.Touch _ -> true;
    };
  }

  private boolean owns(Collection<Key> keys) {
    return state().owned().containsAll(keys);
  }

  private boolean spans(Stream<Span> spans, long epoch) {
    boolean same = fence.epoch() == epoch || context.hasMutation(TxnMutation.READ_ACROSS_MOVES);
    return spans.allMatch(
        span -> span.isPoint() ? owns(List.of(span.start())) : same || isUnfenced(span));
  }

  private boolean isUnfenced(Span range) {
    return context.hasMutation(TxnMutation.COLOCATED_RANGE_NOT_FENCED)
        && context.colocation().encloses(range);
  }

  /// Submits an ownership change. It is decided once all earlier proposals have completed.
  void submit(OwnershipChange change, Consumer<Boolean> reply) {
    if (pending != null) {
      reply.accept(false);
      return;
    }
    pending = new PendingChange(change, reply);
    proceed();
  }

  /// Submits a step of a move once no batch is in its way. Meanwhile the leader avoids new batches,
  /// and sweeps those that it has.
  private void submitUnlessBatched(
      BooleanSupplier blocked, int polls, OwnershipChange change, Consumer<Boolean> reply) {
    if (!blocked.getAsBoolean()) {
      // A batch may still be in flight.
      submit(() -> blocked.getAsBoolean() ? null : change.decide(), reply);
    } else if (polls == 0 || !replica.leads()) {
      reply.accept(false);
    } else {
      context.count(TxnCoveragePoint.MOVE_AWAITED_BATCH);
      delayedMove = context.ring().move();
      if (polls % SWEEP_EVERY_POLLS == 0) {
        state().batches().stream().map(BatchHeader::txn).distinct().forEach(this::sweep);
      }
      node.soon(() -> submitUnlessBatched(blocked, polls - 1, change, reply));
    }
  }

  /// Returns whether the move in progress has had to wait for this shard's batches.
  boolean avoidsBatches() {
    TxnRing.Move move = context.ring().move();
    return move != null && delayedMove != null && move.keys().equals(delayedMove.keys());
  }

  /// Resolves a transaction's batches if it has ended, as the intent sweeper does.
  private void sweep(TxnRef txn) {
    TxnRouter sender = context.routers().get(raft.shard().value() % context.routers().size());
    sender.call(
        context.shardOf(txn.anchor()),
        new Request.Push(txn, 0, 0),
        response -> {
          if (response instanceof Response.Ended ended) {
            sender.call(raft.shard(), new Request.ResolveAll(txn, ended.outcome()), _ -> {});
          }
        });
  }

  /// Decides and proposes the pending ownership change, if no other proposal is in flight.
  void proceed() {
    PendingChange current = pending;
    if (current == null || proposed || replica.proposals() > 0) {
      return;
    }
    Effect effect = current.change.decide();
    if (effect == null) {
      pending = null;
      current.reply.accept(false);
      replica.drainCompleted();
      return;
    }
    proposed = true;
    boolean appended =
        raft.propose(
            replica.payload(effect),
            result -> {
              if (pending == current) {
                clearPending();
                current.reply.accept(result.applied());
                replica.resume();
              }
            });
    if (!appended) {
      clearPending();
      current.reply.accept(false);
    }
  }

  /// Lets a session write keys that the shard does not own.
  ///
  /// @param reply gets whether the session is admitted; `owned` gets whether the shard already owns
  ///   the keys
  void admit(MoveSession session, Set<Key> keys, boolean[] owned, Consumer<Boolean> reply) {
    submitUnlessBatched(
        () ->
            state()
                .storedBatches()
                .intents()
                .map(Intent::key)
                .anyMatch(key -> keys.contains(key) && !state().owned().contains(key)),
        BATCH_POLLS,
        () -> {
          owned[0] = keys.stream().anyMatch(state().owned()::contains);
          if (owned[0]) {
            return new Effect.Nothing();
          }
          return fence.mayAdmit(session, false)
              ? new Effect.Purged(
                  context.hasMutation(TxnMutation.PURGE_OF_RETURNED) ? Set.of() : keys,
                  ruled(fence.withSession(session), state().owned()))
              : null;
        },
        reply);
  }

  private static Effect ruled(OwnershipFence next, Set<Key> owned) {
    return new Effect.Ruled(next, owned, 0, null);
  }

  /// Makes the shard own the keys that a ring assigns to it.
  void own(TxnRing.Version ring, ShardId shard, Consumer<Boolean> reply) {
    submitUnlessBatched(
        () ->
            !state().batches().isEmpty()
                && !ring.keysOf(shard).containsAll(state().owned())
                && !context.hasMutation(TxnMutation.MOVE_DESPITE_BATCHES),
        BATCH_POLLS,
        () -> {
          departed = replica.handover().departing(ring.keysOf(shard));
          if (fence.epoch() == ring.epoch()) {
            return new Effect.Nothing();
          }
          return fence.mayOwn(ring.epoch())
              ? ruled(fence.withEpoch(ring.epoch()), ring.keysOf(shard))
              : null;
        },
        reply);
  }

  /// Takes ownership of the keys that a session has copied in. The shard then writes above every
  /// timestamp that the source served.
  void install(
      TxnRing.Version ring,
      ShardId shard,
      MoveSession session,
      SourceState sourceState,
      Consumer<Boolean> reply) {
    long bound = context.hasMutation(TxnMutation.MOVE_WITHOUT_LOW_WATER) ? 0 : sourceState.bound();
    if (!node.hlc().merge(bound)) {
      reply.accept(false);
      return;
    }
    long mark =
        context.hasMutation(TxnMutation.MOVE_WITHOUT_MARK) ? 0 : sourceState.forgottenBefore();
    submit(
        () -> {
          if (fence.epoch() == ring.epoch()) {
            return new Effect.Nothing();
          }
          return mayWrite(session) && fence.mayOwn(ring.epoch())
              ? new Effect.Ruled(
                  fence.withEpoch(ring.epoch()), ring.keysOf(shard), mark, sourceState.locks())
              : null;
        },
        reply);
  }

  boolean mayWrite(MoveSession session) {
    return fence.mayWrite(session) || context.hasMutation(TxnMutation.MOVE_WITHOUT_SESSIONS);
  }

  /// Deletes what the shard has of the keys that a session will copy in.
  void clear(MoveSession session, Set<Key> keys, Consumer<Boolean> reply) {
    if (Collections.disjoint(keys, discarded)) {
      take(session, TxnState.Part.nothing(keys), reply);
      return;
    }
    submit(
        () -> {
          Set<Key> cleared = new TreeSet<>(keys);
          if (context.hasMutation(TxnMutation.CLEAR_WHAT_THE_LEADER_HAS)) {
            cleared.removeIf(key -> discarded.contains(key) && !undropped.contains(key));
          }
          return mayWrite(session) ? new Effect.Readmitted(keys, cleared) : null;
        },
        reply);
  }

  /// Writes the records that were read at the source.
  void take(MoveSession session, TxnState.Part part, Consumer<Boolean> reply) {
    if (busy() || !mayWrite(session)) {
      reply.accept(false);
      return;
    }
    replica.propose(new Effect.Taken(part), reply);
  }

  /// Deletes the remaining records of keys that have moved away.
  void clean(Set<Key> keys, Consumer<Boolean> reply) {
    boolean owned = keys.stream().anyMatch(state().owned()::contains);
    if (busy() || !fence.mayClean(owned)) {
      reply.accept(false);
      return;
    }
    replica.propose(new Effect.Taken(TxnState.Part.nothing(keys)), reply);
  }

  /// The state that the source hands over when it gives up keys.
  record SourceState(long bound, long forgottenBefore, @Nullable Value locks) {}

  SourceState sourceState() {
    return new SourceState(raft.appliedBound(Long.MAX_VALUE), state().mark(), departed);
  }
}
