package io.halcyon.core.hlc;

/// What a process says of its clocks.
///
/// @param wallMillis its machine's wall clock, unchecked
/// @param timeMillis the cluster time if it is `checked`; otherwise the earliest time at which its
///   stored clock bound lets it go on
/// @param checked whether it has compared its clock with others since its start
public record ClockReading(long wallMillis, long timeMillis, boolean checked) {
  /// Returns what it would read so much later.
  public ClockReading after(long millis) {
    return new ClockReading(wallMillis + millis, timeMillis + (checked ? millis : 0), checked);
  }
}
