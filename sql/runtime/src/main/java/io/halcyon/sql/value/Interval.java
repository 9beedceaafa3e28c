package io.halcyon.sql.value;

import org.jspecify.annotations.Nullable;

/// A value of type `interval`. As in PostgreSQL, intervals compare by length, with a month as 30
/// days and a day as 24 hours.
public record Interval(int months, int days, long micros) implements Comparable<Interval> {
  public static final Interval ZERO = new Interval(0, 0, 0);
  private static final long MICROS_PER_DAY = 86_400_000_000L;

  /// Returns the length in days, rounded down. The length in microseconds may not fit a `long`.
  private long wholeDays() {
    return 30L * months + days + Math.floorDiv(micros, MICROS_PER_DAY);
  }

  private long restMicros() {
    return Math.floorMod(micros, MICROS_PER_DAY);
  }

  @Override
  public int compareTo(Interval other) {
    int byDays = Long.compare(wholeDays(), other.wholeDays());
    return byDays != 0 ? byDays : Long.compare(restMicros(), other.restMicros());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Interval interval && compareTo(interval) == 0;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(wholeDays() * MICROS_PER_DAY + restMicros());
  }
}
