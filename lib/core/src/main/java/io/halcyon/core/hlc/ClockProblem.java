package io.halcyon.core.hlc;

import io.halcyon.core.config.DurationText;
import java.time.Duration;

/// What is wrong with a process's clock, for logs, readiness and `halcyon doctor`.
///
/// @param unready whether the process is not ready because of it
public record ClockProblem(String what, String advice, boolean unready) {
  /// Returns a difference of clocks as people read it, for instance `2h ahead of`.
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
