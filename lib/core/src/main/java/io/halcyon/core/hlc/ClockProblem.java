package io.halcyon.core.hlc;

import io.halcyon.core.config.DurationText;
import java.time.Duration;

/// A problem with a process's clock, reported in logs, readiness checks and `halcyon doctor`.
///
/// @param unready whether the problem makes the process not ready
public record ClockProblem(String what, String advice, boolean unready) {
  /// Formats a clock offset for display, for instance `2h ahead of`.
  public static String offset(long millis) {
    long seconds = Math.round(Math.abs(millis) / 1e3);
    Duration rounded =
        seconds < 600
            ? Duration.ofSeconds(seconds)
            : Duration.ofMinutes(Math.round(seconds / 60.0));
    return DurationText.format(rounded) + (millis < 0 ? " behind" : " ahead of");
  }

  @Override
  public String toString() {
    return what + "; " + advice;
  }
}
