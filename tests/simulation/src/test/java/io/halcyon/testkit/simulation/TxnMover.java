package io.halcyon.testkit.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.testkit.simulation.TxnTenancy.Terms;
import io.halcyon.txn.movement.MoveRecord;
import io.halcyon.txn.movement.Movement;
import io.halcyon.txn.movement.Session;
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
  private static final int PATIENCE_MILLIS = 400;

  private final World world;
  private final TxnScene scene;
  private Strand process = new Strand();
  private boolean resting;

  TxnMover(World world, TxnScene scene) {
    this.world = world;
    this.scene = scene;
  }

  /// Starts after a random delay.
  void start() {
    world.scheduler().after(world.scheduler().between(1, 400), process, this::takeOver);
  }

  /// Starts no more moves, but finishes the one in progress.
  void rest() {
    resting = true;
  }

  /// Crashes the mover and starts a successor. Messages already sent are still delivered.
  void crash() {
    process.kill();
    process = new Strand();
    start();
  }

  private void takeOver() {
    if (scene.ring().move() == null && !resting && !scene.splitUnfinished()) {
      plan();
    }
    TxnRing.Move move = scene.ring().move();
    if (move == null) {
      start();
      return;
    }
    boolean unwanted = !resting && world.scheduler().chance(0.1);
    new Run(move, new Movement(move.record(), unwanted), process).next();
  }

  private void plan() {
    ShardId from = world.scheduler().chance(0.5) ? World.FIRST : World.SECOND;
    ShardId to = from.equals(World.FIRST) ? World.SECOND : World.FIRST;
    Set<Key> keys = new TreeSet<>(scene.ring().current().keysOf(from));
    keys.removeIf(_ -> world.scheduler().chance(0.5));
    if (!keys.isEmpty()) {
      scene.ring().begin(from, to, keys);
    }
  }

  /// One mover's attempt to drive a move.
  private final class Run {
    private final TxnRing.Move move;
    private final Movement movement;
    private final Strand alive;
    private @Nullable NodeId source;
    private Terms terms = new Terms(0, 0, null);
    private int steps;

    Run(TxnRing.Move move, Movement movement, Strand alive) {
      this.move = move;
      this.movement = movement;
      this.alive = alive;
    }

    private void next() {
      steps++;
      Step step = movement.next();
      if (world.tracing()) {
        world.trace(new NodeId(1), "mover " + step + " " + move);
      }
      perform(step);
    }

    private void done(boolean yes) {
      boolean over = movement.next() instanceof Step.Finish;
      movement.done(yes, scene.ring().current().epoch());
      if (over) {
        start();
      } else {
        world.scheduler().after(world.pause(), alive, this::next);
      }
    }

    private void perform(Step step) {
      switch (step) {
        case Step.Write write -> swap(write.record(), () -> {});
        case Step.Admit admit -> {
          boolean[] owned = new boolean[1];
          ask(
              move.to(),
              (replica, reply) ->
                  replica.tenancy().admit(admit.session(), move.keys(), owned, reply),
              () -> done(owned[0]));
        }
        case Step.ClearTarget clear ->
            take(clear.session(), TxnState.Part.nothing(move.keys()), () -> done(true));
        case Step.Follow _ -> {
          List<NodeId> voters = world.voters(move.from());
          source = voters.get(world.scheduler().random().nextInt(voters.size()));
          done(true);
        }
        case Step.Copy copy -> copy(copy.session(), 0);
        case Step.Release release -> release(release);
        case Step.Drain drain -> copy(drain.session(), drain.epoch());
        case Step.Install install ->
            ask(
                move.to(),
                (replica, reply) ->
                    replica
                        .tenancy()
                        .install(
                            scene.ring().handedOver(move, install.epoch()),
                            move.to(),
                            install.session(),
                            terms,
                            reply),
                () -> done(true));
        case Step.Restore restore ->
            own(scene.ring().reopened(move.from(), restore.epoch()), () -> done(true));
        case Step.Reopen reopen ->
            swap(
                reopen.record(),
                () -> scene.ring().publish(scene.ring().reopened(move.from(), reopen.epoch())));
        case Step.Publish publish ->
            swap(
                publish.record(),
                () ->
                    scene.ring().publish(scene.ring().handedOver(move, publish.record().epoch())));
        case Step.ClearSource _ -> clean();
        case Step.Finish finish -> {
          TxnRing.Move now = scene.ring().move();
          if (now != null && now.record().equals(movement.record())) {
            scene.ring().end();
            scene.count(finish.moved() ? TxnTurn.MOVED : TxnTurn.MOVE_UNDONE);
          }
          done(true);
        }
      }
    }

    private void release(Step.Release release) {
      if (scene.weak(TxnWeakening.MOVE_WITHOUT_FREEZE)) {
        // The source gives up the keys only after the ring has changed.
        ask(move.from(), (replica, reply) -> told(replica, reply), () -> done(true));
        return;
      }
      own(scene.ring().handedOver(move, release.epoch()), () -> done(true));
    }

    private void told(TxnReplica replica, Consumer<Boolean> reply) {
      terms = replica.tenancy().terms();
      reply.accept(true);
    }

    private void own(TxnRing.Version ring, Runnable then) {
      ask(
          move.from(),
          (replica, reply) ->
              replica
                  .tenancy()
                  .own(
                      ring,
                      move.from(),
                      yes -> {
                        terms = replica.tenancy().terms();
                        reply.accept(yes);
                      }),
          then);
    }

    private void clean() {
      Runnable delete =
          () ->
              ask(
                  move.from(),
                  (replica, reply) -> replica.tenancy().clean(move.keys(), reply),
                  () -> done(true));
      if (scene.weak(TxnWeakening.MOVE_WITHOUT_FREEZE)) {
        own(scene.ring().current(), delete);
      } else {
        delete.run();
      }
    }

    private void swap(MoveRecord after, Runnable more) {
      if (scene.ring().swap(movement.record(), after)) {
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
    private void copy(Session session, long epoch) {
      NodeId from = source;
      if (from == null) {
        start();
        return;
      }
      Once once = new Once();
      world
          .network()
          .send(
              world.machine(from),
              node -> {
                TxnReplica replica = node.txnReplica(move.from());
                boolean late = scene.weak(TxnWeakening.MOVE_WITHOUT_FREEZE);
                if (replica == null || (!late && replica.tenancy().epoch() < epoch)) {
                  return;
                }
                TxnState.Part part = replica.state().part(move.keys());
                long mark = replica.state().mark();
                world
                    .network()
                    .send(
                        alive,
                        () -> {
                          if (once.first()) {
                            // The source's deduplication horizon keeps advancing after it has given
                            // up the keys.
                            terms =
                                new Terms(
                                    terms.bound(),
                                    Math.max(terms.forgottenBefore(), mark),
                                    terms.locks());
                            take(
                                session,
                                part,
                                () -> done(epoch > 0 || world.scheduler().chance(0.5)));
                          }
                        });
              });
      giveUpAfter(once);
    }

    private void take(Session session, TxnState.Part part, Runnable then) {
      ask(move.to(), (replica, reply) -> replica.tenancy().take(session, part, reply), then);
    }

    /// Sends a request to a shard's leader. After a timeout or a refusal, the move is taken over.
    /// Only one replica executes the request, as if each were tried only after the previous one had
    /// replied that it is not the leader.
    private void ask(ShardId shard, Question question, Runnable then) {
      Once once = new Once();
      Once begun = new Once();
      for (NodeId voter : world.voters(shard)) {
        world
            .network()
            .send(
                world.machine(voter),
                node -> {
                  TxnReplica replica = node.txnReplica(shard);
                  if (replica == null || !replica.leads() || !begun.first()) {
                    return;
                  }
                  question.ask(
                      replica,
                      yes ->
                          world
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
      world
          .scheduler()
          .after(
              PATIENCE_MILLIS * Scheduler.MILLI,
              alive,
              () -> {
                if (once.first()) {
                  scene.stalled();
                  start();
                }
              });
    }
  }

  private interface Question {
    void ask(TxnReplica replica, Consumer<Boolean> reply);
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
