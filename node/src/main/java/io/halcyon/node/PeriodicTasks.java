package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.load.BackgroundTimer;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.liveness.DiskStallDetector;
import io.halcyon.node.placement.Placer;
import io.halcyon.node.rebalance.GroupLifecycle;
import io.halcyon.node.rebalance.Purger;
import io.halcyon.node.rebalance.ShardSplitter;
import io.halcyon.node.rebalance.TokenMover;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.rpc.LeaderCalls;
import io.halcyon.node.sharding.AutoSharder;
import io.halcyon.node.sharding.LoadBalancer;
import io.halcyon.node.system.HistoryRecords;
import io.halcyon.node.system.ProtectedTimestampRecords;
import io.halcyon.node.system.SystemShard;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.state.Placements;
import io.halcyon.txn.liveness.MemberHealth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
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
final class PeriodicTasks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PeriodicTasks.class);

  /// The interval for repeating a clock request, which can be lost with its connection.
  private static final Duration CLOCK_RETRY_PERIOD = Duration.ofMillis(100);

  private static final int TICKS_PER_LEASE_CHECK = 5;

  /// Requests wait for the timestamp lease and for clocks, so those tasks slow down only this much.
  private static final int LEASE_SLOWDOWN_MAX = 3;

  private static final int CLOCK_SLOWDOWN_MAX = 10;

  private static final Duration EXPIRY_PERIOD = Duration.ofSeconds(1);
  private static final Duration SWEEP_PERIOD = Duration.ofSeconds(2);
  private static final Duration GC_PERIOD = Duration.ofSeconds(30);
  private static final Duration BALANCE_PERIOD = Duration.ofSeconds(1);
  private static final Duration PLACEMENT_PERIOD = Duration.ofSeconds(1);

  private final ActiveNode node;
  private final NodeResources resources;
  private final List<BackgroundTimer> scheduled = new ArrayList<>();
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
  private long ticks; // owned by the timer thread
  private boolean closed;

  PeriodicTasks(ActiveNode node, NodeResources resources) {
    this.node = node;
    this.resources = resources;
    this.leadership = new Leadership(node, resources);
    this.balancing = nonOverlapping(() -> true, leadership::balance);
    this.autoSharder =
        new AutoSharder(
            new SystemRecords(),
            resources.config().sharding(),
            resources.config().placement().balance(),
            resources.clock().physical(),
            resources.metrics().sharding());
    Placer placer =
        new Placer(
            new SystemRecords(),
            autoSharder::disks,
            new ReplicaSteps(resources.view(), resources.peers()),
            resources.config().placement(),
            resources.clock().physical(),
            resources.background());
    this.placing = nonOverlapping(this::leadsSystem, placer::round);
    this.splitting =
        nonOverlapping(
            () -> leadsSystem() && resources.view().current().hasSplit(),
            new ShardSplitter(new SystemRecords(), resources.peers())::round);
    this.groups =
        new GroupLifecycle(
            new SystemRecords(),
            resources.peers(),
            resources.clock().physical()::millis,
            resources.config().replica().gcWindow());
    this.creatingGroup =
        nonOverlapping(
            () -> leadsSystem() && Placements.isCreating(resources.view().current()),
            groups::create);
    this.tokenMover =
        new TokenMover(new SystemRecords(), resources.peers(), resources.clock().physical());
    this.loadBalancer =
        new LoadBalancer(
            new SystemRecords(),
            resources.config().sharding(),
            resources.config().placement().loadAfter(),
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
    renewLeaseAligned();
    Runnable declaring =
        nonOverlapping(() -> leadsSystem() && isLeaseCheckDue(), this::declareDown);
    schedulePeriodic(
        CLOCK_RETRY_PERIOD,
        CLOCK_SLOWDOWN_MAX,
        () -> {
          node.exchangeClocks();
          declaring.run();
        });
    Duration tenth = resources.config().liveness().effectiveTimestampLease().dividedBy(10);
    schedulePeriodic(
        Collections.min(List.of(CLOCK_RETRY_PERIOD, tenth)),
        LEASE_SLOWDOWN_MAX,
        node.timestampLeases()::tick);
    nonOverlapping(
        CLOCK_RETRY_PERIOD, this::isGrantorChangeDue, () -> node.systemLeader().advanceGrantors());

    nonOverlapping(
        EXPIRY_PERIOD,
        () ->
            node.replicas().all().stream()
                .filter(Replica::isLeading)
                .forEach(replica -> replica.expirer().run(resources.background())));
    Duration gcPeriod =
        Collections.min(List.of(GC_PERIOD, resources.config().replica().gcWindow()));
    nonOverlapping(gcPeriod, this::collectGarbage);
    nonOverlapping(gcPeriod, new SlotHistoryLimit(node, resources)::enforce);
    nonOverlapping(GC_PERIOD, this::leadsSystem, this::expireProtectedTimestamps);
    nonOverlapping(
        SWEEP_PERIOD,
        () -> node.replicas().all().stream().anyMatch(this::needsSweep),
        this::sweepIntents);
    schedulePeriodic(BALANCE_PERIOD, balancing);
    if (resources.config().liveness().slowAfter().isPositive()) {
      nonOverlapping(DiskStallDetector.CHECK_INTERVAL, leadership::transferStalledLeaders);
    }
    schedulePeriodic(PLACEMENT_PERIOD, placing);
    schedulePeriodic(PLACEMENT_PERIOD, splitting);
    schedulePeriodic(PLACEMENT_PERIOD, creatingGroup);
    nonOverlapping(SWEEP_PERIOD, this::leadsSystem, groups::remove);
    Purger purger = new Purger(node.replicas(), resources.view(), resources.clock().physical());
    nonOverlapping(PLACEMENT_PERIOD, purger::needed, purger::lead);
    nonOverlapping(PLACEMENT_PERIOD, purger::needed, purger::rewrite);
    nonOverlapping(PLACEMENT_PERIOD, this::leadsSystem, tokenMover::round);
    Duration loadAfter = resources.config().placement().loadAfter();
    if (loadAfter.isPositive()) {
      nonOverlapping(loadAfter.dividedBy(8), this::leadsSystem, loadBalancer::round);
    }
    nonOverlapping(PLACEMENT_PERIOD, this::leadsSystem, autoSharder::round);
  }

  /// Renews the liveness lease at multiples of the renewal interval. All nodes then renew at about
  /// the same time, and share one entry of the system shard. A wrong clock only costs an extra
  /// entry.
  private synchronized void renewLeaseAligned() {
    if (closed) {
      return;
    }
    // Renewals may overlap: a renewal that hangs must not cost the lease.
    resources.background().execute(node.lease()::renew);
    int slowdown = node.transport().sharedSlowdown();
    // A power of two, so that nodes with slightly different slowdowns still renew together.
    long period =
        resources.config().liveness().renewEvery().toMillis() * Integer.highestOneBit(slowdown);
    long wait = period - Math.floorMod(resources.clock().physical().millis(), period);
    renewal = resources.timer().schedule(this::renewLeaseAligned, wait, TimeUnit.MILLISECONDS);
  }

  private void schedulePeriodic(Duration period, Runnable task) {
    schedulePeriodic(period, Integer.MAX_VALUE, task);
  }

  private void schedulePeriodic(Duration period, int slowdownMax, Runnable task) {
    if (!closed) {
      IntSupplier slowdown = () -> Math.min(slowdownMax, resources.clock().physical().slowdown());
      scheduled.add(BackgroundTimer.start(resources.timer()::schedule, period, slowdown, task));
    }
  }

  private void nonOverlapping(Duration period, Runnable task) {
    nonOverlapping(period, () -> true, task);
  }

  /// @param needed checked on the timer thread, so that no idle task is started; must be cheap
  private void nonOverlapping(Duration period, BooleanSupplier needed, Runnable task) {
    schedulePeriodic(period, nonOverlapping(needed, task));
  }

  private Runnable nonOverlapping(BooleanSupplier needed, Runnable task) {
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
    return system != null && system.isLeading();
  }

  /// Returns true when a lease is overdue, and periodically to check for new members and slow
  /// nodes.
  private boolean isLeaseCheckDue() {
    return ++ticks % TICKS_PER_LEASE_CHECK == 0 || node.isLeaseOverdue();
  }

  private boolean isGrantorChangeDue() {
    return leadsSystem()
        && node.lease().valid()
        && !GrantorRecords.settled(resources.view().current());
  }

  private void declareDown() {
    node.systemShard().orElseThrow().seed(resources.view().current());
    node.systemLeader().declareDown(this::vitality);
    node.systemLeader().markSlowNodes();
  }

  /// Classifies a member for lease expiry. A killed process has closed its connections. A member
  /// that stops sending counts as silent before its lease expires.
  private MemberHealth vitality(Incarnation member) {
    if (!member.node().equals(node.identity().node())
        && node.transport().connected(member.node()).isEmpty()) {
      return MemberHealth.DEAD;
    }
    long leaseNanos = resources.config().liveness().lease().toNanos();
    long recentMillis = resources.clock().physical().stretch(leaseNanos) / 1_000_000 * 2 / 3;
    long since = HlcTimestamp.packMillis(resources.clock().physical().millis() - recentMillis);
    return node.floor().hasClockReached(member.node(), since)
        ? MemberHealth.HEARD
        : MemberHealth.SILENT;
  }

  private void collectGarbage() {
    node.tokenSteps().releaseIdleSources(resources.view().current());
    ReplicaConfig config = resources.config().replica();
    long now = resources.clock().physical().millis();
    long wanted = HlcTimestamp.packMillis(now - config.gcWindow().toMillis());
    // The cluster state arrives with lease renewals, so a node without a liveness lease may not
    // know all protected timestamps.
    boolean viewIsCurrent = node.lease().valid();
    ClusterState state = resources.view().current();
    long unprotected =
        viewIsCurrent
            ? ProtectedTimestampRecords.gcHorizon(state, wanted)
            : Math.min(
                ProtectedTimestampRecords.gcHorizonMin(wanted),
                HlcTimestamp.packMillis(now - config.protectionMax().toMillis()));
    long horizon = Math.min(unprotected, HistoryRecords.protectedFrom(state, now));
    node.replicas().all().forEach(replica -> replica.hashes().releaseIdle());
    for (Replica replica : node.replicas().all()) {
      long protectedFrom = replica.protectedRequestsFrom();
      replica
          .store()
          .gc()
          .collectGarbage(
              horizon,
              // Twice the window: a request id is rejected long before its outcome is dropped.
              Math.min(protectedFrom, now - 2 * config.retryWindow().toMillis()));
    }
  }

  private boolean needsSweep(Replica replica) {
    return replica.intentSweeper().isNeeded(resources.clock().physical().monotonicNanos());
  }

  private void sweepIntents() {
    long now = resources.clock().physical().monotonicNanos();
    try (var leaders =
        new LeaderCalls(resources.view().current(), resources.loops(), resources.clock())) {
      node.replicas().all().forEach(replica -> replica.intentSweeper().sweep(leaders, now));
    }
  }

  private void expireProtectedTimestamps() {
    long now = resources.clock().physical().millis();
    ClusterState known = resources.view().current();
    UnaryOperator<ClusterState> expiry =
        state -> HistoryRecords.pruned(ProtectedTimestampRecords.expired(state, now), now);
    if (!expiry.apply(known).equals(known)) {
      var _ = node.systemLeader().change(expiry);
    }
  }

  /// Runs the tasks that depend on the cluster state without waiting for their next period, so that
  /// a move continues and a slow node transfers its leaders at once.
  void onClusterStateChanged() {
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
    scheduled.forEach(BackgroundTimer::close);
    scheduled.clear();
    if (renewal != null) {
      renewal.cancel(false);
    }
  }
}
