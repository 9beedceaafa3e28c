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

/// Makes what a server receives arrive late, as a slow network would: stands before everything else
/// on each of its connections. Bytes stay in order; what came before a connection's end is received
/// before it. Holds what the delay holds, no more. Owned by the connection's event loop.
///
/// Public because patched classes call it; not for anybody else.
public final class LateArrivals extends ChannelInboundHandlerAdapter {
  private final RandomGenerator random = Randomness.unseeded();
  private final Queue<Object> late = new ArrayDeque<>();

  /// Puts one at the head of a new connection's pipeline, which it returns.
  public static DefaultChannelPipeline addTo(DefaultChannelPipeline pipeline) {
    if (!(pipeline.channel() instanceof ServerChannel)) {
      pipeline.addFirst(new LateArrivals());
    }
    return pipeline;
  }

  /// Each piece has a delay of its own, at whose end the *first* in the queue arrives: so none
  /// overtakes another, and none arrives before the least delay.
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // it cannot fail otherwise than the connection
  public void channelRead(ChannelHandlerContext context, Object message) {
    long nanos = Hooks.arrivalDelayNanos(random, context.channel().remoteAddress());
    if (!(message instanceof ByteBuf) || (nanos == 0 && late.isEmpty())) {
      context.fireChannelRead(message);
      return;
    }
    late.add(message);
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
