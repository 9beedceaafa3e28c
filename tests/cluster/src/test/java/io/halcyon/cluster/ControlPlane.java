package io.halcyon.cluster;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.ClockReading;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.membership.MembershipPort;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.rpc.NodeEndpoints;
import io.halcyon.node.rpc.ShardsService;
import io.halcyon.node.system.HistoryRecords;
import io.halcyon.node.system.ProtectedTimestampRecords;
import io.halcyon.node.system.SystemSettingRecords;
import io.halcyon.node.watch.WatchSink;
import io.halcyon.node.watch.WatchedKeys;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.CreateSystemReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaResponse;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.LeaveRequest;
import io.halcyon.proto.internal.v1.LeaveResponse;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.internal.v1.NodeHistoryGrpc;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HoldHistoryRequest;
import io.halcyon.proto.v1.HoldHistoryResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.proto.v1.SetSystemSettingResponse;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.rpc.ChannelConfig;
import io.halcyon.rpc.clock.ClockWatch;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Serves the routers' gRPC calls to the nodes over Netty's in-process transport: the cluster
/// state, clocks, watches, the relay between routers, `ALTER SYSTEM`, and the records of
/// protections and backups. Other administrative calls fail as unimplemented.
final class ControlPlane implements AutoCloseable {
  private final TestNodes nodes;
  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(
          1,
          Thread.ofPlatform().daemon().name("test-cluster-control").factory(),
          LocalIoHandler.newFactory());
  // Real nodes do not share the carriers of a router's virtual threads.
  private final ExecutorService calls =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
  private final List<Server> servers = new ArrayList<>();

  ControlPlane(TestNodes nodes) {
    this.nodes = nodes;
  }

  void start() throws IOException {
    for (NodeRecord record : nodes.view().current().getNodesList()) {
      Host host = new Host(nodes.node((int) record.getId()), record.getRpcAddress());
      NettyServerBuilder server =
          NettyServerBuilder.forAddress(new LocalAddress(record.getRpcAddress()))
              .channelType(LocalServerChannel.class)
              .withChildOption(ChannelOption.SO_KEEPALIVE, null)
              .bossEventLoopGroup(group)
              .workerEventLoopGroup(group)
              .maxInboundMessageSize(ChannelConfig.DEFAULT.messageBytesMax())
              .executor(calls)
              .addService(new Admin(host.node))
              .addService(new History(host.node));
      NodeEndpoints.services(host, host).forEach(server::addService);
      servers.add(server.build().start());
    }
  }

  /// @param loop runs the callbacks, as a router's event loop does in production
  ManagedChannel channel(String address, ScheduledExecutorService loop) {
    return NettyChannelBuilder.forAddress(new LocalAddress(address))
        .channelType(LocalChannel.class, LocalAddress.class)
        .withOption(ChannelOption.SO_KEEPALIVE, null)
        .eventLoopGroup(group)
        .maxInboundMessageSize(ChannelConfig.DEFAULT.messageBytesMax())
        .usePlaintext()
        .executor(task -> {
          var _ = LoopTimer.after(loop, 0, task);
        })
        .disableRetry()
        .build();
  }

  @Override
  public void close() {
    servers.forEach(Server::shutdownNow);
    group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    calls.shutdownNow();
  }

  private static HalcyonException fixedTopology() {
    return new HalcyonException(
        new Failure.Unsupported("the nodes and shards of a test cluster are fixed"));
  }

  private final class Admin extends AdminGrpc.AdminImplBase {
    private final TestNode node;

    Admin(TestNode node) {
      this.node = node;
    }

    @Override
    public void setSystemSetting(
        SetSystemSettingRequest request, StreamObserver<SetSystemSettingResponse> responses) {
      NodeEndpoints.respond(
          responses,
          () -> {
            ClusterState after =
                nodes.change(before -> SystemSettingRecords.changed(before, request));
            return SetSystemSettingResponse.newBuilder()
                .setStateVersion(after.getVersion())
                .build();
          });
    }

    @Override
    public void holdHistory(
        HoldHistoryRequest request, StreamObserver<HoldHistoryResponse> responses) {
      NodeEndpoints.respond(
          responses,
          () -> {
            long now = node.clock().physical().millis();
            var _ = nodes.change(before -> ProtectedTimestampRecords.changed(before, request, now));
            return HoldHistoryResponse.getDefaultInstance();
          });
    }
  }

  private final class History extends NodeHistoryGrpc.NodeHistoryImplBase {
    private final TestNode node;

    History(TestNode node) {
      this.node = node;
    }

    @Override
    public void changeHistory(HistoryChange change, StreamObserver<ClusterState> responses) {
      long now = node.clock().physical().millis();
      NodeEndpoints.respond(
          responses,
          () ->
              nodes.change(before ->
                  HistoryRecords.changed(
                      before, change, now, ReplicaConfig.DEFAULT.protectionMax())));
    }
  }

  private final class Host implements ShardsService.Host, MembershipPort {
    private final TestNode node;
    private final String address;

    Host(TestNode node, String address) {
      this.node = node;
      this.address = address;
    }

    @Override
    public HelloResponse hello(HelloRequest request) {
      long now = node.clock().physical().millis();
      return HelloResponse.newBuilder()
          .setClusterId(view().current().getClusterId())
          .setRpcAddress(address)
          .setClock(ClockWatch.record(new ClockReading(now, now, true)))
          .build();
    }

    @Override
    public ClusterView view() {
      return nodes.view();
    }

    @Override
    public Replica replica(int shard) {
      return node.replica(shard);
    }

    @Override
    public Runnable watch(Replica replica, WatchedKeys keys, long afterTimestamp, WatchSink sink) {
      return node.watch(replica, keys, afterTimestamp, sink);
    }

    @Override
    public void prepare(int shard, NodeId id) {
      throw fixedTopology();
    }

    @Override
    public MoveTokensResponse moveTokens(MoveTokensRequest request) {
      throw fixedTopology();
    }

    @Override
    public HashReplicaResponse hashReplica(HashReplicaRequest request) {
      throw fixedTopology();
    }

    @Override
    public Path checkpointDirectory(ShardId shard) {
      throw fixedTopology();
    }

    @Override
    public boolean invite(CreateSystemReplicaRequest request) {
      throw fixedTopology();
    }

    @Override
    public RegisterResponse register(RegisterRequest request) {
      throw fixedTopology();
    }

    @Override
    public ActivateResponse activate(ActivateRequest request) {
      throw fixedTopology();
    }

    @Override
    public RenewLeaseResponse renewLease(RenewLeaseRequest request) {
      throw fixedTopology();
    }

    @Override
    public LeaveResponse leave(LeaveRequest request) {
      throw fixedTopology();
    }
  }
}
