package io.halcyon.rpc.link;

import io.halcyon.core.hlc.SystemClock;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Delays the bytes of one outgoing connection, in both directions and without reordering them.
///
/// Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // outcomes are reported through the promises
final class LinkDelay extends ChannelDuplexHandler {
  private record Delivery(long dueNanos, Runnable action) {}

  private final Function<InetSocketAddress, LinkState> links;
  private final Runnable onDelay;
  private final Queue<Delivery> sent = new ArrayDeque<>();
  private final Queue<Delivery> received = new ArrayDeque<>();
  private @Nullable InetSocketAddress peer;

  LinkDelay(Function<InetSocketAddress, LinkState> links, Runnable onDelay) {
    this.links = links;
    this.onDelay = onDelay;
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
    peer = (InetSocketAddress) remote;
    ctx.connect(remote, local, promise);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object bytes, ChannelPromise promise) {
    delay(ctx, sent, state().sendNanos(), () -> ctx.write(bytes, promise));
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    delay(ctx, sent, state().sendNanos(), ctx::flush);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    delay(ctx, received, state().receiveNanos(), () -> ctx.fireChannelRead(bytes));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    delay(ctx, received, state().receiveNanos(), ctx::fireChannelReadComplete);
  }

  /// Passes everything on at once, so that writes fail and buffers are released.
  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    deliverAll(received);
    deliverAll(sent);
    ctx.fireChannelInactive();
  }

  private static void deliverAll(Queue<Delivery> queue) {
    for (Delivery next = queue.poll(); next != null; next = queue.poll()) {
      next.action().run();
    }
  }

  private void delay(
      ChannelHandlerContext ctx, Queue<Delivery> queue, long nanos, Runnable action) {
    if (queue.isEmpty() && (nanos == 0 || !ctx.channel().isActive())) {
      action.run();
      return;
    }
    onDelay.run();
    queue.add(new Delivery(SystemClock.INSTANCE.monotonicNanos() + nanos, action));
    ctx.executor().schedule(() -> deliverDue(queue), nanos, TimeUnit.NANOSECONDS);
  }

  private static void deliverDue(Queue<Delivery> queue) {
    long now = SystemClock.INSTANCE.monotonicNanos();
    while (!queue.isEmpty() && now - queue.element().dueNanos() >= 0) {
      queue.remove().action().run();
    }
  }
}
