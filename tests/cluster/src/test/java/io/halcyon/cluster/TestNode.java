package io.halcyon.cluster;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaContext;
import io.halcyon.node.replica.host.ReplicaListener;
import io.halcyon.node.replica.host.ReplicaMemory;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.node.replica.read.ScanThreads;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.rpc.NodeEndpoints;
import io.halcyon.node.watch.WatchSink;
import io.halcyon.node.watch.WatchedKeys;
import io.halcyon.node.watch.Watches;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.rpc.FrameHandler;
import io.halcyon.rpc.Responder;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.floor.QuorumFloor;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// A node of a [TestCluster]: production replicas of all shards, with their own HLC and floor. It
/// always holds its leases.
final class TestNode {
  private static final long HEARTBEAT_NANOS = 100_000_000;

  private final NodeId id;
  private final List<NodeId> members;
  private final TestNodes all;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final ReplicaSet replicas = new ReplicaSet();
  private final ReplicaContext context;
  private final FrameHandler frames;
  private final Watches watches;
  private final AtomicBoolean watched = new AtomicBoolean();
  private final AtomicBoolean beating = new AtomicBoolean();

  TestNode(NodeId id, List<NodeId> members, TestNodes all, TestClock time) {
    this.id = id;
    this.members = members;
    this.all = all;
    this.clock = new HlcClock(time, ClockConfig.DEFAULT, HlcBound.NONE);
    QuorumFloor quorum = new QuorumFloor(id);
    quorum.adopt(new Grantors(1, List.of(id), List.of(), 0));
    quorum.ownHolders(members);
    this.floor = new FloorKeeper(quorum, clock, (asked, _) -> exchangeClocks(asked));
    this.context =
        new ReplicaContext(
            clock,
            floor,
            () -> true,
            ReplicaMemory.ofHeap(() -> Math.max(1, replicas.all().size())),
            new ScanThreads(2, time));
    this.frames = NodeEndpoints.frames(replicas, clock, all::execute);
    this.watches = new Watches(all::execute, MessageMemoryPool.ofHeap(time, all.timer()), time);
  }

  NodeId id() {
    return id;
  }

  HlcClock clock() {
    return clock;
  }

  Replica replica(int shard) {
    Replica replica = replicas.find(shard);
    if (replica == null) {
      throw new HalcyonException(new Failure.NotLeader(new ShardId(shard), null));
    }
    return replica;
  }

  void open(ShardId shard, ReplicaConfig config, Function<LogListener, ReplicatedLog> log) {
    Replica replica =
        new Replica(
            shard,
            context,
            config,
            new EvaluationExecutors(all::execute, all::execute, all::execute, all::executeAfter),
            new ReplicaMetrics(new SimpleMeterRegistry(), shard),
            new Events());
    replica.start(log);
    replicas.add(replica);
  }

  void serve(OpRequest operation, long senderHlc, Responder responder) {
    if (frames.mergeHlc(senderHlc)) {
      frames.handle(operation, responder);
      frames.frameEnd();
    } else {
      responder.fail(new Failure.ClockSkew("the router's clock is too far ahead"));
    }
  }

  Runnable watch(Replica replica, WatchedKeys keys, long afterTimestamp, WatchSink sink) {
    if (watched.compareAndSet(false, true)) {
      watches.pollOn(all.timer());
      startHeartbeats();
    }
    return all.call(() -> watches.watch(replica, floor, keys, afterTimestamp, sink));
  }

  /// Stands in for the heartbeats between nodes, without which an idle shard resolves no timestamp
  /// for a watch or a backup.
  void startHeartbeats() {
    if (beating.compareAndSet(false, true)) {
      all.execute(this::keepFloorMoving);
    }
  }

  private void keepFloorMoving() {
    exchangeClocks(members);
    all.executeAfter(this::keepFloorMoving, HEARTBEAT_NANOS);
  }

  /// Refuses reads from before the GC window, as a node does from its start.
  void collectGarbage(ReplicaConfig config) {
    long now = clock.physical().millis();
    long horizon = HlcTimestamp.packMillis(now - config.gcWindow().toMillis());
    replicas.all().forEach(replica -> replica.store().gc().collectGarbage(horizon, 0));
  }

  void exchangeClocks(Collection<NodeId> asked) {
    for (NodeId member : asked) {
      TestNode other = all.node((int) member.value());
      if (!member.equals(id) && other.clock.merge(clock.peek())) {
        var _ = floor.onClockReading(member, other.clock.tick());
      }
    }
  }

  void close() {
    replicas.all().forEach(Replica::close);
  }

  private final class Events implements ReplicaListener {
    @Override
    public ClusterState cluster() {
      return all.view().current();
    }

    @Override
    public void leading(ShardId shard, long term) {}

    @Override
    public void notLeading(ShardId shard) {}

    @Override
    public void failed(ShardId shard, Failure failure) {
      all.report(new HalcyonException(failure));
    }

    @Override
    public void applied(ShardId shard, EntryReader entry) {
      watches.applied(shard, entry);
    }
  }
}
