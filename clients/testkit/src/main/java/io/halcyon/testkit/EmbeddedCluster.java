package io.halcyon.testkit;

import io.halcyon.client.HalcyonClient;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Machine;
import io.halcyon.node.Node;
import io.halcyon.node.NodeConfig;
import io.halcyon.node.membership.MembershipConfig;
import io.halcyon.node.placement.NodeCapacities;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.SplitShard;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.tls.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A real cluster in this JVM: nodes with Raft and RocksDB, and a router, connected over loopback.
/// Nothing is mocked, so the cluster behaves like a networked one.
///
/// Thread-safe. Closing the cluster stops all servers, and deletes the data if it is in a temporary
/// directory.
public final class EmbeddedCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final long POLL_MILLIS = 20;

  /// Counts the starts in this JVM, for the budget of Halcyon's own tests.
  static final AtomicInteger STARTS = new AtomicInteger();

  private final ClusterSpec spec;
  private final Path directory;
  private final @Nullable ClusterTls tls;
  private volatile ClusterPorts ports;
  private final List<EmbeddedNode> nodes = new CopyOnWriteArrayList<>();
  private final ClusterNetwork network = new ClusterNetwork();
  private final TestClock routerClock = new TestClock();
  private @Nullable Router router; // guarded by this
  private @Nullable HalcyonClient client; // guarded by this
  private boolean closed; // guarded by this

  private EmbeddedCluster(ClusterSpec spec) throws IOException {
    this.spec = spec;
    Path place = spec.directory();
    this.directory =
        place == null
            ? Files.createTempDirectory("halcyon-")
            : Files.createDirectories(place.toAbsolutePath());
    this.tls = spec.tls() ? ClusterTls.in(directory) : null;
    this.ports = ClusterPorts.of(directory, spec.nodes(), spec.ports());
    for (int i = 0; i < spec.nodes(); i++) {
      nodes.add(new EmbeddedNode(i + 1, config(i, spec.nodes()), network, capacity()));
    }
  }

  /// The nodes share one heap. They also share a disk, so no move could relieve it, and a test must
  /// not depend on how full it is.
  private NodeCapacity capacity() {
    return NodeCapacities.ofHeap(Machine.current().heapBytes() / spec.nodes());
  }

  private NodeConfig config(int index, int founders) {
    ClusterPorts.OfNode own = ports.nodes().get(index);
    return spec.nodeSettings()
        .apply(tls == null ? NodeConfig.DEFAULT : NodeConfig.DEFAULT.withTls(tls.node()))
        .at(
            directory.resolve("n" + (index + 1)),
            address(own.rpc()),
            address(own.peer()),
            address(own.http()),
            new MembershipConfig(contacts(), founders, spec.shards(), spec.replication()));
  }

  /// Starts one more node, which joins the cluster and gradually receives its share of the
  /// replicas. With a persistent directory, later starts must use the new node count.
  ///
  /// @throws IOException if the node's directory or a port cannot be used
  public EmbeddedNode addNode() throws IOException {
    EmbeddedNode added;
    synchronized (this) {
      requireOpen();
      ports = ports.withNode(directory);
      added = new EmbeddedNode(nodes.size() + 1, config(nodes.size(), 0), network, capacity());
      nodes.add(added);
    }
    return added.start();
  }

  static EmbeddedCluster start(ClusterSpec spec) throws IOException {
    STARTS.incrementAndGet();
    EmbeddedCluster cluster = new EmbeddedCluster(spec);
    boolean started = false;
    try {
      for (EmbeddedNode node : cluster.nodes) {
        node.start();
      }
      cluster.startRouter();
      cluster.await(() -> cluster.failure().isPresent() || cluster.isReady(), spec.readyWithin());
      Optional<Throwable> failure = cluster.failure();
      if (failure.isPresent()) {
        throw new IOException(failure.get().getMessage(), failure.get());
      }
      if (spec.spreadsTables()) {
        cluster.spreadNewTables();
      }
      started = true;
    } finally {
      if (!started) {
        cluster.close();
      }
    }
    return cluster;
  }

  private void spreadNewTables() {
    try (HalcyonClient own =
        HalcyonClient.builder().routers(endpoints()).timeout(spec.readyWithin()).build()) {
      own.sql().update("ALTER SYSTEM SET default_table_placement = spread");
      own.sql().update("ALTER SYSTEM SET default_key_blocks = off");
    }
  }

  private List<String> contacts() {
    return ports.nodes().stream().map(node -> address(node.rpc())).toList();
  }

  private static String address(int port) {
    return HOST + ":" + port;
  }

  /// Returns a client of this cluster, shared by all callers; the cluster closes it.
  public synchronized HalcyonClient client() {
    requireOpen();
    HalcyonClient open = client;
    if (open == null) {
      open = HalcyonClient.builder().routers(endpoints()).build();
      client = open;
    }
    return open;
  }

  /// Returns the router's address with the initial user's TLS settings, if any.
  public Endpoints endpoints() {
    try {
      return new Endpoints(List.of(routerAddress()), tls == null ? null : Tls.client(tls.client()));
    } catch (IOException e) {
      throw new UncheckedIOException("the cluster's certificates are damaged", e);
    }
  }

  /// Returns a node by number, counted from 1.
  public EmbeddedNode node(int number) {
    return nodes.get(number - 1);
  }

  public List<EmbeddedNode> nodes() {
    return List.copyOf(nodes);
  }

  /// Returns the network between the nodes and the router, for injecting partitions.
  public ClusterNetwork network() {
    return network;
  }

  /// Returns the router's wall clock; each node has {@link EmbeddedNode#clock its own}.
  public TestClock routerClock() {
    return routerClock;
  }

  /// Returns the router's client address as `host:port`.
  public String routerAddress() {
    return address(ports.router());
  }

  /// Returns the router's PostgreSQL protocol address as `host:port`.
  public String routerPostgresAddress() {
    return address(ports.routerPostgres());
  }

  /// Returns the router's metrics and health address as `host:port`.
  public String routerHttpAddress() {
    return address(ports.routerHttp());
  }

  public ClusterPorts ports() {
    return ports;
  }

  /// Returns the data directory.
  public Path directory() {
    return directory;
  }

  /// Returns the admin operations that `halcyon admin` calls through the router.
  ///
  /// @throws IllegalStateException while the router is stopped
  public ClusterAdmin admin() {
    return router().admin();
  }

  /// Splits a shard in two, as `halcyon admin shard split` does, and waits until both halves serve.
  ///
  /// @return the id of the new shard
  /// @throws io.halcyon.core.failure.HalcyonException if the shard cannot be split now
  /// @throws IllegalStateException if the split takes longer than the cluster's startup timeout
  public int splitShard(int shard) {
    ChangeRingResponse begun =
        admin()
            .changeRing(
                ChangeRingRequest.newBuilder()
                    .setSplitShard(SplitShard.newBuilder().setShard(shard))
                    .build(),
                spec.readyWithin());
    await(
        () -> {
          ClusterState state = admin().cluster().getState();
          return state.getVersion() >= begun.getStateVersion()
              && state.getSplit().getChild() != begun.getShard();
        },
        spec.readyWithin());
    return begun.getShard();
  }

  /// Returns the router, for inspection.
  ///
  /// @throws IllegalStateException while the router is stopped
  public synchronized Router router() {
    Router running = router;
    if (running == null) {
      throw new IllegalStateException("the router is stopped");
    }
    return running;
  }

  /// Restarts the router after {@link #stopRouter}. Does nothing if the router is running.
  public synchronized void startRouter() throws IOException {
    requireOpen();
    if (router == null) {
      RouterConfig config =
          spec.routerSettings()
              .apply(
                  tls == null ? RouterConfig.DEFAULT : RouterConfig.DEFAULT.withTls(tls.router()))
              .withContacts(contacts())
              .withListen(
                  new ListenConfig(
                      HOST, ports.router(), ports.routerHttp(), ports.routerPostgres()));
      router = Router.start(config, routerClock.physical(), network.sockets(ClusterNetwork.ROUTER));
    }
  }

  /// Stops the router; clients wait and retry until it is started again.
  public synchronized void stopRouter() {
    Router running = router;
    router = null;
    if (running != null) {
      running.close();
    }
  }

  private synchronized boolean routerReady() {
    return router == null || router.ready();
  }

  /// Waits until every node that is neither stopped nor paused is ready, every shard has a leader,
  /// and the router is ready. The timeout grows while the process lacks CPU.
  ///
  /// @throws IllegalStateException if the wait times out
  public void awaitReady(Duration timeout) {
    await(this::isReady, timeout);
  }

  private boolean isReady() {
    return routerReady()
        && nodes.stream()
            .allMatch(node -> node.running().isEmpty() || node.paused() || node.ready());
  }

  /// Returns why a node has closed itself, if one has.
  private Optional<Throwable> failure() {
    return nodes.stream()
        .flatMap(node -> node.running().stream())
        .map(Node::whenClosed)
        .filter(CompletableFuture::isCompletedExceptionally)
        .map(CompletableFuture::exceptionNow)
        .findFirst();
  }

  private void await(BooleanSupplier condition, Duration timeout) {
    long since = SystemClock.INSTANCE.monotonicNanos();
    long limit = timeout.toNanos();
    CountDownLatch never = new CountDownLatch(1);
    while (!condition.getAsBoolean()) {
      // The limit never shrinks, because the time that a lack of CPU has cost stays lost.
      limit = Math.max(limit, SystemClock.INSTANCE.stretch(timeout.toNanos()));
      if (SystemClock.INSTANCE.monotonicNanos() - since > limit) {
        throw new IllegalStateException(
            "the cluster is not ready after "
                + TimeUnit.NANOSECONDS.toSeconds(limit)
                + " s: "
                + state());
      }
      try {
        never.await(POLL_MILLIS * SystemClock.INSTANCE.slowdown(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for the cluster", e);
      }
    }
  }

  private String state() {
    StringBuilder text = new StringBuilder("router " + (routerReady() ? "ready" : "not ready"));
    for (EmbeddedNode node : nodes) {
      text.append(", node ").append(node.number()).append(' ').append(node.state());
    }
    return text.toString();
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the cluster is closed");
    }
  }

  @Override
  public void close() {
    HalcyonClient open;
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      open = client;
      client = null;
    }
    if (open != null) {
      open.close();
    }
    network.heal();
    stopRouter();
    closeNodes();
    if (spec.directory() == null) {
      delete(directory);
    }
  }

  /// Closes all nodes in parallel. If they closed sequentially, the remaining nodes would keep
  /// electing leaders.
  private void closeNodes() {
    List<Thread> closing =
        nodes.stream()
            .map(node ->
                Thread.ofPlatform().name("halcyon-close-" + node.number()).start(node::close))
            .toList();
    boolean interrupted = false;
    for (Thread thread : closing) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void delete(Path root) {
    try (Stream<Path> tree = Files.walk(root)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the temporary directory " + root, e);
    }
  }
}
