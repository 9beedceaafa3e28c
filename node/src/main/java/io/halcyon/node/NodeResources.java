package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.membership.Bootstrap;
import io.halcyon.node.membership.ClusterView;
import io.halcyon.node.membership.Peers;
import io.halcyon.node.rpc.GrpcCheckpoints;
import io.halcyon.node.watch.Watches;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.transport.PeerSecurity;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.EventLoops;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// What outlives one incarnation of a node: made by {@link Node}, lent to {@link ActiveNode}.
///
/// @param peerSecurity null: connections between nodes are not protected
/// @param evaluation a few platform threads for the evaluation of writes and resumed reads
/// @param background a virtual thread for each task that may block
/// @param shardTimers end the shards' delays and run the short turns that follow
/// @param timer fires periodic duties; its tasks must be short
/// @param onReplicaFailure told when a replica has stopped for good
record NodeResources(
    NodeConfig config,
    NodeDirectory directory,
    Refusals refusals,
    NodeAddresses addresses,
    InetSocketAddress peerBind,
    @Nullable PeerSecurity peerSecurity,
    HlcClock clock,
    NodeMetrics metrics,
    StorageEnvironment storage,
    ClusterView view,
    AddressBook book,
    EventLoops loops,
    Peers peers,
    Bootstrap bootstrap,
    GrpcCheckpoints checkpoints,
    Watches watches,
    Executor evaluation,
    ExecutorService background,
    ScheduledExecutorService shardTimers,
    ScheduledExecutorService timer,
    BiConsumer<ShardId, Failure> onReplicaFailure) {
  void replicaFailed(ShardId shard, Failure failure) {
    onReplicaFailure.accept(shard, failure);
  }
}
