package io.halcyon.rpc.link;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Buffers the bytes of one outgoing connection while its link is blocked. The handler sits next to
/// the socket, below TLS and all other protocols. It never drops or reorders bytes of an open
/// connection.
///
/// Confined to the connection's event loop, except for {@link #release}.
@SuppressWarnings("FutureReturnValueIgnored") // outcomes are reported through the promises
public final class LinkGate extends ChannelDuplexHandler {
  private record Connect(
      SocketAddress remote, @Nullable SocketAddress local, ChannelPromise promise) {}

  private final Function<InetSocketAddress, LinkState> links;
  private final Queue<Object> received = new ArrayDeque<>();
  private volatile @Nullable ChannelHandlerContext context;
  private @Nullable Connect heldConnect;
  private @Nullable InetSocketAddress peer;

  public LinkGate(Function<InetSocketAddress, LinkState> links) {
    this.links = links;
  }

  private LinkState state() {
    return peer == null ? LinkState.HEALTHY : links.apply(peer);
  }

  @Override
  public void connect(
      ChannelHandlerContext ctx,
      SocketAddress remote,
      @Nullable SocketAddress local,
      ChannelPromise promise) {
    context = ctx;
    peer = (InetSocketAddress) remote;
    if (state().sends()) {
      ctx.connect(remote, local, promise);
      return;
    }
    heldConnect = new Connect(remote, local, promise);
    ctx.channel()
        .closeFuture()
        .addListener(closed -> promise.tryFailure(new ClosedChannelException()));
    int timeoutMillis = ctx.channel().config().getConnectTimeoutMillis();
    ctx.executor().schedule(() -> timeOut(ctx), timeoutMillis, TimeUnit.MILLISECONDS);
  }

  private void timeOut(ChannelHandlerContext ctx) {
    Connect held = heldConnect;
    heldConnect = null;
    if (held != null) {
      held.promise()
          .tryFailure(new ConnectTimeoutException("connection timed out: " + held.remote()));
      ctx.close();
    }
  }

  /// Unflushed writes stay in the channel's outbound buffer, which applies backpressure to the
  /// writer.
  @Override
  public void flush(ChannelHandlerContext ctx) {
    if (state().sends()) {
      ctx.flush();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    if (received.isEmpty() && state().receives()) {
      ctx.fireChannelRead(bytes);
    } else {
      received.add(bytes);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    received.forEach(ReferenceCountUtil::release);
    received.clear();
    ctx.fireChannelInactive();
  }

  /// Delivers the buffered bytes in each direction that is open. May be called from any thread.
  void release() {
    ChannelHandlerContext ctx = context;
    if (ctx == null) {
      return;
    }
    try {
      ctx.executor().execute(() -> passOn(ctx));
    } catch (RejectedExecutionException ignored) {
      // The loop has stopped, and has closed the connection.
    }
  }

  private void passOn(ChannelHandlerContext ctx) {
    if (state().sends()) {
      Connect held = heldConnect;
      heldConnect = null;
      if (held != null && !held.promise().isDone()) {
        ctx.connect(held.remote(), held.local(), held.promise());
      } else if (ctx.channel().isActive()) {
        ctx.flush();
      }
    }
    if (!received.isEmpty() && state().receives()) {
      for (Object bytes = received.poll(); bytes != null; bytes = received.poll()) {
        ctx.fireChannelRead(bytes);
      }
      ctx.fireChannelReadComplete();
    }
  }
}
