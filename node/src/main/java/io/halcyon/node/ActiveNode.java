package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.SystemLeaderCalls;
import io.halcyon.node.floor.AggregationService;
import io.halcyon.node.floor.ClockRelay;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.floor.TimestampLeases;
import io.halcyon.node.identity.NodeIdentity;
import io.halcyon.node.liveness.LeaseKeeper;
import io.halcyon.node.liveness.NodeLatencySampler;
import io.halcyon.node.liveness.ServingLease;
import io.halcyon.node.membership.JoinDriver;
import io.halcyon.node.membership.LeaveNotifier;
import io.halcyon.node.migration.Migration;
import io.halcyon.node.rebalance.TokenSteps;
import io.halcyon.node.repair.ReplicaComparisons;
import io.halcyon.node.repair.Scrubber;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaContext;
import io.halcyon.node.replica.host.ReplicaListener;
import io.halcyon.node.replica.host.ReplicaMemory;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.node.replica.read.ScanThreads;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.sharding.AutoSharder;
import io.halcyon.node.sharding.MachineSampler;
import io.halcyon.node.system.SystemLeader;
import io.halcyon.node.system.SystemShard;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.ratis.RatisHost;
import io.halcyon.raftstorage.ratis.rpc.HalcyonTransport;
import io.halcyon.raftstorage.transport.PeerIdentity;
import io.halcyon.raftstorage.transport.PeerListener;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.txn.floor.QuorumFloor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The running part of a node, from the moment the node knows its identity until it is closed. A
/// node that is declared down rejoins as a new incarnation within the same object.
///
/// Thread-safe. {@link #start} and {@link #close} block.
final class ActiveNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ActiveNode.class);

  private static final long INVITE_PAUSE_MILLIS = 300;

  private volatile NodeIdentity identity;
  private final NodeResources resources;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final TimestampLeases timestampLeases;
  private final PeerTransport peers;
  private final RatisHost raft;
  private final ReplicaSet replicas = new ReplicaSet();
  private final SystemLeaderCalls systemLeaderCalls;
  private final LeaseKeeper lease;
  private final NodeLatencySampler latencySampler;
  private final MachineSampler machine;
  private final ClockRelay relay;
  private final PeriodicTasks periodicTasks;
  private final ViewFeed feed;
  private final Runnable unsubscribe;
  private volatile @Nullable SystemLeader systemLeader;
  private volatile @Nullable SystemShard systemShard;
  private final ReplicaReconciler reconciler;
  private final ReplicaRepairer repairs;
  private final TokenSteps tokenSteps;
  private final ReplicaComparisons comparisons;
  private final Scrubber scrubber;
  private final AtomicBoolean isServing = new AtomicBoolean();
  private volatile boolean isClosed;
  private volatile boolean isActive;

  private ActiveNode(NodeIdentity identity, NodeResources resources) throws IOException {
    this.identity = identity;
    this.resources = resources;
    this.clock = resources.clock();
    Incarnation self = identity.self();
    this.floor = new FloorKeeper(new QuorumFloor(self.node()), clock, new PeerClockExchange());
    this.timestampLeases =
        new TimestampLeases(
            self.node(),
            clock,
            floor,
            resources.config().liveness().timestampTiming(),
            this::leadsData);
    ClusterView view = resources.view();
    this.systemLeaderCalls =
        new SystemLeaderCalls(resources.peers(), view, resources.config().membership().join());
    this.lease =
        new LeaseKeeper(
            clock,
            timestampLeases::acknowledgedEpoch,
            systemLeaderCalls,
            view,
            this::latencyReading,
            this::onDeclaredDown);
    this.peers =
        PeerTransport.start(
            resources.config().peer(),
            new PeerIdentity(
                identity.clusterId(),
                self,
                resources.peerSecurity(),
                () -> Migration.admitsEarlierRelease(view.current())),
            resources.peerBind(),
            node -> view.dialAddresses(node, resources.book()),
            clock::tick,
            new PeerClockExchange(),
            clock.physical(),
            resources.loops().sockets());
    this.latencySampler =
        new NodeLatencySampler(peers, resources.metrics()::logSyncs, clock.physical());
    this.machine = new MachineSampler(resources.addresses().rpc(), clock.physical());
    this.relay = new ClockRelay(peers, clock, floor);
    AggregationService.start(peers, floor, resources.timer());
    this.raft =
        RatisHost.start(
            resources.config().raft(),
            new RatisHost.Setup(
                identity.clusterId(),
                self.node(),
                resources.directory().raft(),
                this::raftAddress,
                resources.checkpoints(),
                new HalcyonTransport(peers)));
    this.feed =
        new ViewFeed(
            self.node(),
            view,
            resources.peers(),
            resources.config().membership().join(),
            resources.timer());
    this.reconciler =
        new ReplicaReconciler(self.node(), resources, raft, replicas, new ReconcilerCallbacks());
    this.repairs = new ReplicaRepairer(this, resources, raft);
    this.tokenSteps =
        new TokenSteps(
            resources.peers(), resources.addresses().rpc(), resources.clock().physical());
    this.comparisons =
        new ReplicaComparisons(
            view, resources.peers(), clock.physical(), resources.metrics()::replica);
    this.scrubber =
        new Scrubber(
            resources.config().scrub(),
            // A replica that could not be opened has not been scrubbed either.
            throttle -> raft.scrub(throttle) && repairs.outOfService().isEmpty(),
            () -> comparisons.compareLed(replicas.all()));
    this.periodicTasks = new PeriodicTasks(this, resources);
    this.unsubscribe = view.listen(this::onClusterState);
  }

  /// Calls {@link #serve} or, if the data awaits its {@link Migration}, opens only the system
  /// shard.
  static ActiveNode start(NodeIdentity identity, NodeResources resources) throws IOException {
    ActiveNode node = new ActiveNode(identity, resources);
    ClusterState state = resources.view().current();
    if (Migration.isDue(state)) {
      node.reconciler.open(state);
    } else {
      node.serve();
    }
    node.feed.start();
    return node;
  }

  /// Opens the replicas and starts joining the cluster in the background, once.
  void serve() {
    if (!isServing.getAndSet(true)) {
      reconciler.open(resources.view().current());
      periodicTasks.start();
      scrubber.start();
      resources.background().execute(this::join);
    }
  }

  private void onClusterState(ClusterState state) {
    Incarnation self = identity.self();
    if (JoinDriver.hasEnded(state, self)) {
      lease.lost(self);
    }
    timestampLeases.adopt(state.getGrantors());
    resources.background().execute(() -> reconcile(state));
    state.getNodesList().stream()
        .map(node -> new NodeId(node.getId()))
        .filter(node -> !node.equals(identity.node()))
        .forEach(peers::open);
    peers.addressesChanged();
  }

  private void reconcile(ClusterState state) {
    if (!isClosed && !Migration.isDue(state)) {
      periodicTasks.onClusterStateChanged();
      reconciler.reconcile(state, this::isClosed);
    }
  }

  private void join() {
    Incarnation self = identity.self();
    JoinDriver joining =
        new JoinDriver(
            self,
            this::registration,
            () -> {
              timestampLeases.start(peers, resources.view().current());
              lease.registered(self);
            },
            clock,
            resources.view(),
            systemLeaderCalls);
    try {
      inviteOthers();
      if (joining.run()) {
        lease.activated(self);
        isActive = true;
      } else {
        onDeclaredDown(self);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Rejoins as a new incarnation. The logs, stores and connections stay open: only responses
  /// depend on membership.
  private void onDeclaredDown(Incarnation which) {
    resources.background().execute(() -> rejoin(which));
  }

  private void rejoin(Incarnation ended) {
    synchronized (this) {
      // Several threads may notice that an incarnation has ended; only one starts the next.
      if (isClosed || !identity.self().equals(ended)) {
        return;
      }
      isActive = false;
      DiskWriteRetry.Write count = () -> identity = resources.directory().nextStart(identity);
      if (!resources.diskWriteRetry().retryUntilWritten(this::isClosed, count)) {
        return;
      }
    }
    join();
  }

  /// Invites the initial nodes that have not registered yet, so that bootstrap also completes after
  /// a crash.
  private void inviteOthers() throws InterruptedException {
    ClusterState state = resources.view().current();
    boolean creating = state.getNodesList().stream().anyMatch(n -> n.getIncarnation() == 0);
    while (creating && !isClosed && !resources.bootstrap().inviteOthers(state, identity.node())) {
      new CountDownLatch(1).await(INVITE_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      state = resources.view().current();
      creating = state.getNodesList().stream().anyMatch(n -> n.getIncarnation() == 0);
    }
  }

  private RegisterRequest registration() {
    return resources
        .addresses()
        .registration(clock, resources.config().labels())
        .setNodeId(identity.node().value())
        .setIncarnation(identity.incarnation())
        .setClusterId(identity.clusterId())
        .build();
  }

  private NodeLatencySampler.Reading latencyReading() {
    return latencySampler.reading(periodicTasks.leadership().stalledFor());
  }

  private InetSocketAddress raftAddress(NodeId node) {
    InetSocketAddress address = resources.view().raftAddress(node);
    if (address == null) {
      throw new IllegalArgumentException("node " + node + " is not known yet");
    }
    return address;
  }

  NodeIdentity identity() {
    return identity;
  }

  ReplicaSet replicas() {
    return replicas;
  }

  FloorKeeper floor() {
    return floor;
  }

  TimestampLeases timestampLeases() {
    return timestampLeases;
  }

  Lease servingLease() {
    return new ServingLease(lease, timestampLeases);
  }

  /// Returns whether this node leads a data shard. The system shard's timestamps order nothing that
  /// clients see, so its leader needs no timestamp lease.
  private boolean leadsData() {
    return replicas.all().stream()
        .anyMatch(replica -> replica.leaderTerm() != 0 && !replica.shard().equals(ShardId.SYSTEM));
  }

  LeaseKeeper lease() {
    return lease;
  }

  RatisHost raft() {
    return raft;
  }

  PeerTransport transport() {
    return peers;
  }

  boolean isActive() {
    return isActive;
  }

  boolean isClosed() {
    return isClosed;
  }

  ReplicaComparisons comparisons() {
    return comparisons;
  }

  MachineSampler machine() {
    return machine;
  }

  AutoSharder autoSharder() {
    return periodicTasks.autoSharder();
  }

  Scrubber scrubber() {
    return scrubber;
  }

  TokenSteps tokenSteps() {
    return tokenSteps;
  }

  ReplicaRepairer repairs() {
    return repairs;
  }

  ReplicaReconciler reconciler() {
    return reconciler;
  }

  Optional<SystemShard> systemShard() {
    return Optional.ofNullable(systemShard);
  }

  /// Returns the operations of the system shard's leader. They fail with `NotLeader` on other
  /// nodes.
  SystemLeader systemLeader() {
    SystemLeader current = systemLeader;
    if (current == null || Migration.isDue(resources.view().current())) {
      throw new HalcyonException(new Failure.NotLeader(ShardId.SYSTEM, null));
    }
    return current;
  }

  boolean isLeaseOverdue() {
    return Optional.ofNullable(systemLeader).filter(SystemLeader::isLeaseOverdue).isPresent();
  }

  SystemLeaderCalls systemLeaderCalls() {
    return systemLeaderCalls;
  }

  /// Transfers the leadership of every shard to other nodes, and returns the number of transfers.
  int moveLeadersAway() {
    return periodicTasks.leadership().moveLeadersAway();
  }

  /// Releases the node's leases and notifies the cluster, so that other nodes need not wait for
  /// their expiry. The node stops serving; the caller then calls {@link #close}.
  void leave() throws InterruptedException {
    isClosed = true;
    lease.close();
    timestampLeases.close();
    LeaveNotifier.notifyLeader(identity.self(), systemLeaderCalls, clock);
  }

  /// Requests the clocks of the nodes that delay responses (C2).
  void exchangeClocks() {
    floor.retryClockRequests();
    relay.requestSilentClocks();
  }

  @Override
  public void close() {
    isClosed = true;
    lease.close();
    scrubber.close();
    unsubscribe.run();
    feed.close();
    periodicTasks.close();
    // Closing one log takes about a second, so all are closed in parallel.
    try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
      replicas.all().forEach(replica -> closing.execute(replica::close));
    }
    raft.close();
    peers.close();
  }

  /// Exchanges clock readings and grantor reports between the floor and the peer transport.
  private final class PeerClockExchange implements PeerListener, FloorKeeper.ClockRequester {
    @Override
    public void ask(Set<NodeId> lagging, long timestamp) {
      lagging.forEach(member -> peers.requestClock(member, timestamp));
    }

    @Override
    public boolean replicationReturnsClock(ShardId shard, NodeId node) {
      return resources.view().hosts(node, shard);
    }

    @Override
    public boolean onClock(Incarnation from, long hlc) {
      return floor.onClockReading(from.node(), hlc);
    }

    @Override
    public @Nullable PeerMessage clockReport() {
      return timestampLeases.report();
    }

    @Override
    public boolean onClockReport(Incarnation from, long hlc, byte[] report) {
      return timestampLeases.reported(from.node(), hlc, report);
    }
  }

  /// Updates the rest of the node when a replica is opened or deleted.
  private final class ReconcilerCallbacks implements ReplicaReconciler.Callbacks {
    private final ReplicaMemory memory = ReplicaMemory.ofHeap(() -> replicas.all().size());
    private final ScanThreads scanThreads = ScanThreads.ofMachine(clock.physical());

    @Override
    public ReplicaContext context() {
      return new ReplicaContext(clock, floor, servingLease(), memory, scanThreads);
    }

    @Override
    public ReplicaListener listener() {
      return new ReplicaObserver();
    }

    @Override
    public ReplicaRepairer repairs() {
      return repairs;
    }

    @Override
    public void opening(Replica replica) {
      if (replica.shard().equals(ShardId.SYSTEM)) {
        SystemShard system = new SystemShard(replica, clock.physical()::millis);
        systemShard = system;
        systemLeader = new SystemLeader(system, clock, resources.config().liveness());
      }
    }

    @Override
    public void opened(Replica replica) {
      if (replica.shard().equals(ShardId.SYSTEM)) {
        systemShard().flatMap(SystemShard::applied).ifPresent(resources.view()::offer);
      }
    }

    @Override
    public void dropped(ShardId shard) {
      repairs.health().cleared(shard);
      resources.metrics().replica(shard).dropped();
      if (shard.equals(ShardId.SYSTEM)) {
        systemShard = null;
        systemLeader = null;
      }
    }
  }

  /// Handles the events of this node's replicas.
  private final class ReplicaObserver implements ReplicaListener {
    @Override
    public ClusterState cluster() {
      return resources.view().current();
    }

    @Override
    public void storeReached(ShardId shard, ShardStore store, long epoch) {
      reconciler.children().onStoreReached(shard, store, epoch);
      if (!isClosed
          && cluster().getShardsList().stream()
              .anyMatch(
                  child -> child.getSplitEpoch() != 0 && child.getSplitFrom() == shard.value())) {
        resources.background().execute(() -> reconcile(cluster()));
      }
    }

    @Override
    public void leading(ShardId shard, long term) {
      resources.background().execute(() -> onLeadershipGained(shard));
    }

    private void onLeadershipGained(ShardId shard) {
      try {
        if (shard.equals(ShardId.SYSTEM)) {
          Optional.ofNullable(systemLeader).ifPresent(SystemLeader::onLeadershipGained);
          systemShard().orElseThrow().seed(resources.view().current());
        } else {
          timestampLeases.tick();
          periodicTasks.leadership().installOwnership(shard);
        }
      } catch (HalcyonException e) {
        log.atInfo()
            .addKeyValue("shard", shard)
            .addKeyValue("failure", e.failure().message())
            .log("leader's first duties were not done");
      }
    }

    @Override
    public void ledBy(ShardId shard, NodeId leader) {
      if (shard.equals(ShardId.SYSTEM)) {
        // The liveness lease may have expired while the system shard had no leader.
        systemLeaderCalls.ledBy(leader);
        resources.background().execute(lease::renew);
      } else if (leader.equals(identity.node())) {
        timestampLeases.elected();
      }
    }

    @Override
    public void notLeading(ShardId shard) {
      if (!isClosed) {
        resources.background().execute(timestampLeases::tick);
      }
      SystemLeader office = systemLeader;
      if (shard.equals(ShardId.SYSTEM) && office != null) {
        office.onLeadershipLost();
      }
    }

    @Override
    public void failed(ShardId shard, Failure failure) {
      repairs.onFailure(shard, failure);
    }

    @Override
    public void applied(ShardId shard, EntryReader entry) {
      if (shard.equals(ShardId.SYSTEM)) {
        Replica.forEachEffect(entry, this::publish);
      }
      resources.watches().applied(shard, entry);
    }

    private void publish(EntryReader effect) {
      if (SystemShard.changesState(effect)) {
        resources.background().execute(this::publishApplied);
      }
    }

    private void publishApplied() {
      try {
        systemShard().flatMap(SystemShard::applied).ifPresent(resources.view()::offer);
      } catch (HalcyonException e) {
        // The replica is opening or has stopped. The state arrives once it is open, or with the
        // next lease renewal.
        log.atDebug().addKeyValue("failure", e.failure().message()).log("cluster state not read");
      }
    }
  }
}
