package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.identity.NodeIdentity;
import io.halcyon.node.membership.Bootstrap;
import io.halcyon.node.migration.Migration;
import io.halcyon.node.migration.Surveyor;
import io.halcyon.node.placement.CapacityMetrics;
import io.halcyon.node.placement.CheckpointThrottle;
import io.halcyon.node.placement.LabelChanges;
import io.halcyon.node.placement.NodeCapacities;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.rpc.GrpcCheckpoints;
import io.halcyon.node.rpc.GrpcPeers;
import io.halcyon.node.rpc.NodeServer;
import io.halcyon.node.stop.ShardQuorum;
import io.halcyon.node.stop.StopGuard;
import io.halcyon.node.watch.Watches;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.ratis.RatisHost;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.clock.ClockWatch;
import io.halcyon.rpc.http.HttpEndpoints;
import io.halcyon.rpc.http.HttpPage;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.monitor.MetricSampler;
import io.halcyon.rpc.monitor.ProcessResources;
import io.halcyon.rpc.monitor.StallMonitor;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.rpc.trace.Tracing;
import io.halcyon.rpc.version.ClusterVersions;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node: the process (or, when embedded, the object) that hosts replicas. It finds or bootstraps
/// its cluster in the background, serves until it is closed, and rejoins automatically after it is
/// declared down.
///
/// Thread-safe. {@link #start} returns once the servers listen; {@link #active} returns true once
/// the node has joined.
public final class Node implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Node.class);

  /// How long a failed node may take to close before the failure is reported anyway.
  private static final Duration FAILED_CLOSE_MAX = Duration.ofSeconds(10);

  private final NodeConfig config;
  private final Supplier<NodeCapacity> capacity;
  private final NodeDirectory directory;
  private final NodeClock clocks;
  private final HlcClock clock;
  private final NodeMetrics metrics = new NodeMetrics();
  private final ClusterView view = new ClusterView();
  private final DiskWriteRetry diskWriteRetry = new DiskWriteRetry();
  private final @Nullable Tls tls;
  private final AddressBook book;
  private final IdentityResolver identityResolver;
  private final NodeReadiness readiness;
  private final EventLoops loops;
  private final GrpcPeers peers;
  private final GrpcCheckpoints checkpoints;
  private final NodePools pools = NodePools.start();
  private final Runnable stopMonitoringStalls;
  private final StorageEnvironment storage;
  private final Watches watches;
  private final MetricSampler sampler;
  private final NodeServer server;
  private final Tracing tracing;
  private final StopGuard stopGuard;
  private final HttpEndpoints http;
  private final NodeAddresses addresses;
  private final Bootstrap bootstrap;
  private final Migration migration;
  private final ClockWatch clockWatch;
  private final CompletableFuture<Void> closedSignal = new CompletableFuture<>();
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
  private volatile @Nullable ActiveNode current;
  private volatile boolean closed;

  private Node(
      NodeConfig config,
      PhysicalClock machine,
      ChannelFactory<NioSocketChannel> sockets,
      Supplier<NodeCapacity> capacity)
      throws IOException {
    this.config = config;
    this.capacity = capacity;
    // Ratis needs the MBean server while it starts its first replica, and rejects appends until the
    // server exists.
    pools.background().execute(ManagementFactory::getPlatformMBeanServer);
    this.directory = NodeDirectory.openToServe(config.data());
    this.clocks = new NodeClock(machine, config.clock(), directory);
    this.clock = clocks.hybrid();
    PhysicalClock physical = clock.physical();
    this.tls =
        config
            .tls()
            .open(
                "node.tls",
                Tls::node,
                List.of(
                    ClusterView.parse(config.rpcListen()).getHostString(),
                    ClusterView.parse(config.peerListen()).getHostString()))
            .orElse(null);
    InetAddress ip = AddressBook.parse(config.advertiseIp());
    this.book = new AddressBook(ip == null ? Map.of() : Map.of(config.advertiseHost(), ip));
    var _ = view.listen(book::update);
    this.identityResolver =
        new IdentityResolver(config.membership(), directory, clocks, view, book);
    this.readiness = new NodeReadiness(clocks, diskWriteRetry, view, () -> current);
    this.loops = EventLoops.ofServer(tls, book, sockets);
    this.peers = new GrpcPeers(loops);
    this.stopGuard = new StopGuard(this::quorums, peers, view, pools.background(), physical);
    this.checkpoints =
        new GrpcCheckpoints(
            peers, view, new CheckpointThrottle(config.placement(), physical), physical);
    this.storage = StorageEnvironment.open(config.storage());
    MessageMemoryPool changes = MessageMemoryPool.ofHeap(physical, pools.timer());
    this.watches = new Watches(pools.background(), changes, physical);
    ProcessResources process = new ProcessResources(config.data());
    // A node whose certificate has expired never learns the cluster's time.
    process.register(metrics::gauge, tls, machine);
    this.sampler = new MetricSampler(process, physical, _ -> {});
    NodeServices services = new NodeServices(this, directory, identityResolver);
    // Routers make the sampling decision.
    this.tracing =
        Tracing.open(
            config.traceEndpoint(),
            0,
            "halcyon-node",
            config.advertiseHost().isEmpty() ? config.rpcListen() : config.advertiseHost());
    this.server =
        NodeServer.start(
            ClusterView.parse(config.rpcListen()),
            loops,
            new NodeServer.Services(
                services.shards(),
                services.membership(),
                peers,
                services.admin(),
                services.history(config.replica()),
                metrics.operations(physical),
                sampler,
                tracing,
                clock::tick,
                MessageMemoryPool.ofHeap(physical, pools.timer()),
                changes),
            () -> {
              ActiveNode node = current;
              return node == null ? null : node.replicas();
            },
            clock,
            pools.scans());
    this.http =
        HttpEndpoints.builder()
            .metrics(metrics::scrape)
            .health(() -> Optional.ofNullable(failure.get()).map(Exception::toString))
            .readiness(this::unreadyReason)
            .localAction("/prepare-stop", this::prepareStop)
            .start(resolved(config.httpListen()));
    this.addresses = NodeAddresses.advertised(config, server.port(), http.port());
    this.bootstrap = new Bootstrap(config.membership(), directory, peers, hello(Optional.empty()));
    this.migration =
        new Migration(
            directory,
            new Surveyor(peers, addresses.rpc(), config.membership().join(), pools.background()),
            clock);
    this.clockWatch =
        peers.clockWatch(clocks.time(), identityResolver.clockHost(addresses.rpc(), this::active));
    this.stopMonitoringStalls = StallMonitor.INSTANCE.retain();
    metrics.gauge("halcyon.relay.tunnels", "Connections relayed for routers", server::tunnelCount);
    metrics.watch(clock);
    metrics.watch(clocks.time());
    metrics.watch(storage);
    metrics.watch(() -> current);
    CapacityMetrics.register(metrics::gauge, view, this::id);
    metrics.watchPeers(() -> {
      ActiveNode node = current;
      return node == null ? null : node.transport();
    });
  }

  /// Starts a node; it finds its cluster in the background.
  ///
  /// @throws IOException if an address cannot be bound or the data directory cannot be used
  public static Node start(NodeConfig config) throws IOException {
    return start(config, SystemClock.INSTANCE);
  }

  /// Starts a node on a given physical clock, for tests.
  public static Node start(NodeConfig config, PhysicalClock physical) throws IOException {
    return start(
        config, physical, NioSocketChannel::new, () -> NodeCapacities.ofProcess(config.data()));
  }

  /// Starts a node on a given clock, network and capacity, for tests.
  ///
  /// @param sockets creates the sockets of all outgoing connections
  public static Node start(
      NodeConfig config,
      PhysicalClock physical,
      ChannelFactory<NioSocketChannel> sockets,
      Supplier<NodeCapacity> capacity)
      throws IOException {
    RatisHost.verifyRatis();
    Node node = new Node(config, physical, sockets, capacity);
    var _ =
        node.pools
            .timer()
            .scheduleWithFixedDelay(node::extendBound, 500, 500, TimeUnit.MILLISECONDS);
    node.sampler.start();
    node.watches.pollOn(node.pools.timer());
    node.pools.background().execute(node::joinCluster);
    return node;
  }

  /// Returns the routers of the cluster. Blocks for a few seconds at most.
  RouterList routers() {
    return peers.routers(view.current());
  }

  private void extendBound() {
    // Nothing is written while the directory may go back to an earlier release.
    if (migration.obstacle().isEmpty()) {
      pools.background().execute(this::keepBoundAhead);
    }
  }

  /// Extends the persisted HLC bound. A failure is fatal: without its clock the node can send
  /// nothing, and any operation that reads the clock fails partway.
  private void keepBoundAhead() {
    try {
      clocks.keepBoundAhead();
    } catch (UncheckedIOException e) {
      failFatally(e);
    }
  }

  /// Closes the node and reports the cause through {@link #whenClosed}. The owner of the node
  /// decides whether to exit.
  private void failFatally(Exception e) {
    if (!closed && failure.compareAndSet(null, e)) {
      log.atError()
          .addKeyValue("failure", Objects.requireNonNullElse(e.getCause(), e).toString())
          .setCause(e instanceof NodeRefusedException ? null : e)
          .log("the node cannot take part; correct this and start it again");
      // Uses a new thread, because closing stops the node's own threads. The timeout covers a
      // failed component that never closes.
      Thread.ofPlatform().daemon().name("halcyon-failed-node").start(this::close);
      CompletableFuture.delayedExecutor(FAILED_CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> closedSignal.completeExceptionally(e));
    }
  }

  /// Determines the node's identity, then starts joining the cluster.
  private void joinCluster() {
    try {
      var registration =
          new NodeRegistration(config, directory, peers, bootstrap, clock, addresses);
      NodeIdentity found = identityResolver.find(bootstrap, clockWatch, registration);
      long id = found.node().value();
      LabelChanges.check(identityResolver.savedState(), id, config.labels());
      migration.awaitFullStop(id);
      NodeIdentity identity = directory.nextStart(found);
      directory.state().ifPresent(view::offer);
      ActiveNode node;
      synchronized (this) {
        if (closed) {
          return;
        }
        node = ActiveNode.start(identity, resources());
        current = node;
        var _ = node.raft().whenDead().thenAccept(why -> failFatally(new HalcyonException(why)));
      }
      migration.awaitRaised(id, view, node::systemShard);
      synchronized (this) {
        if (!closed) {
          node.serve();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      // This thread's outermost handler: without it the node would stay idle and look healthy.
      failFatally(e);
    }
  }

  private NodeResources resources() {
    return new NodeResources(
        config,
        directory,
        diskWriteRetry,
        addresses,
        peerBind(),
        tls == null ? null : tls::peerEngine,
        clock,
        metrics,
        storage,
        view,
        book,
        loops,
        peers,
        bootstrap,
        checkpoints,
        watches,
        pools.evaluation(),
        pools.background(),
        pools.shardTimers(),
        pools.timer(),
        this::replicaFailed);
  }

  private void replicaFailed(ShardId shard, Failure failure) {
    log.atError()
        .addKeyValue("shard", shard)
        .addKeyValue("failure", failure.message())
        .log("a replica is out of service; its files are kept");
  }

  HelloResponse hello(Optional<NodeIdentity> identity) {
    HelloResponse.Builder hello =
        HelloResponse.newBuilder().setRpcAddress(addresses.rpc()).setRaftAddress(addresses.peer());
    hello.setClock(ClockWatch.record(clocks.time().reading()));
    hello.setStopPhase(stopGuard.phase()).setReplicasMax(capacity().getReplicasMax());
    hello.setNewestLevel(ClusterVersions.BUILD.newest());
    identity.ifPresent(who -> hello.setClusterId(who.clusterId()).setNodeId(who.node().value()));
    return hello.build();
  }

  private InetSocketAddress peerBind() {
    return resolved(config.peerListen());
  }

  private static InetSocketAddress resolved(String address) {
    InetSocketAddress parsed = ClusterView.parse(address);
    return new InetSocketAddress(parsed.getHostString(), parsed.getPort());
  }

  Optional<String> unreadyReason() {
    return closed || failure.get() != null
        ? Optional.of("the node is ending")
        : readiness.unreadyReason(migration.obstacle().orElse(null));
  }

  private HttpPage prepareStop() {
    return stopGuard
        .requestStop()
        .map(reason -> HttpPage.text(503, reason + "\n"))
        .orElseGet(() -> HttpPage.text(200, "the node may stop\n"));
  }

  private List<ShardQuorum> quorums() {
    ActiveNode node = current;
    return node == null ? List.of() : ShardQuorum.of(node.identity().node(), node.replicas().all());
  }

  /// Returns whether the node is an active member of its cluster and holds its liveness lease.
  public boolean active() {
    ActiveNode node = current;
    return node != null && node.isActive() && node.lease().isRecent();
  }

  /// Returns whether the node is active and each of its shards has a leader.
  public boolean ready() {
    return unreadyReason().isEmpty();
  }

  /// Returns the node's advertised addresses.
  public NodeAddresses addresses() {
    return addresses;
  }

  /// Returns the node's id, empty while it has none.
  public Optional<NodeId> id() {
    return Optional.ofNullable(current).map(node -> node.identity().node());
  }

  public ClusterView view() {
    return view;
  }

  NodeCapacity capacity() {
    return capacity.get();
  }

  long nowMillis() {
    return clock.physical().millis();
  }

  Optional<ActiveNode> current() {
    return Optional.ofNullable(current);
  }

  GrpcCheckpoints checkpoints() {
    return checkpoints;
  }

  Bootstrap bootstrap() {
    return bootstrap;
  }

  Watches watches() {
    return watches;
  }

  HlcClock clock() {
    return clock;
  }

  /// Returns a future that completes when the node has closed. It completes exceptionally if the
  /// node closed itself after a fatal failure.
  public CompletableFuture<Void> whenClosed() {
    return closedSignal;
  }

  /// Shuts down gracefully: transfers leaders away and then releases the leases, within `grace`.
  public void shutDown(Duration grace) {
    stopGuard.shutdownBegan();
    ActiveNode node = current;
    if (node != null && node.isActive()) {
      Future<?> left =
          pools
              .background()
              .submit(() -> {
                node.moveLeadersAway();
                Leadership.retire(node.replicas());
                node.leave();
                return true;
              });
      try {
        left.get(grace.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
        log.atInfo()
            .addKeyValue("reason", e.toString())
            .log("left before all leaders were moved away");
      }
    }
    close();
  }

  @Override
  public void close() {
    ActiveNode node;
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      node = current;
      current = null;
    }
    sampler.close();
    clockWatch.close();
    server.serving(false);
    if (node != null) {
      node.close();
    }
    server.close();
    tracing.close();
    http.close();
    peers.close();
    pools.close();
    storage.close();
    loops.close();
    metrics.close();
    stopMonitoringStalls.run();
    try (directory;
        clocks) {
      if (node != null) {
        // The latest state may not have been saved yet.
        directory.saveState(view.current());
      }
    } catch (IOException | UncheckedIOException e) {
      log.atWarn().setCause(e).log("the data directory was not closed cleanly");
    }
    Exception failed = failure.get();
    if (failed == null) {
      closedSignal.complete(null);
    } else {
      closedSignal.completeExceptionally(failed);
    }
  }

  /// Returns the replica of a shard, for the node's own services.
  Optional<Replica> replica(int shard) {
    return current().map(node -> node.replicas().find(shard));
  }
}
