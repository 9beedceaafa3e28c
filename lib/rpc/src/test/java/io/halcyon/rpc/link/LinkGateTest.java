package io.halcyon.rpc.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkGateTest {
  private static final InetSocketAddress REMOTE = InetSocketAddress.createUnresolved("node", 7410);

  private boolean sending = true;
  private boolean receiving = true;
  private final LinkGate gate = new LinkGate(peer -> new LinkState(sending, receiving, 0, 0));
  private final EmbeddedChannel channel = new EmbeddedChannel(gate);

  @Test
  void eachDirectionIsHeldSeparatelyAndReleasedInOrder() {
    assertThat(channel.connect(REMOTE).isSuccess()).isTrue();
    sending = false;
    assertThat(channel.writeAndFlush("out 1").isDone()).isFalse();
    channel.writeInbound("in 1");
    assertThat(channel.outboundMessages()).isEmpty();

    sending = true;
    receiving = false;
    channel.writeInbound("in 2");
    release();
    assertThat(channel.outboundMessages()).containsExactly("out 1");
    assertThat(channel.inboundMessages()).containsExactly("in 1");

    receiving = true;
    channel.writeInbound("in 3");
    release();
    assertThat(channel.inboundMessages()).containsExactly("in 1", "in 2", "in 3");
  }

  @Test
  void aConnectWaitsForTheLink() {
    sending = false;
    ChannelFuture connected = channel.connect(REMOTE);
    assertThat(connected.isDone()).isFalse();

    sending = true;
    release();

    assertThat(connected.isSuccess()).isTrue();
  }

  @Test
  void aConnectOverABlockedLinkTimesOut() {
    sending = false;
    ChannelFuture connected = channel.connect(REMOTE);

    channel.advanceTimeBy(channel.config().getConnectTimeoutMillis(), TimeUnit.MILLISECONDS);
    channel.runPendingTasks();

    assertThat(connected.cause()).isInstanceOf(ConnectTimeoutException.class);
  }

  private void release() {
    gate.release();
    channel.runPendingTasks();
  }
}
