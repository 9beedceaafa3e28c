package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.DivisionProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionTimeoutsIT {
  private static final NodeId NODE = new NodeId(1);

  private static final class StretchingClock implements PhysicalClock {
    volatile int factor = 1;

    @Override
    public long millis() {
      return SystemClock.INSTANCE.millis();
    }

    @Override
    public long monotonicNanos() {
      return SystemClock.INSTANCE.monotonicNanos();
    }

    @Override
    public long stretch(long timeoutNanos) {
      return factor * timeoutNanos;
    }
  }

  @Test
  void theyStretchWhileTheProcessLacksCpu(@TempDir Path directory) {
    StretchingClock clock = new StretchingClock();
    try (var nodes = new RatisNodes(directory, RatisNodes.SMALL, clock)) {
      var cluster = new RatisCluster(nodes);
      cluster.start(NODE, List.of(NODE));
      DivisionProperties timeouts =
          Objects.requireNonNull(nodes.host(NODE).division(cluster.shard())).properties();

      clock.factor = 10;
      assertThat(timeouts.maxRpcTimeoutMs()).isEqualTo(20_000);
      assertThat(timeouts.minRpcTimeoutMs()).isEqualTo(10_000);

      // The process recovers between the two readings from which Ratis draws a timeout.
      clock.factor = 1;
      assertThat(timeouts.maxRpcTimeoutMs()).isGreaterThan(10_000);
      assertThat(timeouts.maxRpcTimeoutMs()).isEqualTo(2_000);
    }
  }
}
