package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.membership.ClusterView;
import io.halcyon.node.movement.LoadBalancer;
import io.halcyon.node.movement.TokenMover;
import io.halcyon.node.placement.Placer;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.node.replica.Replica;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.system.SystemShard;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.raftstorage.engine.Expired;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.txn.liveness.Vitality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a node does from time to time: renewing its lease, reminding the floor, declaring nodes
/// down (the system shard's leader), expiring and collecting versions, balancing leaders.
///
/// The timer only starts the tasks; they run on background threads, each at most once at a time.
final class Duties implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Duties.class);

  /// For a question that was lost with its connection, and for a head start, which is longer.
  private static final Duration REMIND = Duration.ofMillis(100);

  private static final int REMINDERS_PER_LOOK = 5;
  private static final Duration EXPIRE = Duration.ofSeconds(1);
  private static final Duration COLLECT = Duration.ofSeconds(30);
  private static final Duration BALANCE = Duration.ofSeconds(1);
  private static final Duration PLACE = Duration.ofSeconds(1);
  private static final long TRANSFER_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int EXPIRE_BATCH = 1_000;

  /// Balance is no reason to disturb a shard that has just got a leader.
  private static final long SETTLED_NANOS = Duration.ofSeconds(5).toNanos();

  /// A follower that misses more entries than this would take too long to take over.
  private static final long LAG_ENTRIES_MAX = 1_000;

  /// Since when a shard has been seen to be led here, in one term.
  private record Lead(long term, long sinceNanos) {}

  private final ActiveNode node;
  private final NodeResources resources;
  private final List<ScheduledFuture<?>> scheduled = new ArrayList<>();
  private static final long FORGET_STEP_MILLIS = 60_000;

  private final Map<ShardId, Long> lastTransfer = new ConcurrentHashMap<>();
  private final Map<ShardId, Lead> leads = new ConcurrentHashMap<>();
  private final Runnable balancing = alone(() -> true, this::balance);
  private final Runnable placing;
  private final TokenMover tokenMover;
  private final LoadBalancer loadBalancer;
  private @Nullable ScheduledFuture<?> renewal;
  private long reminders; // owned by the timer
  private boolean closed;

  Duties(ActiveNode node, NodeResources resources) {
    this.node = node;
    this.resources = resources;
    Placer placer =
        new Placer(
            new SystemRecords(),
            new ReplicaSteps(resources.view(), resources.peers()),
            resources.config().placement(),
            resources.clock().physical(),
            resources.background());
    this.placing = alone(this::leadsSystem, placer::round);
    this.tokenMover =
        new TokenMover(new SystemRecords(), resources.peers(), resources.clock().physical());
    this.loadBalancer =
        new LoadBalancer(
            new SystemRecords(),
            resources.peers(),
            resources.clock().physical(),
            resources.config().placement().loadAfter());
  }

  /// The cluster's state as the system shard's leader has it.
  private final class SystemRecords implements Placer.Records, TokenMover.Records {
    @Override
    public ClusterState current() {
      return node.systemShard()
          .flatMap(SystemShard::applied)
          .orElseThrow(
              () -> new HalcyonException(new Failure.Unavailable("no state of the cluster yet")));
    }

    @Override
    public ClusterState change(UnaryOperator<ClusterState> change) {
      return node.systemLeader().change(change);
    }
  }

  /// Begins the duties; each sees for itself whether there is something to do.
  synchronized void start() {
    renewWithTheOthers();
    Runnable declaring = alone(() -> leadsSystem() && leasesNeedALook(), this::declareDown);
    each(
        REMIND,
        () -> {
          node.exchangeClocks();
          declaring.run();
        });
    alone(EXPIRE, this::expire);
    alone(COLLECT, this::collect);
    each(BALANCE, balancing);
    each(PLACE, placing);
    alone(PLACE, this::leadsSystem, tokenMover::round);
    Duration loadAfter = resources.config().placement().loadAfter();
    if (loadAfter.isPositive()) {
      alone(loadAfter.dividedBy(8), this::leadsSystem, loadBalancer::round);
    }
  }

  /// Renews the lease when the others do, by clocks that agree more or less: then one entry of the
  /// system shard serves all. A clock that is wrong costs an entry and nothing else.
  private synchronized void renewWithTheOthers() {
    if (closed) {
      return;
    }
    // Renewals may overlap: one that hangs must not cost the lease.
    resources.background().execute(node.lease()::renew);
    long period = resources.config().liveness().renewEvery().toMillis();
    long wait = period - Math.floorMod(resources.clock().physical().millis(), period);
    renewal = resources.timer().schedule(this::renewWithTheOthers, wait, TimeUnit.MILLISECONDS);
  }

  private void each(Duration period, Runnable task) {
    if (!closed) {
      scheduled.add(
          resources.timer().scheduleAtFixedRate(task, 0, period.toNanos(), TimeUnit.NANOSECONDS));
    }
  }

  private void alone(Duration period, Runnable task) {
    alone(period, () -> true, task);
  }

  /// @param needed asked by the timer, so that nothing is started in vain; must be cheap
  private void alone(Duration period, BooleanSupplier needed, Runnable task) {
    each(period, alone(needed, task));
  }

  private Runnable alone(BooleanSupplier needed, Runnable task) {
    AtomicBoolean running = new AtomicBoolean();
    return () -> {
      if (needed.getAsBoolean() && running.compareAndSet(false, true)) {
        resources.background().execute(() -> run(task, running));
      }
    };
  }

  private static void run(Runnable task, AtomicBoolean running) {
    try {
      task.run();
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("failure", e.failure().message()).log("duty postponed");
    } catch (RuntimeException e) {
      // The outermost loop of a duty: a bug must not end it for good.
      log.atError().setCause(e).log("duty failed");
    } finally {
      running.set(false);
    }
  }

  private boolean leadsSystem() {
    Replica system = node.replicas().find(ShardId.SYSTEM.value());
    return system != null && system.leading();
  }

  /// Beside leases that run out, there are new members and the pace of all to be looked at.
  private boolean leasesNeedALook() {
    return ++reminders % REMINDERS_PER_LOOK == 0 || node.leaseOverdue();
  }

  private void declareDown() {
    node.systemShard().orElseThrow().seed(resources.view().current());
    node.systemLeader().declareDown(this::vitality);
    node.systemLeader().judgePace();
  }

  /// A process that was killed has closed its connections. One that stops being heard is silent
  /// before its lease has run out.
  private Vitality vitality(Incarnation member) {
    if (!member.node().equals(node.identity().node())
        && node.transport().connected(member.node()).isEmpty()) {
      return Vitality.DEAD;
    }
    long lately = resources.config().liveness().lease().toMillis() * 2 / 3;
    long since = HlcTimestamp.packMillis(resources.clock().physical().millis() - lately);
    return node.floor().heardSince(member, since) ? Vitality.HEARD : Vitality.SILENT;
  }

  /// Installs the first ring's ownership in a shard that has none (rule R1). What a shard owns
  /// later comes by movement only.
  void installOwnership(ShardId shard) {
    Replica replica = node.replicas().find(shard.value());
    if (replica == null || !replica.leading() || replica.ownedEpoch() != 0) {
      return;
    }
    ClusterState state = resources.view().current();
    boolean first =
        state.getRing().getShardsList().contains(shard.value())
            && resources.view().shard(shard).filter(s -> s.getOwnedEpoch() == 0).isPresent();
    if (first) {
      // Others may have changed since. The next round sees whether it was committed.
      var _ = replica.own().putOwnership(state.getRing().toBuilder().setEpoch(1).build());
    }
  }

  private void expire() {
    for (Replica replica : node.replicas().all()) {
      if (replica.leading()) {
        List<Expired> expired =
            replica
                .store()
                .expired(resources.clock().physical().millis(), EXPIRE_BATCH, replica::owns);
        if (!expired.isEmpty()) {
          var _ =
              replica
                  .own()
                  .expire(
                      expired.stream().map(Expired::key).toList(),
                      expired.stream().map(Expired::timestamp).toList());
        }
      }
    }
  }

  private void collect() {
    node.tokenSteps().tidy();
    ReplicaConfig config = resources.config().replica();
    long now = resources.clock().physical().millis();
    for (Replica replica : node.replicas().all()) {
      replica
          .store()
          .collectGarbage(
              replica.collectible(HlcTimestamp.packMillis(now - config.gcWindow().toMillis())),
              // Twice the window: an id is refused long before its outcome is forgotten.
              now - 2 * config.retryWindow().toMillis());
      forget(replica, now - config.retryWindow().toMillis());
    }
  }

  /// Once transactions have set the mark of what is forgotten, outcomes are dropped by it; while
  /// none take part, nobody else moves it.
  private static void forget(Replica replica, long beforeMillis) {
    long mark = replica.store().forgottenBeforeMillis();
    if (replica.leading()
        && !replica.hostsTransactions()
        && mark > 0
        && beforeMillis - mark > FORGET_STEP_MILLIS) {
      // The next round sees whether it was committed.
      var _ = replica.own().forget(beforeMillis);
    }
  }

  /// The cluster's state has changed: a move goes on, and a slow node hands its shards over,
  /// without waiting for their next turn.
  void stateChanged() {
    placing.run();
    if (resources
        .view()
        .node(node.identity().node())
        .filter(n -> !n.getSlow().isEmpty())
        .isPresent()) {
      balancing.run();
    }
  }

  /// Hands leadership to the preferred leader: the first replica whose node is up, not draining and
  /// not slow.
  private void balance() {
    for (Replica replica : node.replicas().all()) {
      if (replica.distrusted()) {
        // Only a new term makes its log certain again; whoever can take it over may.
        otherHosts(replica.shard()).stream()
            .filter(this::reachable)
            .findAny()
            .ifPresent(target -> transfer(replica, target));
      } else if (replica.leading()) {
        if (!replica.shard().equals(ShardId.SYSTEM)) {
          installOwnership(replica.shard());
        }
        if (settled(replica)) {
          preferred(replica.shard())
              .filter(target -> !target.equals(node.identity().node()))
              .filter(target -> reachable(target) && caughtUp(replica, target))
              .ifPresent(target -> transfer(replica, target));
        }
      }
    }
  }

  /// Returns whether the shard has been led here for a while and can be spared, or must be led
  /// elsewhere.
  private boolean settled(Replica replica) {
    NodeId self = node.identity().node();
    boolean leaves = resources.view().node(self).filter(n -> !shouldLead(n)).isPresent();
    if (leaves || resources.view().shard(replica.shard()).filter(s -> loses(s, self)).isPresent()) {
      return true;
    }
    // The system shard is no load, and all leases hang on it: not for a node that has just started.
    if (replica.shard().equals(ShardId.SYSTEM)
        || TokenMover.needsLeader(resources.view().current(), replica.shard())) {
      return false;
    }
    long now = resources.clock().physical().monotonicNanos();
    long term = replica.leaderTerm();
    Lead lead =
        leads.merge(
            replica.shard(),
            new Lead(term, now),
            (before, fresh) -> before.term() == term ? before : fresh);
    return now - lead.sinceNanos() >= SETTLED_NANOS;
  }

  /// Returns whether the process that is connected is the one that the cluster takes to be active:
  /// handing a shard to a dead node, or to one that has yet to join, costs seconds without a
  /// leader. A process that joined again is connected under its first incarnation, not a later one.
  private boolean reachable(NodeId target) {
    return node.transport()
        .connected(target)
        .flatMap(
            peer -> resources.view().node(target).filter(n -> n.getIncarnation() >= peer.number()))
        .isPresent();
  }

  private static boolean caughtUp(Replica replica, NodeId target) {
    LogStatus status = replica.status();
    return status.membership().followers().stream()
        .anyMatch(follower ->
            follower.node().equals(target)
                && follower.matchIndex() + LAG_ENTRIES_MAX >= status.commitIndex());
  }

  private Optional<NodeId> preferred(ShardId shard) {
    ClusterView view = resources.view();
    return view.shard(shard).stream()
        .flatMap(record ->
            record.getReplicasList().stream()
                .map(replica -> new NodeId(replica.getNode()))
                .filter(host -> !loses(record, host)))
        .map(view::node)
        .flatMap(Optional::stream)
        .filter(Duties::shouldLead)
        .map(n -> new NodeId(n.getId()))
        .findFirst();
  }

  private static boolean shouldLead(NodeRecord host) {
    return mayLead(host) && host.getSlow().isEmpty();
  }

  private static boolean mayLead(NodeRecord host) {
    return host.getLiveness() == NodeRecord.Liveness.ACTIVE
        && !host.getDraining()
        && !host.getDecommissioning();
  }

  /// Returns whether a replica is about to be taken away from a node, as its successor votes.
  private static boolean loses(ShardRecord shard, NodeId host) {
    return shard.hasMove()
        && shard.getMove().getFrom() == host.value()
        && (shard.getMove().getTo() == 0
            || shard.getReplicasList().stream()
                .anyMatch(replica -> replica.getNode() == shard.getMove().getTo()));
  }

  private void transfer(Replica replica, NodeId target) {
    long now = resources.clock().physical().monotonicNanos();
    Long last = lastTransfer.get(replica.shard());
    if (last != null && now - last < TRANSFER_PAUSE_NANOS) {
      return;
    }
    lastTransfer.put(replica.shard(), now);
    var _ =
        replica
            .transferLeadership(target)
            .whenComplete((_, error) ->
                log.atInfo()
                    .addKeyValue("shard", replica.shard())
                    .addKeyValue("to", target)
                    .addKeyValue("outcome", error == null ? "done" : error.getMessage())
                    .log("leadership transferred"));
  }

  /// Moves leadership of every shard to some other replica's node and waits for it, bounded;
  /// returns how many were moved.
  int moveLeadersAway() {
    List<Future<Boolean>> moves =
        node.replicas().all().stream()
            .filter(Replica::leading)
            .map(replica -> resources.background().submit(() -> moveAway(replica)))
            .toList();
    int moved = 0;
    for (Future<Boolean> move : moves) {
      try {
        moved += move.get() ? 1 : 0;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return moved;
      } catch (ExecutionException e) {
        log.atWarn().setCause(e).log("leadership not transferred");
      }
    }
    return moved;
  }

  private boolean moveAway(Replica replica) {
    return otherHosts(replica.shard()).stream()
        .anyMatch(target -> transferAndWait(replica, target));
  }

  private boolean transferAndWait(Replica replica, NodeId target) {
    try {
      replica.transferLeadership(target).get(3, TimeUnit.SECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      log.atInfo()
          .addKeyValue("shard", replica.shard())
          .addKeyValue("to", target)
          .addKeyValue("reason", e.toString())
          .log("leadership not transferred");
      return false;
    }
  }

  private List<NodeId> otherHosts(ShardId shard) {
    ClusterView view = resources.view();
    return view.shard(shard).map(ShardRecord::getReplicasList).stream()
        .flatMap(List::stream)
        .map(replica -> view.node(new NodeId(replica.getNode())))
        .flatMap(Optional::stream)
        .filter(Duties::mayLead)
        .sorted(Comparator.comparing(n -> !n.getSlow().isEmpty()))
        .map(n -> new NodeId(n.getId()))
        .filter(id -> !id.equals(node.identity().node()))
        .toList();
  }

  @Override
  public synchronized void close() {
    closed = true;
    scheduled.forEach(task -> task.cancel(false));
    scheduled.clear();
    if (renewal != null) {
      renewal.cancel(false);
    }
  }
}
