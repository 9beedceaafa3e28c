package io.halcyon.sql.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import java.math.BigInteger;
import java.util.random.RandomGenerator;

class IntervalOrderPropertyTest {
  private static final long DAY = 86_400_000_000L;
  private static final int[] COUNTS = {0, 1, -1, 30, -30, Integer.MAX_VALUE, Integer.MIN_VALUE};
  private static final long[] MICROS = {
    0, 1, -1, DAY, -DAY, 1 - DAY, Long.MAX_VALUE, Long.MIN_VALUE
  };

  @SeededTest(runs = 2)
  void intervalsCompareByTheirExactLength(RandomGenerator random) {
    for (int i = 0; i < 5_000; i++) {
      Interval one = interval(random);
      Interval other = interval(random);
      assertThat(one.compareTo(other)).isEqualTo(length(one).compareTo(length(other)));
      if (one.equals(other)) {
        assertThat(one).hasSameHashCodeAs(other);
      }
    }
  }

  private static BigInteger length(Interval interval) {
    return BigInteger.valueOf(30L * interval.months() + interval.days())
        .multiply(BigInteger.valueOf(DAY))
        .add(BigInteger.valueOf(interval.micros()));
  }

  private static Interval interval(RandomGenerator random) {
    return new Interval(
        COUNTS[random.nextInt(COUNTS.length)],
        COUNTS[random.nextInt(COUNTS.length)],
        MICROS[random.nextInt(MICROS.length)]);
  }
}
