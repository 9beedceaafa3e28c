package io.halcyon.sql.numeric;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;

/// The errors that many functions share.
public final class Failures {
  private Failures() {}

  public static SqlError divisionByZero() {
    return new SqlError(SqlState.DIVISION_BY_ZERO, "division by zero");
  }

  /// Of integers, dates and intervals: `integer out of range`.
  public static SqlError outOfRange(String what) {
    return new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, what + " out of range");
  }

  public static SqlError floatOverflow() {
    return new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: overflow");
  }

  public static SqlError floatUnderflow() {
    return new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: underflow");
  }

  public static SqlError invalidParameter(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  public static SqlError datetimeOutOfRange(String what) {
    return new SqlError(SqlState.DATETIME_FIELD_OVERFLOW, what + " out of range");
  }
}
