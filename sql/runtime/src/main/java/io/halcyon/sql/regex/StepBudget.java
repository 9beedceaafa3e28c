package io.halcyon.sql.regex;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.error.SqlError;

/// Limits the number of steps of one match. Not thread-safe.
final class StepBudget {
  private static final long STEPS_MAX = 200_000_000L;
  private static final long STEPS_UNREPORTED = 256;

  private long left = STEPS_MAX;
  private long leftAtCheck = STEPS_MAX;

  void spend(long steps) {
    left -= steps;
    if (leftAtCheck - left >= STEPS_UNREPORTED) {
      CancellationCheck.afterSteps(leftAtCheck - left);
      leftAtCheck = left;
    }
    if (left < 0) {
      throw new SqlError(
          SqlState.STATEMENT_TOO_COMPLEX, "regular expression takes too many steps on this text");
    }
  }
}
