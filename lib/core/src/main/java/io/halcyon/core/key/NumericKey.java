package io.halcyon.core.key;

import java.math.BigDecimal;

/// A numeric value of a key column: any decimal number, or one of PostgreSQL's special values.
public sealed interface NumericKey {
  /// A number; equal numbers are equal keys whatever their scale.
  record Finite(BigDecimal value) implements NumericKey {
    @Override
    public boolean equals(Object other) {
      return other instanceof Finite finite && value.compareTo(finite.value) == 0;
    }

    @Override
    public int hashCode() {
      return value.stripTrailingZeros().hashCode();
    }
  }

  /// A non-finite value. The constants are in PostgreSQL's sort order.
  enum Special implements NumericKey {
    NEGATIVE_INFINITY,
    POSITIVE_INFINITY,
    NAN
  }

  static NumericKey of(BigDecimal value) {
    return new Finite(value);
  }

  /// PostgreSQL's order: -Infinity, the numbers, Infinity, NaN.
  static int compare(NumericKey left, NumericKey right) {
    if (left instanceof Finite a && right instanceof Finite b) {
      return a.value().compareTo(b.value());
    }
    return Integer.compare(rank(left), rank(right));
  }

  private static int rank(NumericKey key) {
    if (key == Special.NEGATIVE_INFINITY) {
      return 0;
    }
    if (key instanceof Finite) {
      return 1;
    }
    if (key == Special.POSITIVE_INFINITY) {
      return 2;
    }
    return 3;
  }
}
