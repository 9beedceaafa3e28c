package io.halcyon.raftstorage.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AppendPauseTest {
  private final AppendPause pause = new AppendPause();

  @Test
  void aFewRejectionsAreRetriedAtOnce() {
    IntStream.range(0, 10).forEach(_ -> pause.rejected());
    assertThat(pause.lasts()).isFalse();
  }

  /// A follower that fetches a checkpoint rejects every heartbeat until it gets the next notice.
  @Test
  void aPauseEndsAlthoughEveryHeartbeatIsRejected() {
    IntStream.range(0, 50).forEach(_ -> pause.rejected());
    int chances = 0;
    for (int tick = 0; tick < 80; tick++) {
      pause.tick();
      chances += pause.lasts() ? 0 : 1;
      pause.rejected();
    }
    assertThat(chances).isGreaterThanOrEqualTo(10);
  }
}
