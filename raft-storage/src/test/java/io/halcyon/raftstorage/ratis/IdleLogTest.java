package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IdleLogTest {
  private static final List<ClosedSegment> CLOSED =
      List.of(new ClosedSegment(1, 10, 100), new ClosedSegment(11, 20, 100));

  private IdleLog log = new IdleLog(RaftConfig.DEFAULT);

  private void observe(int second, long openKiB) {
    log.observe(new LogSegments.Open(21, openKiB * 1024), TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void growthRestartsTheIdleTime() {
    observe(0, 128);
    observe(29, 256);
    observe(58, 256);
    assertThat(log.purgeable(CLOSED, 21, 21)).isEqualTo(LogRetention.NOTHING);
    observe(59, 256);
    assertThat(log.purgeable(CLOSED, 21, 21)).isEqualTo(20);
  }

  @Test
  void anAbsentReplicaHoldsTheLogForTenMinutesAndAPresentOneLonger() {
    observe(0, 128);
    observe(599, 128);
    assertThat(log.purgeable(CLOSED, 21, 20)).isEqualTo(10);
    observe(600, 128);
    assertThat(log.purgeable(CLOSED, 21, 20)).isEqualTo(20);
    assertThat(log.purgeable(CLOSED, 20, 20)).isEqualTo(10);
  }

  @Test
  void aLargeOpenSegmentIsSealedBeforeTheNoOpAndANewOneIsLeftAlone() {
    observe(0, 1024);
    observe(15, 1024);
    assertThat(log.shouldSeal()).isTrue();
    assertThat(log.takeNoOp()).isFalse();
    observe(30, 1024);
    assertThat(log.takeNoOp()).isTrue();
    observe(31, 128);
    observe(999, 128);
    assertThat(log.shouldSeal()).isFalse();
    assertThat(log.takeNoOp()).isFalse();
  }

  @Test
  void oneNoOpFollowsAPurge() {
    observe(0, 128);
    observe(30, 128);
    log.purged();
    assertThat(log.takeNoOp()).isFalse();
    observe(60, 128);
    assertThat(log.takeNoOp()).isTrue();
    assertThat(log.takeNoOp()).isFalse();
    assertThat(log.hasPendingSteps()).isFalse();
  }

  @Test
  void zeroTurnsItOff() {
    log =
        new IdleLog(
            ConfigLoader.of("", RaftConfig.DEFAULT)
                .flags(List.of("--idle-purge-after=0s"))
                .load()
                .value());
    observe(0, 1024);
    observe(999, 1024);
    assertThat(log.shouldSeal()).isFalse();
    assertThat(log.purgeable(CLOSED, 21, 21)).isEqualTo(LogRetention.NOTHING);
  }
}
