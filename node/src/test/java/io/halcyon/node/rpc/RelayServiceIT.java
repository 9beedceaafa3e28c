package io.halcyon.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.MembershipGrpc;
import io.halcyon.proto.internal.v1.RelayGrpc;
import io.halcyon.proto.internal.v1.TunnelMessage;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RelayServiceIT {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final ByteString PART = ByteString.copyFrom(new byte[64 << 10]);
  private static final long MEMBER = 2;
  private static final long IMPOSTOR = 3;

  private final EventLoops loops = EventLoops.start(1);
  private final GrpcPeers peers = new GrpcPeers(loops);
  private volatile RelayService.Locator locator = peers::locate;
  private volatile ClusterState state = ClusterState.getDefaultInstance();
  private RelayService relay;
  private RpcServer server;
  private ManagedChannel channel;

  /// The server is both the relay and the member.
  @BeforeEach
  void start() throws IOException {
    relay =
        new RelayService(
            () -> state,
            (cluster, node) -> locator.locate(cluster, node),
            loops,
            new OpenStreams());
    var membership =
        new MembershipGrpc.MembershipImplBase() {
          @Override
          public void hello(HelloRequest request, StreamObserver<HelloResponse> response) {
            response.onNext(HelloResponse.newBuilder().setClusterId("c").setNodeId(MEMBER).build());
            response.onCompleted();
          }
        };
    server =
        RpcServer.builder(RpcServerConfig.at(ANY_PORT), loops)
            .service(relay.bindService())
            .service(membership.bindService())
            .start();
    String address = "127.0.0.1:" + server.port();
    state =
        ClusterState.newBuilder()
            .setClusterId("c")
            .setLevel(Finalization.AFTER)
            .addNodes(NodeRecord.newBuilder().setId(MEMBER).setRpcAddress(address))
            .addNodes(NodeRecord.newBuilder().setId(IMPOSTOR).setRpcAddress(address))
            .build();
    channel = Channels.open(address, loops);
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    peers.close();
    server.close();
    loops.close();
  }

  @Test
  void relaysNothingBeforeTheUpgradeIsFinalized() {
    state = state.toBuilder().setLevel(Finalization.BEFORE).build();
    assertThat(new Tunnel(MEMBER).ended.join().getDescription()).contains("finalized");
  }

  @Test
  void reachesOnlyAMemberThatAnswersAsItself() {
    assertThat(new Tunnel(9).ended.join().getDescription()).contains("not a member");
    assertThat(new Tunnel(IMPOSTOR).ended.join().getDescription()).contains("cannot reach node 3");
    Eventually.isEqualTo("tunnels", relay::tunnelCount, 0);
  }

  @Test
  void boundsTheTunnelsAndTheirMessages() {
    List<Tunnel> tunnels = new ArrayList<>();
    for (int i = 0; i < RelayService.TUNNELS_MAX; i++) {
      tunnels.add(new Tunnel(MEMBER));
      tunnels.getLast().opened.join();
    }
    assertThat(new Tunnel(MEMBER).ended.join().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

    tunnels.getFirst().call.cancel("done", null);
    tunnels.getLast().call.request(Integer.MAX_VALUE);
    tunnels.getLast().send(PART.concat(PART));
    assertThat(tunnels.getLast().ended.join().getDescription()).contains("64 KiB");
    Eventually.isEqualTo("tunnels", relay::tunnelCount, RelayService.TUNNELS_MAX - 2);
  }

  @Test
  void aNodeThatDoesNotReadStopsTheRouterAndLosesNothing() throws Exception {
    try (ServerSocket node = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
      locator = (_, _) -> CompletableFuture.completedFuture(node.getLocalSocketAddress());
      Tunnel tunnel = new Tunnel(MEMBER);
      try (Socket socket = node.accept()) {
        long sent = 0;
        while (tunnel.call.isReady() || tunnel.ready.tryAcquire(300, TimeUnit.MILLISECONDS)) {
          if (tunnel.call.isReady()) {
            tunnel.send(PART);
            sent += PART.size();
          }
          // The call's window, and the buffers of the kernel.
          assertThat(sent).isLessThan(64 << 20);
        }
        socket.getInputStream().skipNBytes(sent);
        tunnel.call.cancel("done", null);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  private final class Tunnel extends ClientCall.Listener<TunnelMessage> {
    final ClientCall<TunnelMessage, TunnelMessage> call =
        channel.newCall(RelayGrpc.getTunnelMethod(), CallOptions.DEFAULT);
    final CompletableFuture<Boolean> opened = new CompletableFuture<>();
    final CompletableFuture<Status> ended = new CompletableFuture<>();
    final Semaphore ready = new Semaphore(0);

    Tunnel(long node) {
      call.start(this, new Metadata());
      call.request(1);
      call.sendMessage(TunnelMessage.newBuilder().setNode(node).build());
    }

    void send(ByteString data) {
      call.sendMessage(TunnelMessage.newBuilder().setData(data).build());
    }

    @Override
    public void onMessage(TunnelMessage message) {
      opened.complete(true);
    }

    @Override
    public void onReady() {
      ready.release();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      opened.completeExceptionally(status.asException());
      ended.complete(status);
    }
  }
}
