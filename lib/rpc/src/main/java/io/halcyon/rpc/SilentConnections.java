package io.halcyon.rpc;

import io.halcyon.core.hlc.SystemClock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Closes the gRPC connections of a process that a partition has cut. TCP doubles its pauses
/// between retransmissions, so they would stay silent for up to as long again after it has healed.
///
/// A connection counts as cut if it is silent and a new one to its address has timed out. Silence
/// alone proves nothing, but the kernel of a paused or slow server still accepts connections.
///
/// Thread-safe.
final class SilentConnections {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(4);

  private final Map<Channel, Watcher> open = new ConcurrentHashMap<>();

  /// Watches a socket that has not connected yet.
  ///
  /// @param onReceived runs on the socket's event loop whenever bytes arrive
  void watch(Channel socket, Runnable onReceived) {
    socket.pipeline().addLast(new Watcher(onReceived));
  }

  private void closeSilent(SocketAddress unreachable) {
    long limitNanos = SystemClock.INSTANCE.stretch(SILENCE_MAX.toNanos());
    long now = SystemClock.INSTANCE.monotonicNanos();
    open.forEach((socket, watcher) -> {
      if (unreachable.equals(socket.remoteAddress()) && now - watcher.receivedNanos > limitNanos) {
        watcher.abort();
      }
    });
  }

  private final class Watcher extends ChannelDuplexHandler {
    private final Runnable onReceived;
    private volatile long receivedNanos;
    private volatile @Nullable ChannelHandlerContext context;

    Watcher(Runnable onReceived) {
      this.onReceived = onReceived;
    }

    /// Closes the socket from below gRPC, which would wait for the calls to end.
    void abort() {
      ChannelHandlerContext ctx = context;
      if (ctx != null) {
        var ignored = ctx.close();
      }
    }

    @Override
    public void connect(
        ChannelHandlerContext ctx,
        SocketAddress remote,
        @Nullable SocketAddress local,
        ChannelPromise promise) {
      var ignored =
          ctx.connect(remote, local, promise)
              .addListener(result -> {
                if (result.cause() instanceof ConnectTimeoutException) {
                  closeSilent(remote);
                }
              });
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      context = ctx;
      receivedNanos = SystemClock.INSTANCE.monotonicNanos();
      open.put(ctx.channel(), this);
      ctx.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
      receivedNanos = SystemClock.INSTANCE.monotonicNanos();
      onReceived.run();
      ctx.fireChannelRead(bytes);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      open.remove(ctx.channel());
      ctx.fireChannelInactive();
    }
  }
}
