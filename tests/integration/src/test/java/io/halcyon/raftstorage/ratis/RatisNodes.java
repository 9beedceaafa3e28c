package io.halcyon.raftstorage.ratis;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.RecordingListener;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.log.TestCluster;
import io.halcyon.raftstorage.ratis.rpc.HalcyonTransport;
import io.halcyon.raftstorage.transport.LinkFilter;
import io.halcyon.raftstorage.transport.PeerIdentity;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.raftstorage.transport.PeerTransportConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// The Ratis hosts of several nodes in one process, on loopback. Many tests share them, each with
/// its own shard, because a server takes seconds to close.
final class RatisNodes implements AutoCloseable {
  private static final AtomicInteger PORTS =
      new AtomicInteger(Randomness.unseeded().nextInt(5_000));

  /// Small files and frequent flushes, so that logs are purged within a few hundred entries.
  static final RaftConfig SMALL =
      new RaftConfig(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(1),
          Duration.ofSeconds(3),
          Duration.ofHours(1),
          128 * 1024,
          256,
          1024 * 1024,
          16 * 1024,
          2,
          64 * 1024,
          20,
          0,
          64 * 1024,
          RaftConfig.DEFAULT.idlePurgeAfter(),
          RaftConfig.DEFAULT.applyTimeout());

  private final Path directory;
  private final RaftConfig config;
  private final PhysicalClock clock;
  private final long heapBytes;
  private final Map<NodeId, PeerTransport> transports = new ConcurrentHashMap<>();
  private final StorageEnvironment environment = StorageEnvironment.open(StorageConfig.DEFAULT);
  private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final Map<NodeId, RatisHost> hosts = new ConcurrentHashMap<>();
  private final Map<ShardId, Held> held = new ConcurrentHashMap<>();
  private final AtomicInteger checkpoints = new AtomicInteger();
  private final AtomicInteger shards = new AtomicInteger();

  RatisNodes(Path directory) {
    this(directory, SMALL);
  }

  /// Returns nodes with the default settings, except for flags such as `--apply-timeout=2s`.
  static RatisNodes withSettings(Path directory, String... flags) {
    return new RatisNodes(
        directory, ConfigLoader.of("", RaftConfig.DEFAULT).flags(List.of(flags)).load().value());
  }

  private RatisNodes(Path directory, RaftConfig config) {
    this(directory, config, SystemClock.INSTANCE);
  }

  RatisNodes(Path directory, RaftConfig config, PhysicalClock clock) {
    this(directory, config, clock, Runtime.getRuntime().maxMemory());
  }

  RatisNodes(Path directory, RaftConfig config, PhysicalClock clock, long heapBytes) {
    this.heapBytes = heapBytes;
    this.clock = clock;
    this.config = config;
    this.directory = directory;
  }

  ShardId newShard() {
    return new ShardId(shards.incrementAndGet());
  }

  private InetSocketAddress address(NodeId node) {
    return addresses.computeIfAbsent(node, _ -> freeAddress());
  }

  /// Returns a free port outside the ephemeral range, which the system could reassign while a node
  /// is down, and outside the ranges of other modules' tests.
  private static InetSocketAddress freeAddress() {
    var loopback = InetAddress.getLoopbackAddress();
    IOException taken = null;
    for (int tries = 0; tries < 100; tries++) {
      int port = 15_000 + PORTS.getAndIncrement() % 5_000;
      try (var socket = new ServerSocket(port, 1, loopback)) {
        return new InetSocketAddress(loopback, socket.getLocalPort());
      } catch (IOException e) {
        taken = e;
      }
    }
    throw new IllegalStateException("no free port", taken);
  }

  Path nodeDirectory(NodeId node) {
    return directory.resolve(node.toString());
  }

  RatisHost host(NodeId node) {
    return hosts.computeIfAbsent(node, this::startHost);
  }

  private RatisHost startHost(NodeId node) {
    PeerTransport transport;
    try {
      transport =
          PeerTransport.start(
              PeerTransportConfig.DEFAULT,
              new PeerIdentity("test", new Incarnation(node, checkpoints.incrementAndGet())),
              address(node),
              peer -> List.of(address(peer)),
              () -> 0,
              (_, _) -> true,
              clock);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    transports.put(node, transport);
    return RatisHost.start(
        config,
        new RatisHost.Setup(
            "test",
            node,
            nodeDirectory(node),
            this::address,
            this::fetch,
            new HalcyonTransport(transport)),
        heapBytes);
  }

  /// Blocks a shard's checkpoint fetches until they are released.
  static final class Held {
    private final CountDownLatch letGo = new CountDownLatch(1);
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger refusals = new AtomicInteger();

    int waiting() {
      return waiting.get();
    }

    /// Makes the next `count` fetches fail when they are released.
    void refuse(int count) {
      refusals.set(count);
    }

    void letGo() {
      letGo.countDown();
    }

    private void pass() throws IOException {
      waiting.incrementAndGet();
      try {
        letGo.await();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      } finally {
        waiting.decrementAndGet();
      }
      if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
        throw new IOException("connection refused");
      }
    }
  }

  /// Holds the fetches that begin from now on.
  Held holdFetches(ShardId shard) {
    var gate = new Held();
    held.put(shard, gate);
    return gate;
  }

  private void fetch(ShardId shard, NodeId from, long minIndex, Path into) throws IOException {
    RatisHost host = hosts.get(from);
    if (host == null) {
      throw new IOException(from + " is down");
    }
    Path scratch = directory.resolve("checkpoint" + checkpoints.incrementAndGet());
    TestCluster.copyCheckpoint(host.store(shard).orElseThrow(), scratch, into);
    Held gate = held.get(shard);
    if (gate != null) {
      gate.pass();
    }
  }

  ReplicatedLog open(NodeId node, ShardId shard, List<NodeId> members, RecordingListener listener) {
    return host(node).open(shard, members, store(node, shard, ""), environment, listener);
  }

  /// Gives a replica that has never been opened a store that ends with `entry`.
  void seed(NodeId node, ShardId shard, long index, EntryReader entry) throws IOException {
    try (ShardStore store = ShardStore.open(shard, store(node, shard, ""), environment)) {
      store.apply(entry.evaluatedTerm(), index, entry);
      store.flush();
    }
    host(node).createLog(shard);
  }

  Path store(NodeId node, ShardId shard, String suffix) {
    return nodeDirectory(node).resolve("store" + shard + suffix);
  }

  /// Returns the files of an open replica as they are now.
  CrashImage image(NodeId node, ShardId shard) {
    var division = Objects.requireNonNull(host(node).division(shard));
    Path log = division.getRaftStorage().getStorageDir().getRoot().toPath();
    var stores =
        Stream.of("", ".fetching", ".ready", ".retired", ".staged").map(s -> store(node, shard, s));
    return CrashImage.of(Stream.concat(Stream.of(log), stores).toList());
  }

  PeerTransport transport(NodeId node) {
    return Objects.requireNonNull(transports.get(node));
  }

  /// Partitions some nodes from the others, and restores all other links.
  void isolate(List<NodeId> side) {
    link((from, to) -> side.contains(from) == side.contains(to));
  }

  /// Disconnects some nodes from all others, including each other.
  void silence(List<NodeId> silent) {
    link((from, to) -> !silent.contains(from) && !silent.contains(to));
  }

  private void link(LinkFilter filter) {
    transports.values().forEach(each -> each.filter(filter));
  }

  /// Closes a node's server. The next use restarts it.
  void stop(NodeId node) {
    RatisHost host = hosts.remove(node);
    if (host != null) {
      host.close();
    }
    PeerTransport transport = transports.remove(node);
    if (transport != null) {
      transport.close();
    }
  }

  @Override
  public void close() {
    List.copyOf(hosts.keySet()).parallelStream().forEach(this::stop);
    environment.close();
  }
}
