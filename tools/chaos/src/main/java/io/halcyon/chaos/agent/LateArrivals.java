package io.halcyon.chaos.agent;

import io.halcyon.core.runtime.Randomness;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.ServerChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Delays the data that a server receives, as a slow network would. It is the first handler of each
/// connection. Bytes stay in order, and those sent before a connection closes are delivered before
/// the close. It buffers data only for the length of the delay. Owned by the connection's event
/// loop.
///
/// Public only because patched classes call it.
public final class LateArrivals extends ChannelInboundHandlerAdapter {
  private final RandomGenerator random = Randomness.unseeded();
  private final Queue<Object> late = new ArrayDeque<>();

  /// Adds this handler at the head of a new connection's pipeline, which it returns.
  public static DefaultChannelPipeline addTo(DefaultChannelPipeline pipeline) {
    if (!(pipeline.channel() instanceof ServerChannel)) {
      pipeline.addFirst(new LateArrivals());
    }
    return pipeline;
  }

  /// Each message gets its own delay, after which the *first* queued message is delivered. So none
  /// overtakes another, and none arrives before the minimum delay.
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // it can only fail together with the connection
  public void channelRead(ChannelHandlerContext context, Object message) {
    long nanos = Hooks.arrivalDelayNanos(random, context.channel().remoteAddress());
    if (!(message instanceof ByteBuf) || (nanos == 0 && late.isEmpty())) {
      context.fireChannelRead(message);
      return;
    }
    late.add(message);
    Hooks.controls().countDelayedArrival();
    context.executor().schedule(() -> arrive(context), nanos, TimeUnit.NANOSECONDS);
  }

  private void arrive(ChannelHandlerContext context) {
    Object first = late.poll();
    if (first != null) {
      context.fireChannelRead(first);
      context.fireChannelReadComplete();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    while (!late.isEmpty()) {
      arrive(context);
    }
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    late.forEach(ReferenceCountUtil::release);
    late.clear();
  }
}
