package io.halcyon.cluster;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.log.InMemoryShard;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.rpc.Responder;
import io.halcyon.rpc.version.ClusterVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The nodes of a [TestCluster], and the cluster state that stands in for its system shard.
///
/// One thread runs all replicas and logs. After each task it replicates and applies whatever was
/// proposed. Thread-safe.
final class TestNodes implements AutoCloseable {
  /// The fewest with which a leader can move.
  static final int COUNT = 2;

  private static final StorageConfig STORAGE =
      new StorageConfig(32 << 20, 48 << 20, 8 << 20, 1 << 20, 1 << 20, 0, 2, 256, false);

  private final Path directory;
  private final ScheduledExecutorService thread;
  private final StorageEnvironment storage = StorageEnvironment.open(STORAGE);
  private final ClusterView view = new ClusterView();
  private final List<NodeId> members =
      LongStream.rangeClosed(1, COUNT).mapToObj(NodeId::new).toList();
  private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

  // Owned by the thread.
  private final List<InMemoryShard> logs = new ArrayList<>();
  private boolean closed;

  TestNodes(TestClock clock, PendingTasks pending) throws IOException {
    this.directory = Files.createTempDirectory("halcyon-test-cluster");
    ThreadFactory threads = Thread.ofPlatform().daemon().name("test-cluster-nodes").factory();
    this.thread = new ClockedExecutor(Executors.newSingleThreadExecutor(threads), clock, pending);
  }

  /// Returns when each shard has a leader and owns its keys.
  void start(String name, int shards, ReplicaConfig config, TestClock clock) {
    members.forEach(id -> nodes.add(new TestNode(id, members, this, clock)));
    view.offer(initialState(name, shards));
    run(() -> {
      IntStream.rangeClosed(1, shards)
          .forEach(shard -> logs.add(new InMemoryShard(new ShardId(shard), members)));
      // Opening a store mostly waits for the disk.
      try (ExecutorService openers = Executors.newCachedThreadPool()) {
        IntStream.rangeClosed(1, shards)
            .mapToObj(shard -> CompletableFuture.runAsync(() -> open(shard, config), openers))
            .toList()
            .forEach(CompletableFuture::join);
      }
    });
    for (int shard = 1; shard <= shards; shard++) {
      elect(shard, firstLeader(shard));
      Replica leader = node(firstLeader(shard)).replica(shard);
      if (!await(call(() -> leader.tokenOwnership().putOwnership(view.current().getRing())))) {
        throw new IllegalStateException("shard " + shard + " did not take its keys");
      }
    }
  }

  private static int firstLeader(int shard) {
    return shard % COUNT + 1;
  }

  private ClusterState initialState(String name, int shards) {
    ClusterState.Builder state =
        ClusterState.newBuilder()
            .setClusterId(name)
            .setVersion(1)
            .setLevel(ClusterVersions.BUILD.newest());
    for (NodeId id : members) {
      state.addNodes(
          NodeRecord.newBuilder()
              .setId(id.value())
              .setIncarnation(1)
              .setLiveness(NodeRecord.Liveness.ACTIVE)
              .setRpcAddress(name + ":" + id.value()));
    }
    TreeMap<ShardId, Integer> vnodes = new TreeMap<>();
    for (int shard = 0; shard <= shards; shard++) {
      ShardRecord.Builder record = ShardRecord.newBuilder().setId(shard);
      // Routers try a shard's first replica first.
      for (int i = 0; i < COUNT; i++) {
        record.addReplicas(
            ReplicaRecord.newBuilder().setNode(firstLeader(shard + i)).setGeneration(1));
      }
      state.addShards(record);
      vnodes.put(new ShardId(shard), Ring.vnodesFor(1));
    }
    vnodes.remove(ShardId.SYSTEM);
    return state.setRing(RingCodec.toRecord(Ring.initial(vnodes))).build();
  }

  private void open(int shard, ReplicaConfig config) {
    for (TestNode node : nodes) {
      Path store = directory.resolve(node.id().value() + "-" + shard);
      node.open(
          new ShardId(shard),
          config,
          listener -> {
            try {
              return logs.get(shard - 1)
                  .open(
                      node.id(),
                      store,
                      storage,
                      (_, _, _, _) -> {
                        throw new IOException(
                            "the log is never purged, so no replica needs a checkpoint");
                      },
                      listener);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }

  TestNode node(int number) {
    return nodes.get(number - 1);
  }

  void startBackgroundWork() {
    run(() -> nodes.forEach(node -> node.collectGarbage(ReplicaConfig.DEFAULT)));
    nodes.forEach(TestNode::startHeartbeats);
  }

  ClusterView view() {
    return view;
  }

  synchronized ClusterState change(UnaryOperator<ClusterState> change) {
    ClusterState before = view.current();
    view.offer(change.apply(before).toBuilder().setVersion(before.getVersion() + 1).build());
    return view.current();
  }

  int leader(int shard) {
    return Eventually.matches(
            "a leader of shard " + shard,
            () ->
                call(() ->
                    IntStream.rangeClosed(1, COUNT)
                        .filter(n -> node(n).replica(shard).isLeading())
                        .findAny()),
            OptionalInt::isPresent)
        .orElseThrow();
  }

  void elect(int shard, int node) {
    if (!call(() -> logs.get(shard - 1).elect(node(node).id()))) {
      throw new IllegalStateException("node " + node + " lost the election of shard " + shard);
    }
    awaitLeader(shard, node);
  }

  void transfer(int shard, int node) {
    Replica leader = node(leader(shard)).replica(shard);
    var _ = await(call(() -> leader.transferLeadership(node(node).id())).thenApply(_ -> true));
    awaitLeader(shard, node);
  }

  private void awaitLeader(int shard, int node) {
    Eventually.isEqualTo("the leader of shard " + shard, () -> leader(shard), node);
  }

  void serve(ShardCall call, long senderHlc, Responder responder) {
    execute(() -> node(call.node()).serve(call.operation(), senderHlc, responder));
  }

  ScheduledExecutorService timer() {
    return thread;
  }

  void execute(Runnable task) {
    executeAfter(task, 0);
  }

  void executeAfter(Runnable task, long delayNanos) {
    // Tasks are dropped once the nodes have stopped.
    var _ =
        LoopTimer.after(
            thread,
            delayNanos,
            () -> {
              try {
                if (!closed) {
                  task.run();
                  logs.forEach(InMemoryShard::settle);
                }
              } catch (RuntimeException | Error e) {
                report(e);
              }
            });
  }

  private void run(Runnable task) {
    await(CompletableFuture.runAsync(task, this::execute).thenApply(_ -> true));
  }

  /// Runs a task on the nodes' thread, and waits for it.
  <T> T call(Supplier<T> task) {
    return await(CompletableFuture.supplyAsync(task, this::execute));
  }

  private static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(Monitors.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /// Records a failure of a node, which [#close] throws.
  void report(Throwable failure) {
    LoggerFactory.getLogger(TestNodes.class).error("a node of the test cluster failed", failure);
    firstFailure.compareAndSet(null, failure);
  }

  @Override
  public void close() throws IOException {
    run(() -> {
      closed = true;
      logs.clear();
      nodes.forEach(TestNode::close);
      storage.close();
    });
    thread.shutdown();
    StoreDirectory.deleteTree(directory);
    Throwable failure = firstFailure.get();
    if (failure != null) {
      throw new AssertionError("a node of the test cluster failed", failure);
    }
  }
}
