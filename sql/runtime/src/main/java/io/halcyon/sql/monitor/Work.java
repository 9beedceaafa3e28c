package io.halcyon.sql.monitor;

import java.util.function.LongBinaryOperator;

/// An amount of a tenant's work.
///
/// @param statements the statements and key-value calls that have begun
/// @param failed those that ended with an error
/// @param nanos their time at the router, including waits
/// @param spilledBytes the bytes written to temporary files
public record Work(
    long statements, long failed, long nanos, long rowsRead, long rowsWritten, long spilledBytes) {
  public static final Work NONE = new Work(0, 0, 0, 0, 0, 0);

  public Work plus(Work other) {
    return combine(other, Long::sum);
  }

  /// Never negative: a running statement's time may have been read just after it stopped its clock.
  Work since(Work earlier) {
    return combine(earlier, (now, then) -> Math.max(0, now - then));
  }

  Work times(double factor) {
    return combine(NONE, (value, _) -> Math.round(value * factor));
  }

  private Work combine(Work other, LongBinaryOperator operator) {
    return new Work(
        operator.applyAsLong(statements, other.statements),
        operator.applyAsLong(failed, other.failed),
        operator.applyAsLong(nanos, other.nanos),
        operator.applyAsLong(rowsRead, other.rowsRead),
        operator.applyAsLong(rowsWritten, other.rowsWritten),
        operator.applyAsLong(spilledBytes, other.spilledBytes));
  }
}
