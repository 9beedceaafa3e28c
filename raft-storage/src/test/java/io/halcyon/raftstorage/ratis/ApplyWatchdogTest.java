package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.log.ApplyFailures;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ApplyWatchdogTest {
  private static final int TIMEOUT_SECONDS = 30;

  private final ApplyWatchdog watchdog =
      new ApplyWatchdog(new ShardId(1), Duration.ofSeconds(TIMEOUT_SECONDS));

  @Test
  void anIdleReplicaAndASlowOneAreLeftAlone() {
    assertThat(LongStream.range(0, 100).mapToObj(_ -> watchdog.check(7, 7)))
        .allMatch(Optional::isEmpty);
    assertThat(watchdog.suspectsStall()).isFalse();
    assertThat(
            LongStream.range(0, 1_000)
                .mapToObj(i -> watchdog.check(i / TIMEOUT_SECONDS + 8, 5_000)))
        .allMatch(Optional::isEmpty);
  }

  @Test
  void onlyASecondStallAtTheSameEntryAsksForARebuild() {
    assertThat(stallAt(-1)).isInstanceOf(Failure.Unavailable.class);
    assertThat(stallAt(40)).isInstanceOf(Failure.Unavailable.class);
    var again = (Failure.Corrupted) stallAt(40);

    assertThat(again).matches(ApplyFailures::isRepeatedStall);
    assertThat(new Failure.Corrupted(again.shard(), again.detail()))
        .as("damage with the same text")
        .matches(damage -> !ApplyFailures.isRepeatedStall(damage));
    assertThat(again.message()).contains("entry 41", "node.raft.apply-timeout");
  }

  @Test
  void progressEndsTheSuspicion() {
    LongStream.range(0, 3).forEach(_ -> assertThat(watchdog.check(5, 9)).isEmpty());
    assertThat(watchdog.suspectsStall()).isTrue();

    assertThat(watchdog.check(6, 9)).isEmpty();
    assertThat(watchdog.suspectsStall()).isFalse();
  }

  private Failure stallAt(long applied) {
    watchdog.reset();
    return LongStream.rangeClosed(0, TIMEOUT_SECONDS)
        .mapToObj(_ -> watchdog.check(applied, 100))
        .flatMap(Optional::stream)
        .findFirst()
        .orElseThrow();
  }
}
