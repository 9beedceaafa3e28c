package io.halcyon.sql.aggregate;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;

/// The count and sum of floats, and the deviations from which Youngs and Cramer (1971) update sums
/// of squares and products in one pass. A value that is not finite has the deviation NaN, which
/// makes those sums NaN. Not thread-safe.
final class RunningSum {
  private double count;
  private double sum;

  double count() {
    return count;
  }

  double sum() {
    return sum;
  }

  double mean() {
    return sum / count;
  }

  /// Adds a value, and returns its distance from the new mean times the new count.
  double add(double value) {
    sum = Double.isFinite(sum) && Double.isFinite(value) ? checked(sum + value) : sum + value;
    count++;
    return value * count - sum;
  }

  /// Returns the divisor for a product of two deviations of the last value.
  double divisor() {
    return count * Math.max(1, count - 1);
  }

  /// Adds the values of another sum, and returns the distance of the two means; 0 if either is
  /// empty.
  double merge(double otherCount, double otherSum) {
    double distance = count == 0 || otherCount == 0 ? 0 : mean() - otherSum / otherCount;
    count += otherCount;
    sum += otherSum;
    return distance;
  }

  /// @throws SqlError 22003 if a result of finite values is infinite
  static double checked(double result) {
    if (Double.isInfinite(result)) {
      throw new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: overflow");
    }
    return result;
  }
}
