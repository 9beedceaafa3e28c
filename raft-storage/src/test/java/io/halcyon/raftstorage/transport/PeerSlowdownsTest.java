package io.halcyon.raftstorage.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerSlowdownsTest {
  private static final Incarnation PEER = new Incarnation(new NodeId(2), 1);

  private static final class SlowClock implements PhysicalClock {
    long nanos;

    @Override
    public long millis() {
      return 0;
    }

    @Override
    public long monotonicNanos() {
      return nanos;
    }

    @Override
    public int slowdown() {
      return 10;
    }
  }

  @Test
  void heartbeatsSlowDownOnlyAsFarAsThePeerHasRecentlyAnnounced() {
    SlowClock clock = new SlowClock();
    PeerSlowdowns slowdowns = new PeerSlowdowns(clock);
    assertThat(slowdowns.sharedWith(PEER.node())).isEqualTo(1);

    slowdowns.oneWay(PEER, new byte[] {4});
    assertThat(slowdowns.sharedWith(PEER.node())).isEqualTo(4);

    slowdowns.oneWay(PEER, new byte[] {20});
    assertThat(slowdowns.sharedWith(PEER.node())).isEqualTo(10);

    clock.nanos += Duration.ofSeconds(10).toNanos();
    assertThat(slowdowns.sharedWith(PEER.node())).isEqualTo(1);
  }
}
