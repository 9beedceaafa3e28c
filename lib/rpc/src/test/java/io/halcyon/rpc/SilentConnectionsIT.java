package io.halcyon.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.halcyon.core.testing.Eventually;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A connection that was open during a partition stays silent after it, as one in TCP's backoff.
@Timeout(120)
class SilentConnectionsIT {
  private static final HealthCheckRequest REQUEST = HealthCheckRequest.getDefaultInstance();

  /// gRPC's keepalive plays no part.
  private static final ChannelConfig CONFIG =
      new ChannelConfig(1 << 20, Duration.ofHours(1), Duration.ofHours(1), 1 << 20);

  private final List<Wire> wires = new CopyOnWriteArrayList<>();
  private final EventLoops loops =
      EventLoops.ofServer(null, new AddressBook(Map.of()), this::socket);
  private final EchoServer server;
  private final ManagedChannel channel;
  private volatile boolean connectsTimeOut;

  SilentConnectionsIT() throws IOException {
    server = new EchoServer(loops, FrameServerConfig.DEFAULT, 0, (_, _) -> {});
    channel = Channels.open(server.address(), CONFIG, loops);
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.close();
    loops.close();
  }

  @Test
  void aSilentStreamIsFollowedByOneOnANewConnection() {
    FrameConfig usual = FrameConfig.DEFAULT;
    var config =
        new FrameConfig(
            usual.frameBytes(),
            usual.frameOps(),
            usual.outstandingOpsMax(),
            usual.outstandingBytesMax(),
            usual.connectTimeout(),
            usual.backoffMin(),
            usual.backoffMax(),
            Duration.ofMillis(300));
    try (var connection =
        FrameConnection.open(
            server.address(), PipelineService.KV, config, loops, HlcExchange.NONE)) {
      Eventually.holds("a stream", () -> connection.stats().connects() > 0);
      int stalled = stall();
      Eventually.holds("a new connection", () -> wires.size() > stalled);
    }
  }

  @Test
  void callsLeaveASilentConnectionAndItsStreamsGoOnWhileTheServerAcceptsConnections() {
    var _ = watch();
    stall();
    Eventually.holds("an answer", this::answers);
    assertThat(wires).hasSize(2);
    assertThat(wires.getFirst().closed).isFalse();
  }

  @Test
  void theStreamsOfASilentConnectionEndOnceTheServerCannotBeDialled() {
    Iterator<HealthCheckResponse> stream = watch();
    connectsTimeOut = true;
    stall();
    Eventually.holds("the end of the connection", () -> !answers() && wires.getFirst().closed);
    assertThatThrownBy(stream::next).hasMessageContaining("UNAVAILABLE");
    connectsTimeOut = false;
    Eventually.holds("an answer", this::answers);
  }

  private Iterator<HealthCheckResponse> watch() {
    Iterator<HealthCheckResponse> stream = HealthGrpc.newBlockingStub(channel).watch(REQUEST);
    var _ = stream.next();
    return stream;
  }

  private boolean answers() {
    var answer = HealthGrpc.newFutureStub(channel).withDeadlineAfter(1, SECONDS).check(REQUEST);
    Eventually.holds("the end of the call", answer::isDone);
    return answer.state() == Future.State.SUCCESS;
  }

  /// Silences the connections that exist, and returns their number.
  private int stall() {
    List<Wire> existing = List.copyOf(wires);
    existing.forEach(wire -> wire.stalled = true);
    return existing.size();
  }

  private NioSocketChannel socket() {
    var socket = new NioSocketChannel();
    var wire = new Wire();
    socket.pipeline().addFirst(wire);
    wires.add(wire);
    return socket;
  }

  private final class Wire extends ChannelDuplexHandler {
    volatile boolean stalled;
    volatile boolean closed;

    @Override
    public void connect(
        ChannelHandlerContext ctx,
        SocketAddress remote,
        @Nullable SocketAddress local,
        ChannelPromise promise) {
      if (connectsTimeOut) {
        promise.setFailure(new ConnectTimeoutException());
      } else {
        var _ = ctx.connect(remote, local, promise);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
      if (stalled) {
        ReferenceCountUtil.release(bytes);
      } else {
        ctx.fireChannelRead(bytes);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      closed = true;
      ctx.fireChannelInactive();
    }
  }
}
