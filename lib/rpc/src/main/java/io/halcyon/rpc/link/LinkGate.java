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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Buffers the bytes of one outgoing connection while its link is blocked. The handler sits next to
/// the socket, below TLS and all other protocols. It never drops or reorders bytes of an open
/// connection.
///
/// After a long cut, the bytes wait for TCP's next retransmission (RFC 6298, with Linux's bounds),
/// which may take as long again. New connections work at once.
///
/// Confined to the connection's event loop, except for {@link #release}.
@SuppressWarnings("FutureReturnValueIgnored") // outcomes are reported through the promises
public final class LinkGate extends ChannelDuplexHandler {
  /// A shorter cut ends at once, which keeps tests fast.
  private static final long LONG_CUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long RTO_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long RTO_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);

  private record Connect(
      SocketAddress remote, @Nullable SocketAddress local, ChannelPromise promise) {}

  private final Function<InetSocketAddress, LinkState> links;
  private final Queue<Object> received = new ArrayDeque<>();
  private final Direction outbound = new Direction(LinkState::sends);
  private final Direction inbound = new Direction(LinkState::receives);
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
    if (heldConnect == null && outbound.passes(ctx)) {
      ctx.flush();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    if (inbound.passes(ctx) && received.isEmpty()) {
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
      } else if (ctx.channel().isActive() && outbound.passes(ctx)) {
        ctx.flush();
      }
    }
    if (!received.isEmpty() && inbound.passes(ctx)) {
      for (Object bytes = received.poll(); bytes != null; bytes = received.poll()) {
        ctx.fireChannelRead(bytes);
      }
      ctx.fireChannelReadComplete();
    }
  }

  /// Returns the time to the next retransmission of bytes that were first sent this long ago.
  private static long untilRetransmission(long elapsedNanos) {
    long due = 0;
    for (long rto = RTO_NANOS_MIN; due < elapsedNanos; rto = Math.min(2 * rto, RTO_NANOS_MAX)) {
      due += rto;
    }
    return due - elapsedNanos;
  }

  /// The retransmission timer of one direction.
  private final class Direction {
    private final Predicate<LinkState> open;
    private boolean lost;
    private long firstLossNanos;
    private boolean backingOff;

    Direction(Predicate<LinkState> open) {
      this.open = open;
    }

    /// Returns whether bytes get through now. If not, they count as lost.
    boolean passes(ChannelHandlerContext ctx) {
      LinkState state = state();
      if (!open.test(state)) {
        if (!lost && !state.paused()) {
          lost = true;
          firstLossNanos = ctx.executor().ticker().nanoTime();
        }
        return false;
      }
      if (lost) {
        lost = false;
        backOff(ctx, ctx.executor().ticker().nanoTime() - firstLossNanos);
      }
      return !backingOff;
    }

    private void backOff(ChannelHandlerContext ctx, long cutNanos) {
      if (cutNanos >= LONG_CUT_NANOS && !backingOff) {
        backingOff = true;
        ctx.executor()
            .schedule(() -> retransmit(ctx), untilRetransmission(cutNanos), TimeUnit.NANOSECONDS);
      }
    }

    private void retransmit(ChannelHandlerContext ctx) {
      backingOff = false;
      passOn(ctx);
    }
  }
}
