package io.halcyon.node.rpc;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.membership.MembershipPort;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.proto.internal.v1.ShardsGrpc;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameServer;
import io.halcyon.rpc.FrameServerConfig;
import io.halcyon.rpc.PipelineService;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.monitor.MetricSampler;
import io.halcyon.rpc.trace.Tracing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node's gRPC server. It serves the shards' pipeline, watches, checkpoints, membership, the
/// relays between routers and to other nodes, and administration.
public final class NodeServer implements AutoCloseable {
  private final RpcServer server;
  private final OpenStreams streams;
  private final RelayService relay;

  private NodeServer(RpcServer server, OpenStreams streams, RelayService relay) {
    this.relay = relay;
    this.server = server;
    this.streams = streams;
  }

  /// Starts the server.
  ///
  /// @param replicas the hosted replicas; null while the node belongs to no cluster
  /// @param scans a bounded pool for range reads
  /// @throws IOException if the address cannot be bound
  public static NodeServer start(
      InetSocketAddress address,
      EventLoops loops,
      Services services,
      Supplier<@Nullable ReplicaSet> replicas,
      HlcClock clock,
      Executor scans)
      throws IOException {
    OpenStreams streams = new OpenStreams();
    FrameServer frames = new FrameServer(FrameServerConfig.DEFAULT, services.responsePool(), loops);
    RelayService relay =
        new RelayService(
            services.membership().view()::current, services.peers()::locate, loops, streams);
    RpcServer server =
        RpcServer.builder(RpcServerConfig.at(address), loops)
            .blocking(
                frames.bind(
                    new ShardsService(services.shards(), streams).bindService(),
                    PipelineService.SHARDS,
                    () ->
                        new ShardFrames(
                            replicas,
                            clock,
                            services.clockReading(),
                            scans,
                            services.metrics(),
                            services.tracing())))
            .blocking(new MembershipService(services.membership(), streams).bindService())
            .blocking(new MetricHistoriesService(services.sampler()).bindService())
            .blocking(new RoutersService(streams).bindService())
            .blocking(new AdminService(services.admin()).bindService())
            .blocking(new NodeHistoryService(services.history()).bindService())
            .service(relay.bindService())
            .frames(frames)
            .bounded(
                services.watchPool(),
                MessageMemoryPool.ofTransport(clock.physical(), loops.next()),
                ShardsGrpc.getWatchShardMethod().getFullMethodName()::equals)
            .start();
    return new NodeServer(server, streams, relay);
  }

  /// The dependencies of the services.
  ///
  /// @param clockReading supplies the clock reading that is sent to routers
  /// @param responsePool the memory pool for large responses to routers
  /// @param watchPool the memory pool for watch events
  public record Services(
      ShardsService.Host shards,
      MembershipPort membership,
      GrpcPeers peers,
      AdminService.Host admin,
      NodeHistoryService.Host history,
      OperationMetrics metrics,
      MetricSampler sampler,
      Tracing tracing,
      LongSupplier clockReading,
      MessageMemoryPool responsePool,
      MessageMemoryPool watchPool) {}

  public int port() {
    return server.port();
  }

  /// Returns how many connections the node relays for routers.
  public int tunnelCount() {
    return relay.tunnelCount();
  }

  public void serving(boolean serving) {
    server.serving(serving);
  }

  @Override
  public void close() {
    streams.close();
    server.close();
  }
}
