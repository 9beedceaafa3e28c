package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
  private static final long NOBODY = Long.MAX_VALUE;
  private final LogRetention retention = new LogRetention(1_000, 100, 10_000, 800);

  private static List<ClosedSegment> segments(int count, long entries, long bytes) {
    return IntStream.range(0, count)
        .mapToObj(i -> new ClosedSegment(i * entries + 1, (i + 1) * entries, bytes))
        .toList();
  }

  @Test
  void aLogWithinBothBoundsStays() {
    assertThat(retention.purgeable(segments(8, 100, 100), 800, NOBODY, 0))
        .isEqualTo(LogRetention.NOTHING);
  }

  @Test
  void ofManySmallEntriesTheLastStay() {
    assertThat(retention.purgeable(segments(12, 100, 1), 1_250, NOBODY, 0)).isEqualTo(1_100);
  }

  @Test
  void ofFewLargeEntriesHalfTheBoundStays() {
    assertThat(retention.purgeable(segments(10, 1, 100), 10, NOBODY, 0)).isEqualTo(6);
  }

  @Test
  void whatIsNotAppliedStaysHoweverLargeItIs() {
    assertThat(retention.purgeable(segments(100, 1, 100), 3, NOBODY, 0)).isEqualTo(3);
  }

  @Test
  void aFollowerThatCatchesUpHoldsTheLogButCannotFillTheDisk() {
    assertThat(retention.purgeable(segments(32, 1, 100), 32, 3, 0)).isEqualTo(2);
    assertThat(retention.purgeable(segments(40, 1, 100), 40, 3, 0)).isEqualTo(8);
  }

  @Test
  void norTheHeap() {
    assertThat(retention.purgeable(segments(12, 1_000, 1), 12_000, 0, 0)).isEqualTo(1_000);
    assertThat(retention.holdingAtMost(5_000).purgeable(segments(12, 1_000, 1), 12_000, 0, 0))
        .isEqualTo(6_000);
  }

  @Test
  void aSmallShareOfTheHeapStillHoldsTheLogForAFollower() {
    LogRetention small = retention.keepingAtMost(200);

    assertThat(small.purgeable(segments(8, 50, 1), 400, NOBODY, 0)).isEqualTo(350);
    assertThat(small.purgeable(segments(8, 50, 1), 400, 60, 0)).isEqualTo(50);
  }

  @Test
  void forALargeStoreMoreIsHeld() {
    assertThat(retention.purgeable(segments(100, 1, 100), 100, 0, 10_000))
        .isEqualTo(LogRetention.NOTHING);
    assertThat(retention.purgeable(segments(101, 1, 100), 101, 0, 10_000)).isEqualTo(1);
    assertThat(retention.purgeable(segments(101, 1, 100), 101, NOBODY, 10_000)).isEqualTo(97);
  }
}
