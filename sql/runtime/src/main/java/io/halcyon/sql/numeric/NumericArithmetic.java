package io.halcyon.sql.numeric;

import io.halcyon.sql.text.scalar.NumericText;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.math.RoundingMode;

/// Basic arithmetic on `numeric`, including infinities and `NaN`.
public final class NumericArithmetic {
  private NumericArithmetic() {}

  public static Numeric add(Numeric a, Numeric b) {
    Numeric sum = a.compactSum(b);
    return sum == null ? checked(addLarge(a, b)) : sum;
  }

  /// Adds without the limits of the type, for an intermediate result.
  public static Numeric addUnchecked(Numeric a, Numeric b) {
    Numeric sum = a.compactSum(b);
    return sum == null ? addLarge(a, b) : sum;
  }

  /// Squares without the limits of the type, for an intermediate result.
  public static Numeric squareUnchecked(Numeric a) {
    Numeric square = a.compactProduct(a);
    if (square != null) {
      return square;
    }
    return a.isFinite() ? Numeric.of(a.decimal().pow(2)) : multiplyLarge(a, a);
  }

  /// Returns a result after checking that it is within the limits of the type.
  public static Numeric checked(Numeric value) {
    if (value.isFinite()) {
      var _ = Decimals.checked(value.decimal());
    }
    return value;
  }

  private static Numeric addLarge(Numeric a, Numeric b) {
    if (a.isFinite() && b.isFinite()) {
      return Numeric.of(a.decimal().add(b.decimal()));
    }
    if (a.isNan() || b.isNan() || (a.isInfinite() && b.isInfinite() && a.signum() != b.signum())) {
      return Numeric.NAN;
    }
    return a.isFinite() ? b : a;
  }

  public static Numeric subtract(Numeric a, Numeric b) {
    return add(a, b.negate());
  }

  public static Numeric multiply(Numeric a, Numeric b) {
    Numeric product = a.compactProduct(b);
    return product == null ? multiplyLarge(a, b) : product;
  }

  private static Numeric multiplyLarge(Numeric a, Numeric b) {
    if (a.isFinite() && b.isFinite()) {
      BigDecimal product = Decimals.checked(a.decimal().multiply(b.decimal()));
      return Numeric.of(
          product.scale() > NumericText.SCALE_MAX
              ? Decimals.rounded(product, NumericText.SCALE_MAX)
              : product);
    }
    int sign = a.signum() * b.signum();
    if (a.isNan() || b.isNan() || sign == 0) {
      return Numeric.NAN;
    }
    return sign > 0 ? Numeric.INFINITY : Numeric.MINUS_INFINITY;
  }

  public static Numeric divide(Numeric a, Numeric b) {
    if (a.isFinite() && b.isFinite()) {
      requireNotZero(b);
      int scale = Decimals.divisionScale(a.decimal(), b.decimal());
      return Numeric.of(
          Decimals.checked(a.decimal().divide(b.decimal(), scale, RoundingMode.HALF_UP)));
    }
    if (a.isNan() || b.isNan() || (a.isInfinite() && b.isInfinite())) {
      return Numeric.NAN;
    }
    if (b.isInfinite()) {
      return Numeric.ZERO;
    }
    requireNotZero(b);
    return a.signum() * b.signum() > 0 ? Numeric.INFINITY : Numeric.MINUS_INFINITY;
  }

  private static void requireNotZero(Numeric divisor) {
    if (divisor.signum() == 0) {
      throw Failures.divisionByZero();
    }
  }

  public static Numeric modulo(Numeric a, Numeric b) {
    if (a.isFinite() && b.isFinite()) {
      requireNotZero(b);
      BigDecimal rest = a.decimal().remainder(b.decimal());
      int scale = Math.max(a.decimal().scale(), b.decimal().scale());
      return Numeric.of(rest.setScale(scale, RoundingMode.UNNECESSARY));
    }
    if (a.isNan() || b.isNan()) {
      return Numeric.NAN;
    }
    if (a.isInfinite()) {
      if (b.isFinite()) {
        requireNotZero(b);
      }
      return Numeric.NAN;
    }
    return a;
  }

  public static Numeric divideToInteger(Numeric a, Numeric b) {
    if (a.isFinite() && b.isFinite()) {
      requireNotZero(b);
      return Numeric.of(Decimals.checked(a.decimal().divide(b.decimal(), 0, RoundingMode.DOWN)));
    }
    return divide(a, b);
  }
}
