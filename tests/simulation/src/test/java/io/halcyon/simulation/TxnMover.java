package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.TxnTokenOwnership.SourceState;
import io.halcyon.txn.movement.MoveRecord;
import io.halcyon.txn.movement.MoveSession;
import io.halcyon.txn.movement.Movement;
import io.halcyon.txn.movement.Step;
import io.halcyon.txn.record.Key;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Moves keys between the shards, as the system shard's leader would. A mover can crash at any
/// point or be wrongly presumed dead, and its messages can be lost, delayed or duplicated.
final class TxnMover {
  private static final int TIMEOUT_MILLIS = 400;

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private SimulatedProcess process = new SimulatedProcess();
  private boolean resting;

  TxnMover(SimulatedCluster cluster, TxnSimulationContext context) {
    this.cluster = cluster;
    this.context = context;
  }

  /// Starts after a random delay.
  void start() {
    cluster.scheduler().after(cluster.scheduler().between(1, 400), process, this::takeOver);
  }

  /// Starts no more moves, but finishes the one in progress.
  void rest() {
    resting = true;
  }

  void stop() {
    process.kill();
  }

  /// Crashes the mover and starts a successor. Messages already sent are still delivered.
  void crash() {
    process.kill();
    process = new SimulatedProcess();
    start();
  }

  private void takeOver() {
    if (context.ring().move() == null && !resting && !context.splitUnfinished()) {
      plan();
    }
    TxnRing.Move move = context.ring().move();
    if (move == null) {
      start();
      return;
    }
    boolean unwanted = !resting && cluster.scheduler().chance(0.1);
    new Run(move, new Movement(move.record(), unwanted), process).next();
  }

  private void plan() {
    ShardId from =
        cluster.scheduler().chance(0.5) ? SimulatedCluster.FIRST : SimulatedCluster.SECOND;
    ShardId to =
        from.equals(SimulatedCluster.FIRST) ? SimulatedCluster.SECOND : SimulatedCluster.FIRST;
    Set<Key> owned = context.ring().current().keysOf(from);
    Set<Key> keys = new TreeSet<>(owned);
    keys.removeIf(_ -> cluster.scheduler().chance(0.5));
    if (!context.hasMutation(TxnMutation.MOVE_DIVIDES_COLOCATION_GROUP)) {
      keys = new TreeSet<>(context.colocation().wholeTokens(owned, keys));
    }
    if (!keys.isEmpty()) {
      context.ring().begin(from, to, keys);
    }
  }

  /// One mover's attempt to drive a move.
  private final class Run {
    private final TxnRing.Move move;
    private final Movement movement;
    private final SimulatedProcess alive;
    private @Nullable NodeId source;
    private SourceState sourceState = new SourceState(0, 0, null);
    private int steps;

    Run(TxnRing.Move move, Movement movement, SimulatedProcess alive) {
      this.move = move;
      this.movement = movement;
      this.alive = alive;
    }

    private void next() {
      steps++;
      Step step = movement.next();
      if (cluster.tracing()) {
        cluster.trace(new NodeId(1), "mover " + step + " " + move);
      }
      perform(step);
    }

    private void done(boolean yes) {
      boolean over = movement.next() instanceof Step.Finish;
      movement.done(yes, context.ring().current().epoch());
      if (over) {
        start();
      } else {
        cluster.scheduler().after(cluster.pause(), alive, this::next);
      }
    }

    private void perform(Step step) {
      switch (step) {
        case Step.Write write -> swap(write.record(), () -> {});
        case Step.Admit admit -> {
          boolean[] owned = new boolean[1];
          callLeader(
              move.to(),
              (replica, reply) ->
                  replica.ownership().admit(admit.session(), move.keys(), owned, reply),
              () -> done(owned[0]));
        }
        case Step.ClearTarget clear ->
            callLeader(
                move.to(),
                (replica, reply) -> replica.ownership().clear(clear.session(), move.keys(), reply),
                () -> done(true));
        case Step.Follow _ -> {
          List<NodeId> voters = cluster.healthyVoters(move.from());
          source = voters.get(cluster.scheduler().random().nextInt(voters.size()));
          done(true);
        }
        case Step.Copy copy -> copy(copy.session(), 0);
        case Step.Release release -> release(release);
        case Step.Drain drain -> copy(drain.session(), drain.epoch());
        case Step.Install install ->
            callLeader(
                move.to(),
                (replica, reply) ->
                    replica
                        .ownership()
                        .install(
                            context.ring().handedOver(move, install.epoch()),
                            move.to(),
                            install.session(),
                            sourceState,
                            reply),
                () -> done(true));
        case Step.Restore restore ->
            own(context.ring().reopened(move.from(), restore.epoch()), () -> done(true));
        case Step.Reopen reopen ->
            swap(
                reopen.record(),
                () -> context.ring().publish(context.ring().reopened(move.from(), reopen.epoch())));
        case Step.Publish publish ->
            swap(
                publish.record(),
                () ->
                    context
                        .ring()
                        .publish(context.ring().handedOver(move, publish.record().epoch())));
        case Step.ClearSource _ -> clean();
        case Step.Finish finish -> {
          TxnRing.Move now = context.ring().move();
          if (now != null && now.record().equals(movement.record())) {
            context.ring().end();
            context.count(finish.moved() ? TxnCoveragePoint.MOVED : TxnCoveragePoint.MOVE_UNDONE);
          }
          done(true);
        }
      }
    }

    private void release(Step.Release release) {
      if (context.hasMutation(TxnMutation.MOVE_WITHOUT_FREEZE)) {
        // The source gives up the keys only after the ring has changed.
        callLeader(
            move.from(), (replica, reply) -> readSourceState(replica, reply), () -> done(true));
        return;
      }
      own(context.ring().handedOver(move, release.epoch()), () -> done(true));
    }

    private void readSourceState(TxnReplica replica, Consumer<Boolean> reply) {
      sourceState = replica.ownership().sourceState();
      reply.accept(true);
    }

    private void own(TxnRing.Version ring, Runnable then) {
      callLeader(
          move.from(),
          (replica, reply) ->
              replica
                  .ownership()
                  .own(
                      ring,
                      move.from(),
                      yes -> {
                        sourceState = replica.ownership().sourceState();
                        reply.accept(yes);
                      }),
          then);
    }

    private void clean() {
      Runnable delete =
          () ->
              callLeader(
                  move.from(),
                  (replica, reply) -> replica.ownership().clean(move.keys(), reply),
                  () -> done(true));
      if (context.hasMutation(TxnMutation.MOVE_WITHOUT_FREEZE)) {
        own(context.ring().current(), delete);
      } else {
        delete.run();
      }
    }

    private void swap(MoveRecord after, Runnable more) {
      if (context.ring().swap(movement.record(), after)) {
        more.run();
        done(true);
      } else {
        start();
      }
    }

    /// Copies the keys from the source's replica to the target.
    ///
    /// @param epoch the epoch in which the replica must have given up the keys; 0 if it need not
    ///   have
    private void copy(MoveSession session, long epoch) {
      NodeId from = source;
      if (from == null) {
        start();
        return;
      }
      Once once = new Once();
      cluster
          .network()
          .send(
              cluster.machine(from),
              node ->
                  whenDrained(
                      node,
                      epoch,
                      once,
                      () -> {
                        TxnReplica replica = node.txnReplica(move.from());
                        boolean late = context.hasMutation(TxnMutation.MOVE_WITHOUT_FREEZE);
                        if (replica == null || (!late && replica.ownership().epoch() < epoch)) {
                          return;
                        }
                        TxnState.Part part = replica.state().part(move.keys());
                        long mark = replica.state().mark();
                        cluster
                            .network()
                            .send(
                                alive,
                                () -> {
                                  if (once.first()) {
                                    // The source's deduplication horizon keeps advancing after it
                                    // has given
                                    // up the keys.
                                    sourceState =
                                        new SourceState(
                                            sourceState.bound(),
                                            Math.max(sourceState.forgottenBefore(), mark),
                                            sourceState.locks());
                                    take(
                                        session,
                                        part,
                                        () -> done(epoch > 0 || cluster.scheduler().chance(0.5)));
                                  }
                                });
                      }));
      giveUpAfter(once);
    }

    /// Over slow links a follower applies the release later than the request arrives, so it waits.
    private void whenDrained(NodeProcess node, long epoch, Once once, Runnable read) {
      TxnReplica replica = node.txnReplica(move.from());
      if (cluster.settings().timeScale() > 1
          && !once.done
          && replica != null
          && replica.ownership().epoch() < epoch) {
        node.soon(() -> whenDrained(node, epoch, once, read));
      } else {
        read.run();
      }
    }

    private void take(MoveSession session, TxnState.Part part, Runnable then) {
      callLeader(
          move.to(), (replica, reply) -> replica.ownership().take(session, part, reply), then);
    }

    /// Sends a request to a shard's leader. After a timeout or a refusal, the move is taken over.
    /// Only one replica executes the request, as if each were tried only after the previous one had
    /// replied that it is not the leader.
    private void callLeader(ShardId shard, LeaderRequest request, Runnable then) {
      Once once = new Once();
      Once begun = new Once();
      for (NodeId voter : cluster.voters(shard)) {
        cluster
            .network()
            .send(
                cluster.machine(voter),
                node -> {
                  TxnReplica replica = node.txnReplica(shard);
                  if (replica == null || !replica.leads() || !begun.first()) {
                    return;
                  }
                  request.execute(
                      replica,
                      yes ->
                          cluster
                              .network()
                              .send(
                                  alive,
                                  () -> {
                                    if (yes && once.first()) {
                                      then.run();
                                    }
                                  }));
                });
      }
      giveUpAfter(once);
    }

    private void giveUpAfter(Once once) {
      cluster
          .scheduler()
          .after(
              cluster.scheduler().nanos(TIMEOUT_MILLIS),
              alive,
              () -> {
                if (once.first()) {
                  context.stalled();
                  start();
                }
              });
    }
  }

  private interface LeaderRequest {
    void execute(TxnReplica replica, Consumer<Boolean> reply);
  }

  /// Lets only the first of several callers proceed.
  private static final class Once {
    private boolean done;

    boolean first() {
      boolean first = !done;
      done = true;
      return first;
    }
  }
}
