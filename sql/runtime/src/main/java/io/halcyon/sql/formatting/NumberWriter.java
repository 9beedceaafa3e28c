package io.halcyon.sql.formatting;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// `to_char` of numbers: rounds a value as its type requires, for `NumberLayout` to place.
public final class NumberWriter {
  private static final int REAL_DIGITS = 6;
  private static final int DOUBLE_DIGITS = 15;

  private NumberWriter() {}

  public static String numeric(Numeric value, String format) {
    return numeric(value, NumberTemplate.of(format));
  }

  private static String numeric(Numeric value, NumberTemplate template) {
    if (!value.isFinite()) {
      if (template.has(NumberSymbol.ROMAN)) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "cannot convert %s to integer".formatted(value.isNan() ? "NaN" : "infinity"))
            .from(SqlError.Origin.CONVERSION);
      }
      return notFinite(value.doubleValue(), template, Integer.MAX_VALUE);
    }
    BigDecimal decimal = value.decimal();
    if (template.has(NumberSymbol.EXPONENT)) {
      int exponent = exponent(decimal);
      BigDecimal significand = decimal.abs().scaleByPowerOfTen(-exponent);
      return scientific(
          decimal.signum() < 0,
          significand.setScale(template.fractionDigits(), RoundingMode.HALF_UP),
          exponent);
    }
    if (template.has(NumberSymbol.ROMAN)) {
      double whole = decimal.setScale(0, RoundingMode.HALF_UP).doubleValue();
      if (whole != (int) whole) {
        throw new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "integer out of range");
      }
      return NumberLayout.roman(template, whole);
    }
    BigDecimal rounded =
        decimal
            .scaleByPowerOfTen(template.shift())
            .setScale(template.fractionDigits(), RoundingMode.HALF_UP);
    return NumberLayout.decimal(
        template, rounded.signum() < 0, rounded.abs().toPlainString(), rounded.scale());
  }

  /// Writes an `integer`, whose scientific notation is that of a float.
  public static String integer(int value, String format) {
    NumberTemplate template = NumberTemplate.of(format);
    return template.has(NumberSymbol.EXPONENT)
        ? scientific(value, template)
        : numeric(Numeric.of(value), template);
  }

  /// Writes a float, with no more digits after the point than its type holds.
  ///
  /// @param real whether it has single precision
  public static String floating(double value, boolean real, String format) {
    NumberTemplate template = NumberTemplate.of(format);
    int digitsMax = real ? REAL_DIGITS : DOUBLE_DIGITS;
    double factor = Math.pow(10, template.shift());
    double shifted = real ? (float) value * (float) factor : value * factor;
    if (!Double.isFinite(shifted)) {
      return notFinite(shifted, template, digitsMax);
    }
    if (template.has(NumberSymbol.EXPONENT)) {
      return scientific(value, template);
    }
    if (template.has(NumberSymbol.ROMAN)) {
      return NumberLayout.roman(template, Math.rint(value));
    }
    BigDecimal exact = new BigDecimal(Math.abs(shifted));
    int whole = exact.setScale(0, RoundingMode.HALF_EVEN).precision();
    int scale = Math.clamp(digitsMax - whole, 0, template.fractionDigits());
    String digits = exact.setScale(scale, RoundingMode.HALF_EVEN).toPlainString();
    return NumberLayout.decimal(template, Math.copySign(1, shifted) < 0, digits, scale);
  }

  private static String notFinite(double value, NumberTemplate template, int digitsMax) {
    if (template.has(NumberSymbol.EXPONENT)) {
      return " "
          + "#".repeat(template.wholeDigits())
          + "."
          + "#".repeat(template.fractionDigits() + 4);
    }
    if (template.has(NumberSymbol.ROMAN)) {
      return NumberLayout.roman(template, value);
    }
    String word = Double.toString(Math.abs(value));
    int scale = Math.clamp(digitsMax - word.length(), 0, template.fractionDigits());
    return NumberLayout.decimal(template, value < 0, word, scale);
  }

  private static String scientific(double value, NumberTemplate template) {
    int scale = template.fractionDigits();
    BigDecimal rounded =
        new BigDecimal(Math.abs(value), new MathContext(scale + 1, RoundingMode.HALF_EVEN));
    int exponent = exponent(rounded);
    return scientific(
        Math.copySign(1, value) < 0,
        rounded.scaleByPowerOfTen(-exponent).setScale(scale, RoundingMode.UNNECESSARY),
        exponent);
  }

  private static String scientific(boolean negative, BigDecimal significand, int exponent) {
    return (negative ? "-" : " ") + significand.toPlainString() + "e%+03d".formatted(exponent);
  }

  private static int exponent(BigDecimal value) {
    return value.signum() == 0 ? 0 : value.precision() - value.scale() - 1;
  }
}
