package io.halcyon.sql.kernel;

import io.halcyon.sql.numeric.DecimalMath;
import io.halcyon.sql.numeric.Decimals;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.math.RoundingMode;

/// Computes variance and standard deviation from the count, the sum and the sum of squares.
public final class DecimalVariance {
  private DecimalVariance() {}

  /// @param sample whether to compute the sample variance, which divides by the count minus one
  /// @param deviation whether to return the square root
  public static Numeric of(
      long count, Numeric sum, Numeric squares, boolean sample, boolean deviation) {
    BigDecimal n = BigDecimal.valueOf(count);
    BigDecimal numerator =
        squares.decimal().multiply(n).subtract(sum.decimal().multiply(sum.decimal()));
    if (numerator.signum() <= 0) {
      return Numeric.ZERO;
    }
    BigDecimal divisor = n.multiply(sample ? n.subtract(BigDecimal.ONE) : n);
    int scale = Decimals.divisionScale(numerator, divisor);
    BigDecimal variance = numerator.divide(divisor, scale, RoundingMode.HALF_UP);
    return Numeric.of(Decimals.checked(deviation ? DecimalMath.sqrt(variance, scale) : variance));
  }
}
