package io.halcyon.sql.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A value of type `numeric`: a decimal number with a display scale, `NaN`, or an infinity.
///
/// Equality and hashing ignore the scale. `NaN` equals itself and sorts above all other values. The
/// scale is never negative.
///
/// A number whose digits fit a `long` is *compact*: it has no `BigDecimal`.
public final class Numeric implements Comparable<Numeric> {
  public static final Numeric NAN = new Numeric(0, 0, null, 2);
  public static final Numeric INFINITY = new Numeric(0, 0, null, 1);
  public static final Numeric MINUS_INFINITY = new Numeric(0, 0, null, -1);
  public static final Numeric ZERO = of(0);
  public static final Numeric ONE = of(1);

  private static final int COMPACT_SCALE_MAX = 18;

  /// The marker for digits that do not fit a `long`. No compact number has this value.
  private static final long OVERFLOW = Long.MIN_VALUE;

  private static final long[] POWERS_OF_TEN =
      LongStream.iterate(1, power -> 10 * power).limit(COMPACT_SCALE_MAX + 1).toArray();

  private final long unscaled;
  private final int scale;
  private final @Nullable BigDecimal large;
  // The sort class: -1 for -Infinity, 0 for finite numbers, 1 for Infinity, 2 for NaN.
  private final int rank;

  private Numeric(long unscaled, int scale, @Nullable BigDecimal large, int rank) {
    this.unscaled = unscaled;
    this.scale = scale;
    this.large = large;
    this.rank = rank;
  }

  public static Numeric of(BigDecimal decimal) {
    BigDecimal plain = decimal.scale() < 0 ? decimal.setScale(0) : decimal;
    BigInteger digits = plain.unscaledValue();
    return digits.bitLength() < Long.SIZE && fits(digits.longValue(), plain.scale())
        ? new Numeric(digits.longValue(), plain.scale(), null, 0)
        : new Numeric(0, plain.scale(), plain, 0);
  }

  public static Numeric of(long value) {
    return of(value, 0);
  }

  /// Returns `unscaled / 10^scale`.
  public static Numeric of(long unscaled, int scale) {
    return fits(unscaled, scale)
        ? new Numeric(unscaled, scale, null, 0)
        : of(BigDecimal.valueOf(unscaled, scale));
  }

  public static Numeric of(BigInteger value) {
    return of(new BigDecimal(value));
  }

  private static boolean fits(long unscaled, int scale) {
    return unscaled != OVERFLOW && scale >= 0 && scale <= COMPACT_SCALE_MAX;
  }

  public boolean isCompact() {
    return rank == 0 && large == null;
  }

  /// Returns the digits of a compact number.
  public long unscaled() {
    return unscaled;
  }

  /// Returns the display scale of a finite number.
  public int scale() {
    return scale;
  }

  /// Returns the sum; null if it cannot be computed in a `long`.
  public @Nullable Numeric compactSum(Numeric other) {
    int common = Math.max(scale, other.scale);
    long a = unscaledAt(common);
    long b = other.unscaledAt(common);
    long sum = a + b;
    return a == OVERFLOW || b == OVERFLOW || ((a ^ sum) & (b ^ sum)) < 0 ? null : of(sum, common);
  }

  /// Returns the product; null if it cannot be computed in a `long`.
  public @Nullable Numeric compactProduct(Numeric other) {
    long product = isCompact() && other.isCompact() ? product(unscaled, other.unscaled) : OVERFLOW;
    return product == OVERFLOW ? null : of(product, scale + other.scale);
  }

  private long unscaledAt(int larger) {
    if (!isCompact() || larger > COMPACT_SCALE_MAX) {
      return OVERFLOW;
    }
    return larger == scale ? unscaled : product(unscaled, POWERS_OF_TEN[larger - scale]);
  }

  private static long product(long a, long b) {
    long low = a * b;
    return Math.multiplyHigh(a, b) == low >> (Long.SIZE - 1) ? low : OVERFLOW;
  }

  public boolean isFinite() {
    return rank == 0;
  }

  public boolean isNan() {
    return rank == 2;
  }

  public boolean isInfinite() {
    return rank == 1 || rank == -1;
  }

  /// Returns the number, which must be finite.
  public BigDecimal decimal() {
    if (!isFinite()) {
      throw new IllegalStateException("not finite: " + this);
    }
    return large == null ? BigDecimal.valueOf(unscaled, scale) : large;
  }

  /// Returns -1, 0 or 1; 1 for `NaN`.
  public int signum() {
    if (large != null) {
      return large.signum();
    }
    return isFinite() ? Long.signum(unscaled) : Math.min(rank, 1);
  }

  public Numeric negate() {
    if (isFinite()) {
      return large == null ? of(-unscaled, scale) : of(large.negate());
    }
    return switch (rank) {
      case 1 -> MINUS_INFINITY;
      case -1 -> INFINITY;
      default -> NAN;
    };
  }

  public double doubleValue() {
    if (isFinite()) {
      return decimal().doubleValue();
    }
    return switch (rank) {
      case 1 -> Double.POSITIVE_INFINITY;
      case -1 -> Double.NEGATIVE_INFINITY;
      default -> Double.NaN;
    };
  }

  @Override
  public int compareTo(Numeric other) {
    if (isFinite() && other.isFinite()) {
      int common = Math.max(scale, other.scale);
      long a = unscaledAt(common);
      long b = other.unscaledAt(common);
      return a == OVERFLOW || b == OVERFLOW
          ? decimal().compareTo(other.decimal())
          : Long.compare(a, b);
    }
    return Integer.compare(rank, other.rank);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Numeric numeric && compareTo(numeric) == 0;
  }

  @Override
  public int hashCode() {
    return isFinite() ? decimal().stripTrailingZeros().hashCode() : rank;
  }

  /// Returns PostgreSQL's text.
  @Override
  public String toString() {
    if (isFinite()) {
      return decimal().toPlainString();
    }
    return switch (rank) {
      case 1 -> "Infinity";
      case -1 -> "-Infinity";
      default -> "NaN";
    };
  }
}
