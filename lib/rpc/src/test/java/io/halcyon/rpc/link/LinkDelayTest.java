package io.halcyon.rpc.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkDelayTest {
  private LinkState state = LinkState.HEALTHY;
  private final AtomicInteger delayed = new AtomicInteger();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(new LinkDelay(peer -> state, delayed::incrementAndGet));

  @BeforeEach
  void connect() {
    assertThat(channel.connect(InetSocketAddress.createUnresolved("node", 7410)).isSuccess())
        .isTrue();
  }

  @Test
  void aShorterDelayDoesNotOvertakeALongerOne() {
    for (int millis : new int[] {30, 1, 0}) {
      state = new LinkState(true, true, 0, Duration.ofMillis(millis).toNanos());
      channel.writeInbound(millis);
    }

    Eventually.holds(
        "everything arrives",
        () -> {
          channel.runPendingTasks();
          return channel.inboundMessages().size() == 3;
        });
    assertThat(channel.inboundMessages()).containsExactly(30, 1, 0);
  }

  @Test
  void oneDirectionIsDelayedUntilTheConnectionEnds() {
    state = new LinkState(true, true, 0, Duration.ofHours(1).toNanos());
    channel.writeInbound("in");
    channel.writeOutbound("out");
    assertThat(channel.inboundMessages()).isEmpty();
    assertThat(channel.outboundMessages()).containsExactly("out");
    assertThat(delayed).hasPositiveValue();

    channel.finish();

    assertThat(channel.inboundMessages()).containsExactly("in");
  }
}
