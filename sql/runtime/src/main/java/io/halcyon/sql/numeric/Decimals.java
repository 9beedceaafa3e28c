package io.halcyon.sql.numeric;

import io.halcyon.sql.text.scalar.NumericText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/// Chooses the scales of `numeric` results: at least 16 significant digits. They are estimated in
/// base 10000, so that results have as many digits as PostgreSQL's.
public final class Decimals {
  static final int SIGNIFICANT_DIGITS_MIN = 16;
  static final int DISPLAY_SCALE_MAX = 1000;
  private static final int DIGITS = 4;
  private static final BigDecimal LOW = new BigDecimal("0.9");
  private static final BigDecimal HIGH = new BigDecimal("1.1");

  private Decimals() {}

  /// Returns the power of 10000 of the first digit; 0 for zero.
  static int weight(BigDecimal value) {
    return value.signum() == 0 ? 0 : Math.floorDiv(value.precision() - value.scale() - 1, DIGITS);
  }

  /// Returns the first digit of base 10000.
  private static int firstDigit(BigDecimal value) {
    return value.signum() == 0
        ? 0
        : value
            .abs()
            .scaleByPowerOfTen(-DIGITS * weight(value))
            .setScale(0, RoundingMode.DOWN)
            .intValueExact();
  }

  /// Returns a scale between the bounds, and not less than that of either operand.
  static int bounded(int scale, BigDecimal left, BigDecimal right) {
    int atLeast = Math.max(scale, Math.max(left.scale(), right.scale()));
    return Math.min(Math.max(atLeast, 0), DISPLAY_SCALE_MAX);
  }

  /// Returns the scale of a quotient.
  public static int divisionScale(BigDecimal dividend, BigDecimal divisor) {
    int weight = weight(dividend) - weight(divisor);
    if (firstDigit(dividend) <= firstDigit(divisor)) {
      weight--;
    }
    return bounded(SIGNIFICANT_DIGITS_MIN - weight * DIGITS, dividend, divisor);
  }

  static int rootScale(BigDecimal value) {
    int weight = (weight(value) + 1) * DIGITS / 2 - 1;
    return bounded(SIGNIFICANT_DIGITS_MIN - weight, value, value);
  }

  /// Estimates the power of ten of the logarithm.
  static int logarithmWeight(BigDecimal value) {
    if (value.signum() <= 0) {
      return 0;
    }
    if (value.compareTo(LOW) >= 0 && value.compareTo(HIGH) <= 0) {
      BigDecimal distance = value.subtract(BigDecimal.ONE);
      return distance.signum() == 0
          ? 0
          : weight(distance) * DIGITS + (int) Math.log10(firstDigit(distance));
    }
    int power = (weight(value) - 1) * DIGITS;
    double digits = value.scaleByPowerOfTen(-power).setScale(0, RoundingMode.DOWN).doubleValue();
    double logarithm = Math.log(digits) + power * 2.302585092994046;
    return (int) Math.log10(Math.abs(logarithm));
  }

  /// Returns a result after checking that it does not overflow `numeric`.
  public static BigDecimal checked(BigDecimal value) {
    if (value.signum() != 0
        && (long) value.precision() - value.scale() > NumericText.WHOLE_DIGITS_MAX) {
      throw NumericText.overflow();
    }
    return value;
  }

  public static BigDecimal rounded(BigDecimal value, int scale) {
    return value.setScale(scale, RoundingMode.HALF_UP);
  }

  public static BigInteger toInteger(BigDecimal value) {
    return value.setScale(0, RoundingMode.HALF_UP).toBigInteger();
  }
}
