package io.halcyon.checker.report;

/// One row of a run's timeline, by the histories' clock.
///
/// @param source what it comes from, such as a command
public record Event(long nanos, Kind kind, String source, String text) {
  /// How a row is shown.
  public enum Kind {
    FAULT,
    /// A stall or a failure.
    TROUBLE,
    /// A program's own text.
    OUTPUT,
    NOTE
  }
}
