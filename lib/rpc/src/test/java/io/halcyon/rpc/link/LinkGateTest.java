package io.halcyon.rpc.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkGateTest {
  private static final InetSocketAddress REMOTE = InetSocketAddress.createUnresolved("node", 7410);

  private boolean sending = true;
  private boolean receiving = true;
  private boolean paused;
  private final LinkGate gate =
      new LinkGate(peer -> paused ? LinkState.PAUSED : new LinkState(sending, receiving, 0, 0));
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

  @ParameterizedTest
  @CsvSource({"14, 11400", "30, 21000", "300, 24600"})
  void afterALongCutBytesWaitForTheNextRetransmission(int cutSeconds, int stallMillis) {
    channel.freezeTime();
    assertThat(channel.connect(REMOTE).isSuccess()).isTrue();
    cutWithTraffic(cutSeconds);
    assertThat(channel.writeAndFlush("out 2").isDone()).isFalse();
    channel.writeInbound("in 2");

    elapse(stallMillis - 1);
    assertThat(channel.outboundMessages()).isEmpty();
    assertThat(channel.inboundMessages()).isEmpty();

    elapse(1);
    assertThat(channel.outboundMessages()).containsExactly("out 1", "out 2");
    assertThat(channel.inboundMessages()).containsExactly("in 1", "in 2");
  }

  @Test
  void shortCutsEndAtOnceAndDoNotAddUp() {
    channel.freezeTime();
    assertThat(channel.connect(REMOTE).isSuccess()).isTrue();

    cutWithTraffic(9);
    cutWithTraffic(9);

    assertThat(channel.outboundMessages()).hasSize(2);
    assertThat(channel.inboundMessages()).hasSize(2);
  }

  @Test
  void aConnectionThatLostNothingWorksAtOnce() {
    assertThat(channel.connect(REMOTE).isSuccess()).isTrue();
    sending = false;
    release();
    elapse(30_000);
    sending = true;
    release();

    assertThat(channel.writeAndFlush("out").isSuccess()).isTrue();
  }

  @Test
  void aLongPauseEndsAtOnce() {
    assertThat(channel.connect(REMOTE).isSuccess()).isTrue();
    paused = true;
    ChannelFuture written = channel.writeAndFlush("out");
    elapse(30_000);
    assertThat(written.isDone()).isFalse();

    paused = false;
    release();

    assertThat(written.isSuccess()).isTrue();
  }

  private void cutWithTraffic(int seconds) {
    sending = false;
    receiving = false;
    assertThat(channel.writeAndFlush("out 1").isDone()).isFalse();
    channel.writeInbound("in 1");
    elapse(seconds * 1_000);
    sending = true;
    receiving = true;
    release();
  }

  private void elapse(int millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  private void release() {
    gate.release();
    channel.runPendingTasks();
  }
}
