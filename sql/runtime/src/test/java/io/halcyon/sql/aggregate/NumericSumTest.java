package io.halcyon.sql.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.util.random.RandomGenerator;

class NumericSumTest {
  /// Values of up to 63 bits overflow a `long` within a few steps.
  @SeededTest(runs = 200)
  void sumsAreExactAndHaveTheLargestScale(RandomGenerator random) {
    NumericSum sum = new NumericSum(false);
    BigDecimal expected = BigDecimal.ZERO;
    int scale = 0;
    for (int step = 0; step < 40; step++) {
      scale = random.nextInt(8) == 0 ? random.nextInt(21) : scale;
      long digits = random.nextInt(4) == 0 ? 0 : random.nextLong() >> (32 * random.nextInt(2));
      Object[] value = {Numeric.of(digits, scale)};
      if (random.nextInt(8) == 0) {
        NumericSum other = new NumericSum(false);
        other.add(value);
        sum.absorb(other.partial());
      } else {
        sum.add(value);
      }
      expected = expected.add(BigDecimal.valueOf(digits, scale));

      assertThat(sum.result()).hasToString(expected.toPlainString());
    }
    sum.add(new Object[] {Numeric.NAN});
    assertThat(sum.result()).isEqualTo(Numeric.NAN);
  }
}
