package io.halcyon.raftstorage.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AppendBackoffTest {
  private final AppendBackoff backoff = new AppendBackoff();

  @Test
  void aFewRejectionsAreRetriedAtOnce() {
    IntStream.range(0, 10).forEach(_ -> backoff.rejected());
    assertThat(backoff.isActive()).isFalse();
  }

  /// A follower that fetches a checkpoint rejects every heartbeat until it gets the next notice.
  @Test
  void aPauseEndsAlthoughEveryHeartbeatIsRejected() {
    IntStream.range(0, 50).forEach(_ -> backoff.rejected());
    int chances = 0;
    for (int tick = 0; tick < 80; tick++) {
      backoff.tick();
      chances += backoff.isActive() ? 0 : 1;
      backoff.rejected();
    }
    assertThat(chances).isGreaterThanOrEqualTo(10);
  }
}
