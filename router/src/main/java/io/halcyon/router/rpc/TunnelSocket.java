package io.halcyon.router.rpc;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.halcyon.proto.internal.v1.RelayGrpc;
import io.halcyon.proto.internal.v1.TunnelMessage;
import io.halcyon.router.dispatch.LoopTimer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A connection to a node whose bytes travel in a `Tunnel` call to another node. It takes the place
/// of a TCP socket, so TLS and HTTP/2 run over it from end to end.
///
/// Writes stay in the outbound buffer while the call is not ready, which gives the writer the same
/// backpressure as a full socket.
///
/// Confined to its event loop.
final class TunnelSocket extends AbstractChannel {
  private static final int MESSAGE_BYTES_MAX = 64 << 10;
  private static final int READY_BYTES = 256 << 10;
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);

  private final ChannelConfig config =
      new DefaultChannelConfig(this) {
        /// Accepts TCP's options too, which have no effect here.
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
          super.setOption(option, value);
          return true;
        }
      };

  private final ClientCall<TunnelMessage, TunnelMessage> call;
  private final long node;
  private volatile boolean open = true;
  private volatile boolean connected;
  private volatile @Nullable SocketAddress remote;
  private @Nullable ChannelPromise connecting;
  private boolean reading;

  /// @param relay a direct channel to the relaying node
  /// @param node the id of the node to reach
  TunnelSocket(io.grpc.Channel relay, long node) {
    super(null);
    this.node = node;
    // A connection outlives the call that happened to open it, and that call's deadline.
    io.grpc.Context outer = io.grpc.Context.ROOT.attach();
    try {
      this.call =
          relay.newCall(
              RelayGrpc.getTunnelMethod(), CallOptions.DEFAULT.withOnReadyThreshold(READY_BYTES));
    } finally {
      io.grpc.Context.ROOT.detach(outer);
    }
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new Transport();
  }

  @Override
  protected void doBeginRead() {
    if (connected && !reading) {
      reading = true;
      call.request(1);
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer pending) {
    while (open && call.isReady() && pending.current() instanceof ByteBuf bytes) {
      int length = Math.min(bytes.readableBytes(), MESSAGE_BYTES_MAX);
      if (length > 0) {
        ByteString data = ByteString.copyFrom(bytes.nioBuffer(bytes.readerIndex(), length));
        call.sendMessage(TunnelMessage.newBuilder().setData(data).build());
        bytes.skipBytes(length);
      }
      if (!bytes.isReadable()) {
        pending.remove();
      }
    }
  }

  @Override
  protected void doClose() {
    open = false;
    if (connecting != null) {
      connecting.tryFailure(new ClosedChannelException());
      call.cancel("the connection is closed", null);
    }
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBind(SocketAddress local) {
    throw new UnsupportedOperationException("a tunnel has no local address");
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  protected SocketAddress localAddress0() {
    return new InetSocketAddress(0);
  }

  @Override
  protected @Nullable SocketAddress remoteAddress0() {
    return remote;
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isActive() {
    return open && connected;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  private final class Transport extends AbstractUnsafe {
    @Override
    public void connect(
        SocketAddress address, @Nullable SocketAddress local, ChannelPromise promise) {
      if (!ensureOpen(promise)) {
        return;
      }
      // Not equal to the address of a direct connection, whose failures say nothing about this one.
      remote =
          address instanceof InetSocketAddress target
              ? InetSocketAddress.createUnresolved(target.getHostString(), target.getPort())
              : address;
      connecting = promise;
      call.start(new Listener(), new Metadata());
      call.sendMessage(TunnelMessage.newBuilder().setNode(node).build());
      call.request(1);
      after(
          TimeUnit.MILLISECONDS.toNanos(config.getConnectTimeoutMillis()),
          () -> {
            if (!connected) {
              end("the relay did not connect in time");
            }
          });
    }

    private void after(long nanos, Runnable task) {
      var _ =
          LoopTimer.after(
              eventLoop(),
              nanos,
              () -> {
                if (open) {
                  task.run();
                }
              });
    }

    private void received(TunnelMessage message) {
      if (connected) {
        reading = false;
        pipeline().fireChannelRead(Unpooled.wrappedBuffer(message.getData().toByteArray()));
        pipeline().fireChannelReadComplete();
      } else if (connecting != null) {
        connected = true;
        connecting.trySuccess();
        pipeline().fireChannelActive();
      }
    }

    private void end(String reason) {
      if (connecting != null) {
        connecting.tryFailure(new ConnectException(reason));
      }
      close(voidPromise());
    }

    private final class Listener extends ClientCall.Listener<TunnelMessage> {
      @Override
      public void onMessage(TunnelMessage message) {
        after(0, () -> received(message));
      }

      @Override
      public void onReady() {
        after(0, () -> flush0());
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        after(0, () -> end("the relay ended the tunnel: " + status.getDescription()));
      }
    }
  }
}
