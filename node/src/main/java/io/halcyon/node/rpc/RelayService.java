package io.halcyon.node.rpc;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.internal.v1.RelayGrpc;
import io.halcyon.proto.internal.v1.TunnelMessage;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.version.ClusterVersions;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Relays a router's connection to another node (docs/adr/0105-relayed-connections.md). It copies
/// bytes and adds no credentials, so the other node authenticates the router itself.
///
/// Each direction reads only when the other side has taken the previous bytes. A tunnel thus holds
/// at most its call's flow-control window and a few messages.
///
/// Thread-safe; runs on the event loops.
final class RelayService extends RelayGrpc.RelayImplBase {
  static final int TUNNELS_MAX = 64;
  private static final int MESSAGE_BYTES_MAX = 64 << 10;
  private static final int CONNECT_MILLIS_MAX = 2_000;

  /// Finds the socket address of a member.
  @FunctionalInterface
  interface Locator {
    /// The future fails, within a bounded time, unless that very node answers at the address.
    CompletableFuture<SocketAddress> locate(String clusterId, NodeRecord node);
  }

  private final Supplier<ClusterState> state;
  private final Locator locator;
  private final EventLoops loops;
  private final OpenStreams streams;
  private final Semaphore slots = new Semaphore(TUNNELS_MAX);

  RelayService(
      Supplier<ClusterState> state, Locator locator, EventLoops loops, OpenStreams streams) {
    this.state = state;
    this.locator = locator;
    this.loops = loops;
    this.streams = streams;
  }

  int tunnelCount() {
    return TUNNELS_MAX - slots.availablePermits();
  }

  @Override
  public StreamObserver<TunnelMessage> tunnel(StreamObserver<TunnelMessage> responses) {
    var call = (ServerCallStreamObserver<TunnelMessage>) responses;
    Tunnel tunnel = new Tunnel(call);
    call.disableAutoRequest();
    call.setOnReadyHandler(tunnel::readIfReady);
    call.setOnCloseHandler(tunnel::release);
    call.setOnCancelHandler(tunnel::release);
    call.request(1);
    return tunnel;
  }

  /// One call and its socket. Confined to the call's event loop, which the socket shares.
  private final class Tunnel extends SimpleChannelInboundHandler<ByteBuf>
      implements StreamObserver<TunnelMessage> {
    private final ServerCallStreamObserver<TunnelMessage> call;
    private final OpenStreams.Outgoing<TunnelMessage> router;
    private final EventLoop loop = Objects.requireNonNull(loops.current());
    private final CallGuard guard = CallGuard.current();
    private @Nullable Channel socket;
    private boolean hasSlot;
    private boolean released;

    Tunnel(ServerCallStreamObserver<TunnelMessage> call) {
      this.call = call;
      this.router = streams.open(call);
    }

    @Override
    public void onNext(TunnelMessage message) {
      if (socket == null) {
        open(message.getNode());
      } else if (message.getData().size() > MESSAGE_BYTES_MAX) {
        end(new Failure.Invalid("a tunnel's message has at most 64 KiB"));
      } else {
        var _ =
            socket
                .writeAndFlush(Unpooled.wrappedBuffer(message.getData().asReadOnlyByteBuffer()))
                .addListener(written -> {
                  if (written.isSuccess()) {
                    call.request(1);
                  } else {
                    end(new Failure.Unavailable("the connection to the node is broken"));
                  }
                });
      }
    }

    private void open(long id) {
      ClusterState cluster = state.get();
      NodeRecord node =
          cluster.getNodesList().stream().filter(each -> each.getId() == id).findAny().orElse(null);
      if (!Finalization.isDone(ClusterVersions.of(cluster))) {
        end(new Failure.Unsupported("nodes relay only once the upgrade is finalized"));
      } else if (node == null) {
        end(new Failure.Invalid("node " + id + " is not a member of the cluster"));
      } else if (!slots.tryAcquire()) {
        end(
            new Failure.Overloaded(
                "the node relays " + TUNNELS_MAX + " connections already", Duration.ofSeconds(1)));
      } else {
        hasSlot = true;
        var _ =
            locator
                .locate(cluster.getClusterId(), node)
                .whenCompleteAsync((address, _) -> guard.run(() -> connect(id, address)), loop);
      }
    }

    private void connect(long id, @Nullable SocketAddress address) {
      Failure unreachable = new Failure.Unavailable("the relay cannot reach node " + id);
      if (address == null || released) {
        end(unreachable);
        return;
      }
      ChannelFuture connecting =
          new Bootstrap()
              .group(loop)
              .channelFactory(loops.sockets())
              .option(ChannelOption.AUTO_READ, false)
              .option(ChannelOption.TCP_NODELAY, true)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
              .handler(this)
              .connect(address);
      socket = connecting.channel();
      var _ =
          connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
              end(unreachable);
            }
          });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      router.send(TunnelMessage.getDefaultInstance());
      call.request(1);
      readIfReady();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      while (bytes.isReadable()) {
        ByteBuf part = bytes.readSlice(Math.min(bytes.readableBytes(), MESSAGE_BYTES_MAX));
        router.send(
            TunnelMessage.newBuilder().setData(ByteString.copyFrom(part.nioBuffer())).build());
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      readIfReady();
    }

    void readIfReady() {
      if (socket != null && socket.isActive() && router.ready()) {
        socket.read();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      end(new Failure.Unavailable("the node has closed the connection"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      end(new Failure.Unavailable("the connection to the node is broken: " + cause));
    }

    @Override
    public void onError(Throwable cancelled) {
      release();
    }

    @Override
    public void onCompleted() {
      end(new Failure.Unavailable("the router has closed the connection"));
    }

    /// Ends the call. Its slot stays taken until its last bytes have left.
    private void end(Failure failure) {
      router.fail(failure);
      closeSocket();
    }

    void release() {
      released = true;
      streams.ended(router);
      closeSocket();
      if (hasSlot) {
        hasSlot = false;
        slots.release();
      }
    }

    private void closeSocket() {
      if (socket != null) {
        var _ = socket.close();
      }
    }
  }
}
