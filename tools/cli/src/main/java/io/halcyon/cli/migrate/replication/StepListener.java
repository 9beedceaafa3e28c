package io.halcyon.cli.migrate.replication;

/// Receives the progress of a command.
public interface StepListener {
  /// A step has begun.
  void step(String description);

  /// The current step has processed this many rows.
  ///
  /// @param fraction from 0 to 1; negative if it is not known
  void rows(long count, double fraction);
}
