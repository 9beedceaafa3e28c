package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.membership.Bootstrap;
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

/// The resources that outlive one incarnation of a node. {@link Node} creates and owns them, and
/// {@link ActiveNode} uses them.
///
/// @param peerSecurity null if connections between nodes do not use TLS
/// @param evaluation a few platform threads that evaluate writes and resume reads
/// @param background a virtual thread for each task that may block
/// @param shardTimers fire the shards' timers and execute the short runs that follow
/// @param timer starts periodic tasks; its own tasks must be short
/// @param onReplicaFailure called when a replica has stopped after a failure
record NodeResources(
    NodeConfig config,
    NodeDirectory directory,
    DiskWriteRetry diskWriteRetry,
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
