package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
  private static final long NOBODY = Long.MAX_VALUE;
  private final LogRetention retention = new LogRetention(1_000, 100, 800);

  private static List<LogRetention.Segment> segments(int count, long entries, long bytes) {
    return IntStream.range(0, count)
        .mapToObj(i -> new LogRetention.Segment(i * entries + 1, (i + 1) * entries, bytes))
        .toList();
  }

  @Test
  void aLogWithinBothBoundsStays() {
    assertThat(retention.purgeable(segments(8, 100, 100), 800, NOBODY))
        .isEqualTo(LogRetention.NOTHING);
  }

  @Test
  void ofManySmallEntriesTheLastStay() {
    assertThat(retention.purgeable(segments(12, 100, 1), 1_250, NOBODY)).isEqualTo(1_100);
  }

  @Test
  void ofFewLargeEntriesHalfTheBoundStays() {
    assertThat(retention.purgeable(segments(10, 1, 100), 10, NOBODY)).isEqualTo(6);
  }

  @Test
  void whatIsNotAppliedStaysHoweverLargeItIs() {
    assertThat(retention.purgeable(segments(100, 1, 100), 3, NOBODY)).isEqualTo(3);
  }

  @Test
  void aFollowerThatCatchesUpHoldsTheLogButCannotFillTheDisk() {
    assertThat(retention.purgeable(segments(32, 1, 100), 32, 3)).isEqualTo(2);
    assertThat(retention.purgeable(segments(33, 1, 100), 33, 3)).isEqualTo(29);
  }
}
