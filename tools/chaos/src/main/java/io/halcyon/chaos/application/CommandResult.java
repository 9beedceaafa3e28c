package io.halcyon.chaos.application;

import io.halcyon.verify.workload.Decision;

/// How one of the user's commands ended. Times are by the run's clock.
///
/// @param ending in words that follow the option's name, such as `exited with code 1`
public record CommandResult(
    Application.Phase phase,
    String command,
    long fromNanos,
    long toNanos,
    Decision decision,
    String ending,
    CommandOutput output) {
  /// Returns whether the command itself went wrong, so that its output matters.
  public boolean hasFailed() {
    return decision == Decision.ANOMALIES
        || (phase == Application.Phase.SETUP && decision != Decision.VALID);
  }

  public String describe() {
    return phase.option() + " " + ending;
  }

  /// Returns the name of the file with its whole output, in the run's directory.
  public String logName() {
    return phase.logName();
  }
}
