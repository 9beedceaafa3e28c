package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.liveness.Stalls;
import io.halcyon.node.movement.GroupLifecycle;
import io.halcyon.node.movement.LoadBalancer;
import io.halcyon.node.movement.Purger;
import io.halcyon.node.movement.ShardSplitter;
import io.halcyon.node.movement.TokenMover;
import io.halcyon.node.placement.Placer;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.node.replica.Expirer;
import io.halcyon.node.replica.IntentSweeper;
import io.halcyon.node.replica.Replica;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.rpc.LeaderCalls;
import io.halcyon.node.sharding.AutoSharder;
import io.halcyon.node.system.HistoryHolds;
import io.halcyon.node.system.HistoryRecords;
import io.halcyon.node.system.SystemShard;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.state.Placements;
import io.halcyon.txn.liveness.Vitality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules a node's periodic tasks, such as renewing its leases, re-requesting clocks for the
/// floor, declaring nodes down (at the system shard's leader), TTL expiry, MVCC garbage collection,
/// sweeping intents and balancing leaders.
///
/// The timer only starts the tasks that may block. They run on background threads and, except for
/// lease renewals, never overlap with themselves.
final class Duties implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Duties.class);

  /// The interval for repeating a clock request, which can be lost with its connection.
  private static final Duration REMIND = Duration.ofMillis(100);

  private static final int REMINDERS_PER_LOOK = 5;
  private static final Duration EXPIRE = Duration.ofSeconds(1);
  private static final Duration SWEEP = Duration.ofSeconds(2);
  private static final Duration COLLECT = Duration.ofSeconds(30);
  private static final Duration BALANCE = Duration.ofSeconds(1);
  private static final Duration PLACE = Duration.ofSeconds(1);
  private static final long FORGET_STEP_MILLIS = 60_000;

  private final ActiveNode node;
  private final NodeResources resources;
  private final List<ScheduledFuture<?>> scheduled = new ArrayList<>();
  private final Leadership leadership;
  private final Runnable balancing;
  private final Runnable placing;
  private final Runnable splitting;
  private final GroupLifecycle groups;
  private final Runnable creatingGroup;
  private final TokenMover tokenMover;
  private final LoadBalancer loadBalancer;
  private final AutoSharder autoSharder;
  private @Nullable ScheduledFuture<?> renewal;
  private long reminders; // owned by the timer thread
  private boolean closed;

  Duties(ActiveNode node, NodeResources resources) {
    this.node = node;
    this.resources = resources;
    this.leadership = new Leadership(node, resources);
    this.balancing = alone(() -> true, leadership::balance);
    Placer placer =
        new Placer(
            new SystemRecords(),
            new ReplicaSteps(resources.view(), resources.peers()),
            resources.config().placement(),
            resources.clock().physical(),
            resources.background());
    this.placing = alone(this::leadsSystem, placer::round);
    this.splitting =
        alone(
            () -> leadsSystem() && resources.view().current().hasSplit(),
            new ShardSplitter(new SystemRecords(), resources.peers())::round);
    this.groups =
        new GroupLifecycle(
            new SystemRecords(),
            resources.peers(),
            resources.clock().physical()::millis,
            resources.config().replica().gcWindow());
    this.creatingGroup =
        alone(
            () -> leadsSystem() && Placements.isCreating(resources.view().current()),
            groups::create);
    this.tokenMover =
        new TokenMover(new SystemRecords(), resources.peers(), resources.clock().physical());
    this.loadBalancer =
        new LoadBalancer(
            new SystemRecords(),
            resources.peers(),
            resources.clock().physical(),
            resources.config().placement().loadAfter());
    this.autoSharder =
        new AutoSharder(
            new SystemRecords(),
            resources.config().sharding(),
            resources.config().placement().balance(),
            resources.clock().physical(),
            resources.metrics().sharding());
  }

  AutoSharder autoSharder() {
    return autoSharder;
  }

  Leadership leadership() {
    return leadership;
  }

  /// Reads and changes the cluster state through the local replica of the system shard.
  private final class SystemRecords implements Placer.Records, AutoSharder.Host {
    @Override
    public long term() {
      return node.systemShard().map(SystemShard::term).orElse(0L);
    }

    @Override
    public GetClusterResponse report(NodeRecord peer) {
      return resources.peers().cluster(peer.getRpcAddress());
    }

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

  /// Schedules the tasks. Each task checks for itself whether it has work.
  synchronized void start() {
    renewWithTheOthers();
    Runnable declaring = alone(() -> leadsSystem() && leasesNeedALook(), this::declareDown);
    each(
        REMIND,
        () -> {
          node.exchangeClocks();
          declaring.run();
        });
    Duration tenth = resources.config().liveness().effectiveTimestampLease().dividedBy(10);
    each(Collections.min(List.of(REMIND, tenth)), node.timestampLeases()::tick);
    alone(REMIND, this::grantorsNeedAChange, () -> node.systemLeader().advanceGrantors());
    Expirer expirer = new Expirer(resources.clock().physical(), resources.background());
    alone(
        EXPIRE,
        () -> node.replicas().all().stream().filter(Replica::leading).forEach(expirer::run));
    alone(
        Collections.min(List.of(COLLECT, resources.config().replica().gcWindow())), this::collect);
    alone(COLLECT, this::leadsSystem, this::expireHolds);
    alone(
        SWEEP, () -> node.replicas().all().stream().anyMatch(this::needsSweep), this::sweepIntents);
    each(BALANCE, balancing);
    if (resources.config().liveness().slowAfter().isPositive()) {
      alone(Stalls.LOOK, leadership::escapeStalls);
    }
    each(PLACE, placing);
    each(PLACE, splitting);
    each(PLACE, creatingGroup);
    alone(SWEEP, this::leadsSystem, groups::remove);
    Purger purger = new Purger(node.replicas(), resources.view(), resources.clock().physical());
    alone(PLACE, purger::needed, purger::delete);
    alone(PLACE, purger::needed, purger::compact);
    alone(PLACE, this::leadsSystem, tokenMover::round);
    Duration loadAfter = resources.config().placement().loadAfter();
    if (loadAfter.isPositive()) {
      alone(loadAfter.dividedBy(8), this::leadsSystem, loadBalancer::round);
    }
    alone(PLACE, this::leadsSystem, autoSharder::round);
  }

  /// Renews the liveness lease at multiples of the renewal interval. All nodes then renew at about
  /// the same time, and share one entry of the system shard. A wrong clock only costs an extra
  /// entry.
  private synchronized void renewWithTheOthers() {
    if (closed) {
      return;
    }
    // Renewals may overlap: a renewal that hangs must not cost the lease.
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

  /// @param needed checked on the timer thread, so that no idle task is started; must be cheap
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
      // The task's outermost handler: a bug must not cancel its later runs.
      log.atError().setCause(e).log("duty failed");
    } finally {
      running.set(false);
    }
  }

  private boolean leadsSystem() {
    Replica system = node.replicas().find(ShardId.SYSTEM.value());
    return system != null && system.leading();
  }

  /// Returns true when a lease is overdue, and periodically to check for new members and slow
  /// nodes.
  private boolean leasesNeedALook() {
    return ++reminders % REMINDERS_PER_LOOK == 0 || node.leaseOverdue();
  }

  private boolean grantorsNeedAChange() {
    return leadsSystem()
        && node.lease().valid()
        && !GrantorRecords.settled(resources.view().current());
  }

  private void declareDown() {
    node.systemShard().orElseThrow().seed(resources.view().current());
    node.systemLeader().declareDown(this::vitality);
    node.systemLeader().judgePace();
  }

  /// Classifies a member for lease expiry. A killed process has closed its connections. A member
  /// that stops sending counts as silent before its lease expires.
  private Vitality vitality(Incarnation member) {
    if (!member.node().equals(node.identity().node())
        && node.transport().connected(member.node()).isEmpty()) {
      return Vitality.DEAD;
    }
    long lately = resources.config().liveness().lease().toMillis() * 2 / 3;
    long since = HlcTimestamp.packMillis(resources.clock().physical().millis() - lately);
    return node.floor().heardSince(member, since) ? Vitality.HEARD : Vitality.SILENT;
  }

  private void collect() {
    node.tokenSteps().tidy(resources.view().current());
    ReplicaConfig config = resources.config().replica();
    long now = resources.clock().physical().millis();
    long wanted = HlcTimestamp.packMillis(now - config.gcWindow().toMillis());
    // The cluster state arrives with lease renewals, so a node without a liveness lease may not
    // know all protected timestamps.
    boolean informed = node.lease().valid();
    ClusterState state = resources.view().current();
    long unheld =
        informed
            ? HistoryHolds.collectible(state, wanted)
            : Math.min(
                HistoryHolds.collectibleAnyway(wanted),
                HlcTimestamp.packMillis(now - config.protectionMax().toMillis()));
    long horizon = Math.min(unheld, HistoryRecords.protectedFrom(state, now));
    node.replicas().all().forEach(replica -> replica.hashes().releaseIdle());
    for (Replica replica : node.replicas().all()) {
      long protectedFrom = replica.protectedRequestsFrom();
      replica
          .store()
          .collectGarbage(
              horizon,
              // Twice the window: a request id is rejected long before its outcome is dropped.
              Math.min(protectedFrom, now - 2 * config.retryWindow().toMillis()));
      forget(replica, Math.min(protectedFrom, now - config.retryWindow().toMillis()));
    }
  }

  private boolean needsSweep(Replica replica) {
    return IntentSweeper.isNeeded(replica, resources.clock().physical().monotonicNanos());
  }

  private void sweepIntents() {
    long now = resources.clock().physical().monotonicNanos();
    try (var leaders =
        new LeaderCalls(resources.view().current(), resources.loops(), resources.clock())) {
      node.replicas().all().forEach(replica -> IntentSweeper.sweep(replica, leaders, now));
    }
  }

  private void expireHolds() {
    long now = resources.clock().physical().millis();
    ClusterState known = resources.view().current();
    UnaryOperator<ClusterState> expiry =
        state -> HistoryRecords.pruned(HistoryHolds.expired(state, now), now);
    if (!expiry.apply(known).equals(known)) {
      var _ = node.systemLeader().change(expiry);
    }
  }

  /// Advances the deduplication horizon. Once transactions have set the horizon, outcomes are
  /// dropped only below it, and nothing else advances it while the shard is in plain mode.
  private static void forget(Replica replica, long beforeMillis) {
    long mark = replica.store().forgottenBeforeMillis();
    if (replica.leading()
        && !replica.hostsTransactions()
        && mark > 0
        && beforeMillis - mark > FORGET_STEP_MILLIS) {
      // The next run checks whether the entry was committed.
      var _ = replica.own().forget(beforeMillis);
    }
  }

  /// Runs the tasks that depend on the cluster state without waiting for their next period, so that
  /// a move continues and a slow node transfers its leaders at once.
  void stateChanged() {
    placing.run();
    splitting.run();
    creatingGroup.run();
    if (resources
        .view()
        .node(node.identity().node())
        .filter(n -> !n.getSlow().isEmpty())
        .isPresent()) {
      balancing.run();
    }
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
