package io.halcyon.node.repair;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.maintenance.ReplicaHashes;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.proto.internal.v1.HashReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaResponse;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's side of a consistency check: makes all replicas of a shard hash a snapshot at one
/// log index, compares the hashes, and reports the result.
///
/// A replica that differs is reported, not replaced: after a bug, the majority may be wrong.
///
/// Thread-safe; calls block. The comparisons of one shard run one at a time.
public final class ReplicaComparisons {
  private static final Logger log = LoggerFactory.getLogger(ReplicaComparisons.class);

  /// A checkpoint or a move can take a replica past the index; the next attempt has a later one.
  private static final int ATTEMPTS = 3;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration BEHIND_MAX = Duration.ofSeconds(30);

  private final ClusterView view;
  private final Peers peers;
  private final PhysicalClock clock;
  private final Function<ShardId, ReplicaMetrics> metrics;
  private final Map<ShardId, ReentrantLock> locks = new ConcurrentHashMap<>();

  public ReplicaComparisons(
      ClusterView view,
      Peers peers,
      PhysicalClock clock,
      Function<ShardId, ReplicaMetrics> metrics) {
    this.view = view;
    this.peers = peers;
    this.clock = clock;
    this.metrics = metrics;
  }

  /// Compares, one at a time, the shards that this node leads and that have several replicas.
  public void compareLed(Collection<Replica> replicas) {
    for (Replica replica : replicas) {
      try {
        if (replica.isLeading() && hosts(replica).size() > 1) {
          var _ = compare(replica);
        }
      } catch (HalcyonException e) {
        log.atInfo()
            .addKeyValue("shard", replica.shard())
            .addKeyValue("failure", e.failure().message())
            .log("the comparison of replicas is left to the next round");
      }
    }
  }

  /// Compares the replicas of a shard.
  ///
  /// @throws HalcyonException with `NotLeader` if `leader` does not lead, or stops leading
  public CompareReplicasResponse compare(Replica leader) {
    ReentrantLock lock = locks.computeIfAbsent(leader.shard(), _ -> new ReentrantLock());
    lock.lock();
    try {
      CompareReplicasResponse response = attempt(leader);
      for (int made = 1;
          made < ATTEMPTS && response.getResult() == CompareReplicasResponse.Result.INCOMPLETE;
          made++) {
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        response = attempt(leader);
      }
      report(leader, response);
      return response;
    } finally {
      lock.unlock();
    }
  }

  private CompareReplicasResponse attempt(Replica leader) {
    long index = leader.hashes().request();
    var request =
        HashReplicaRequest.newBuilder().setShard(leader.shard().value()).setIndex(index).build();
    SortedMap<NodeId, StoreHash> hashes = new ConcurrentSkipListMap<>();
    SortedMap<NodeId, String> missing = new ConcurrentSkipListMap<>();
    try (ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor()) {
      for (NodeId node : hosts(leader)) {
        // A node counts as missing until it has a hash, so that a failed task cannot look like
        // agreement.
        missing.put(node, "see the log of the shard's leader");
        tasks.execute(() -> {
          try {
            hashes.put(node, hash(node, request));
            missing.remove(node);
          } catch (HalcyonException e) {
            missing.put(
                node,
                e.failure() instanceof Failure.NotLeader
                    ? "it has no open replica"
                    : e.failure().message());
          }
        });
      }
    }
    return HashComparison.of(index, hashes, missing);
  }

  /// Returns the voters and the nodes that should have a replica. A replica under repair does not
  /// vote.
  private Set<NodeId> hosts(Replica leader) {
    Set<NodeId> hosts = new TreeSet<>(leader.status().membership().members());
    view.shard(leader.shard())
        .ifPresent(shard ->
            shard.getReplicasList().forEach(replica -> hosts.add(new NodeId(replica.getNode()))));
    return hosts;
  }

  private StoreHash hash(NodeId node, HashReplicaRequest request) {
    String address =
        view.node(node).orElseThrow(() -> unavailable("its address is not known")).getRpcAddress();
    long deadline = clock.monotonicNanos() + BEHIND_MAX.toNanos();
    while (!Thread.currentThread().isInterrupted()) {
      HashReplicaResponse response = peers.hashReplica(address, request);
      switch (response.getState()) {
        case DONE -> {
          return ReplicaHashes.hashOf(response);
        }
        case HASHING -> {}
        case BEHIND -> {
          if (clock.monotonicNanos() - deadline > 0) {
            throw unavailable("it is too far behind");
          }
          LockSupport.parkNanos(POLL.toNanos());
        }
        case MISSED, STATE_UNSPECIFIED, UNRECOGNIZED ->
            throw unavailable("it has restarted or installed a checkpoint meanwhile");
      }
    }
    throw unavailable("interrupted");
  }

  private static HalcyonException unavailable(String why) {
    return new HalcyonException(new Failure.Unavailable(why));
  }

  private void report(Replica leader, CompareReplicasResponse response) {
    metrics.apply(leader.shard()).compared(response.getResult());
    if (response.getResult() == CompareReplicasResponse.Result.INCOMPLETE) {
      log.atWarn()
          .addKeyValue("shard", leader.shard())
          .addKeyValue("detail", response.getDetail())
          .log("not every replica could be compared");
      return;
    }
    if (response.getResult() == CompareReplicasResponse.Result.DIFFERENT) {
      log.atError()
          .addKeyValue("shard", leader.shard())
          .addKeyValue("detail", response.getDetail())
          .log("replicas differ");
    }
    leader.hashes().recordDivergence(response.getDetail());
  }
}
