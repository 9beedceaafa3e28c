package io.halcyon.core.hlc;

/// The clock values that a process reports.
///
/// @param wallMillis the machine's wall clock, unchecked
/// @param timeMillis the cluster time if `checked`; otherwise the earliest time at which the
///   persisted clock bound lets the process resume
/// @param checked whether the process has compared its clock with its peers since it started
public record ClockReading(long wallMillis, long timeMillis, boolean checked) {
  /// Returns this reading extrapolated by `millis`.
  public ClockReading after(long millis) {
    return new ClockReading(wallMillis + millis, timeMillis + (checked ? millis : 0), checked);
  }
}
