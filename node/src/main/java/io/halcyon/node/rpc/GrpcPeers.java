package io.halcyon.node.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.CheckpointChunk;
import io.halcyon.proto.internal.v1.CreateSystemReplicaRequest;
import io.halcyon.proto.internal.v1.FetchCheckpointRequest;
import io.halcyon.proto.internal.v1.HashReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaResponse;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.LeaveRequest;
import io.halcyon.proto.internal.v1.LeaveResponse;
import io.halcyon.proto.internal.v1.MembershipGrpc;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.internal.v1.NodeHistoryGrpc;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest;
import io.halcyon.proto.internal.v1.ShardsGrpc;
import io.halcyon.proto.internal.v1.WatchClusterRequest;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.clock.ClockWatch;
import io.halcyon.rpc.state.ClusterDeltas;
import io.halcyon.rpc.version.RouterDiscovery;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls other nodes by gRPC, with one channel per address, opened on first use. Thread-safe.
public final class GrpcPeers implements Peers, AutoCloseable {
  private static final long DEADLINE_MILLIS = 1_500;
  private static final long CHANGE_DEADLINE_MILLIS = 15_000;

  private final EventLoops loops;
  private final ConcurrentHashMap<String, ManagedChannel> channels = new ConcurrentHashMap<>();

  public GrpcPeers(EventLoops loops) {
    this.loops = loops;
  }

  /// Returns a {@link ClockWatch} that queries the other nodes over these channels.
  public ClockWatch clockWatch(GuardedClock clock, ClockWatch.Host host) {
    return new ClockWatch(clock, host, this::channel, loops.next());
  }

  @Override
  public RouterList routers(ClusterState state) {
    return RouterDiscovery.discover(state, this::channel);
  }

  /// Returns the socket address at which a node has just answered as itself. The answer comes over
  /// this node's own TLS connection, so a recorded address at which something else listens fails.
  CompletableFuture<SocketAddress> locate(String clusterId, NodeRecord node) {
    ClientCall<HelloRequest, HelloResponse> call =
        channel(node.getRpcAddress())
            .newCall(
                MembershipGrpc.getHelloMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(stretched(DEADLINE_MILLIS)));
    CompletableFuture<SocketAddress> found = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(HelloResponse hello) {
            SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            if (address != null
                && hello.getClusterId().equals(clusterId)
                && hello.getNodeId() == node.getId()) {
              found.complete(address);
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            found.completeExceptionally(status.asException());
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(HelloRequest.getDefaultInstance());
    call.halfClose();
    return found;
  }

  private ManagedChannel channel(String address) {
    return channels.computeIfAbsent(address, a -> Channels.open(a, loops));
  }

  private MembershipGrpc.MembershipBlockingStub membership(String address) {
    return MembershipGrpc.newBlockingStub(channel(address))
        .withDeadlineAfter(stretched(DEADLINE_MILLIS));
  }

  private static Duration stretched(long millis) {
    return Duration.ofNanos(SystemClock.INSTANCE.stretch(TimeUnit.MILLISECONDS.toNanos(millis)));
  }

  private static <A> A call(Supplier<A> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      throw new HalcyonException(Failures.fromException(e), e);
    }
  }

  @Override
  public HelloResponse hello(String address, HelloRequest request) {
    return call(() -> membership(address).hello(request));
  }

  @Override
  public void createSystemReplica(String address, CreateSystemReplicaRequest request) {
    call(() -> membership(address).createSystemReplica(request));
  }

  @Override
  public RegisterResponse register(String address, RegisterRequest request) {
    return call(() -> membership(address).register(request));
  }

  @Override
  public ActivateResponse activate(String address, ActivateRequest request) {
    return call(() -> membership(address).activate(request));
  }

  @Override
  public RenewLeaseResponse renewLease(String address, RenewLeaseRequest request) {
    return call(() -> membership(address).renewLease(request));
  }

  @Override
  public LeaveResponse leave(String address, LeaveRequest request) {
    return call(() -> membership(address).leave(request));
  }

  @Override
  public ClusterState changeHistory(String address, HistoryChange change) {
    return call(() ->
        NodeHistoryGrpc.newBlockingStub(channel(address))
            .withDeadlineAfter(stretched(DEADLINE_MILLIS))
            .changeHistory(change));
  }

  @Override
  public void replaceReplica(String address, ReplaceReplicaRequest request) {
    call(() ->
        ShardsGrpc.newBlockingStub(channel(address))
            .withDeadlineAfter(stretched(CHANGE_DEADLINE_MILLIS))
            .replaceReplica(request));
  }

  @Override
  public MoveTokensResponse moveTokens(String address, MoveTokensRequest request) {
    return call(() ->
        ShardsGrpc.newBlockingStub(channel(address))
            .withDeadlineAfter(stretched(CHANGE_DEADLINE_MILLIS))
            .moveTokens(request));
  }

  @Override
  public HashReplicaResponse hashReplica(String address, HashReplicaRequest request) {
    return call(() ->
        ShardsGrpc.newBlockingStub(channel(address))
            .withDeadlineAfter(stretched(CHANGE_DEADLINE_MILLIS))
            .hashReplica(request));
  }

  @Override
  public GetClusterResponse cluster(String address) {
    return call(() ->
        AdminGrpc.newBlockingStub(channel(address))
            .withDeadlineAfter(stretched(DEADLINE_MILLIS))
            .getCluster(GetClusterRequest.newBuilder().setOmitState(true).build()));
  }

  @Override
  public ClusterState state(String address) {
    return call(() ->
        AdminGrpc.newBlockingStub(channel(address))
            .withDeadlineAfter(stretched(DEADLINE_MILLIS))
            .getCluster(GetClusterRequest.getDefaultInstance())
            .getState());
  }

  @Override
  public Runnable watchCluster(String address, Consumer<ClusterState> state, Runnable broken) {
    StateStream stream = new StateStream(state, broken);
    MembershipGrpc.newStub(channel(address))
        .watchCluster(WatchClusterRequest.newBuilder().setAcceptsDeltas(true).build(), stream);
    return stream::stop;
  }

  /// Streams a checkpoint; the iterator blocks and throws `StatusRuntimeException`.
  Iterator<CheckpointChunk> fetchCheckpoint(String address, FetchCheckpointRequest request) {
    return ShardsGrpc.newBlockingStub(channel(address)).fetchCheckpoint(request);
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }

  private static final class StateStream
      implements ClientResponseObserver<WatchClusterRequest, ClusterState> {
    private final Consumer<ClusterState> state;
    private final Runnable broken;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable ClientCallStreamObserver<WatchClusterRequest> call;
    private ClusterState received = ClusterState.getDefaultInstance();

    StateStream(Consumer<ClusterState> state, Runnable broken) {
      this.state = state;
      this.broken = broken;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchClusterRequest> requestStream) {
      call = requestStream;
    }

    @Override
    public void onNext(ClusterState value) {
      // An exception cancels the call, and the next call begins with a full state.
      received = ClusterDeltas.decode(received, value);
      state.accept(received);
    }

    @Override
    public void onError(Throwable t) {
      end();
    }

    @Override
    public void onCompleted() {
      end();
    }

    private void end() {
      if (ended.compareAndSet(false, true)) {
        broken.run();
      }
    }

    void stop() {
      ended.set(true);
      ClientCallStreamObserver<WatchClusterRequest> current = call;
      if (current != null) {
        current.cancel("no longer needed", null);
      }
    }
  }
}
