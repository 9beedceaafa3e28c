package io.halcyon.router.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.internal.v1.RelayGrpc;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RelayedQuestion;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.proto.internal.v1.TunnelMessage;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.ChannelConfig;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import io.halcyon.rpc.link.FaultySockets;
import io.halcyon.rpc.link.LinkState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class NodeRoutesIT {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final LinkState CUT = new LinkState(false, false, 0, 0);

  private final Set<Integer> cutPorts = ConcurrentHashMap.newKeySet();
  private final FaultySockets sockets =
      new FaultySockets(peer -> cutPorts.contains(peer.getPort()) ? CUT : LinkState.HEALTHY);

  @Test
  void aChannelFollowsItsRouteThroughEachRelayAndBack() throws IOException {
    ClusterView view = new ClusterView();
    try (EventLoops servers = EventLoops.start(1);
        EventLoops loops = EventLoops.ofServer(null, new AddressBook(Map.of()), sockets);
        RpcServer target = server(servers).blocking(new Echo().bindService()).start();
        RpcServer two =
            server(servers).blocking(new FakeRelay(target.port()).bindService()).start();
        RpcServer three =
            server(servers).blocking(new FakeRelay(target.port()).bindService()).start();
        NodeRoutes routes = new NodeRoutes(view, loops)) {
      List<RpcServer> nodes = List.of(target, two, three);
      var state = ClusterState.newBuilder().setVersion(1).setLevel(Finalization.AFTER);
      for (RpcServer node : nodes) {
        state
            .addNodesBuilder()
            .setId(nodes.indexOf(node) + 1)
            .setLiveness(NodeRecord.Liveness.ACTIVE)
            .setRpcAddress(address(node));
      }
      assertThat(view.accept(state.build())).isTrue();
      ManagedChannel channel = Channels.open(address(target), ChannelConfig.DEFAULT, loops, routes);
      try {
        echo(channel);
        long relay = 0;
        for (int cut = 0; cut < 2; cut++) {
          cutPorts.add(relay == 0 ? target.port() : nodes.get((int) relay - 1).port());
          routes.onUnansweredPing(address(target));
          relay = awaitOtherRelay(routes, relay);
          echo(channel);
        }

        var inTunnel = RoutersGrpc.newBlockingStub(channel).ask(Echo.NEVER_ENDS);
        var _ = inTunnel.next();
        cutPorts.clear();
        sockets.release();
        Eventually.holds("the link is direct", PATIENCE, () -> routes.relayedLinks().isEmpty());
        cutPorts.addAll(List.of(two.port(), three.port()));
        routes.onUnansweredPing(address(target));
        // A tunnel that the router has left would break by itself too, but as a cancelled call.
        assertThatThrownBy(inTunnel::hasNext).hasMessageContaining("Network closed");
        echo(channel);
      } finally {
        cutPorts.clear();
        sockets.release();
        channel.shutdownNow();
      }
    }
  }

  private static long awaitOtherRelay(NodeRoutes routes, long old) {
    List<RelayedLink> links =
        Eventually.matches(
            "another relay",
            PATIENCE,
            routes::relayedLinks,
            found -> !found.isEmpty() && found.getFirst().getRelay() != old);
    return links.getFirst().getRelay();
  }

  /// Waits for the channel to have moved, and sends more than a tunnel's buffers take.
  private static void echo(ManagedChannel channel) {
    ByteString large = ByteString.copyFromUtf8("0123456789".repeat(100_000));
    Eventually.holds(
        "an echo",
        PATIENCE,
        () -> {
          try {
            var answers =
                RoutersGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Duration.ofSeconds(20))
                    .ask(RelayedQuestion.newBuilder().setQuestion(large).build());
            return answers.next().getAnswer().equals(large) && !answers.hasNext();
          } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isNotEqualTo(Status.Code.INTERNAL);
            return false;
          }
        });
  }

  private static RpcServer.Builder server(EventLoops loops) {
    return RpcServer.builder(RpcServerConfig.at(new InetSocketAddress(HOST, 0)), loops);
  }

  private static String address(RpcServer server) {
    return "127.0.0.1:" + server.port();
  }

  private static final class Echo extends RoutersGrpc.RoutersImplBase {
    static final RelayedQuestion NEVER_ENDS = RelayedQuestion.getDefaultInstance();

    @Override
    public void ask(RelayedQuestion question, StreamObserver<RelayedAnswer> answers) {
      answers.onNext(RelayedAnswer.newBuilder().setAnswer(question.getQuestion()).build());
      if (!question.equals(NEVER_ENDS)) {
        answers.onCompleted();
      }
    }
  }

  /// Relays every tunnel to one port.
  private static final class FakeRelay extends RelayGrpc.RelayImplBase {
    private final int port;

    FakeRelay(int port) {
      this.port = port;
    }

    @Override
    public StreamObserver<TunnelMessage> tunnel(StreamObserver<TunnelMessage> router) {
      Socket socket = new Socket();
      return new StreamObserver<>() {
        @Override
        public void onNext(TunnelMessage message) {
          try {
            if (!socket.isConnected()) {
              socket.connect(new InetSocketAddress(HOST, port));
              router.onNext(TunnelMessage.getDefaultInstance());
              Thread.startVirtualThread(() -> copy(socket, router));
            }
            message.getData().writeTo(socket.getOutputStream());
          } catch (IOException e) {
            onCompleted();
          }
        }

        @Override
        public void onError(Throwable cancelled) {
          onCompleted();
        }

        @Override
        public void onCompleted() {
          try {
            socket.close();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };
    }

    private static void copy(Socket socket, StreamObserver<TunnelMessage> router) {
      byte[] bytes = new byte[16 << 10];
      try {
        for (int count; (count = socket.getInputStream().read(bytes)) >= 0; ) {
          router.onNext(
              TunnelMessage.newBuilder().setData(ByteString.copyFrom(bytes, 0, count)).build());
        }
        router.onCompleted();
      } catch (IOException | StatusRuntimeException e) {
        router.onError(e);
      }
    }
  }
}
