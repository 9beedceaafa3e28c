package io.halcyon.sql.kernel;

import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Numeric;
import java.math.BigInteger;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `date_part`: like `EXTRACT`, but in floating point, summed from the parts as PostgreSQL does.
final class FloatParts {
  private static final double SECONDS_PER_YEAR = 365.25 * 86_400;
  private static final double SECONDS_PER_MONTH = 30 * 86_400.0;

  private FloatParts() {}

  /// Converts a field that was extracted from a value with a time.
  ///
  /// @param time the value's time in microseconds, which supplies the seconds
  static @Nullable Double of(String written, @Nullable Numeric part, long time) {
    if (part == null) {
      return null;
    }
    long inMinute = time % Calendar.MICROS_PER_MINUTE;
    long seconds = inMinute / Calendar.MICROS_PER_SECOND;
    double fraction = inMinute % Calendar.MICROS_PER_SECOND;
    return switch (unit(written)) {
      case SECOND -> seconds + fraction / 1_000_000.0;
      case MILLISECOND -> seconds * 1000.0 + fraction / 1000.0;
      case null, default -> (Double) part.doubleValue();
    };
  }

  /// Converts a field that was extracted from a timestamp.
  ///
  /// @param local the timestamp in the session's zone
  static @Nullable Double ofTimestamp(String written, @Nullable Numeric part, long local) {
    if (part == null || !part.isFinite()) {
      return DateTimeFunctions.asDouble(part);
    }
    long time = Calendar.timeOfDay(local);
    return switch (written.toLowerCase(Locale.ROOT)) {
      case "epoch" -> epochMicros(part) / 1_000_000.0;
      case "julian", "jd", "j" -> {
        long seconds = time / Calendar.MICROS_PER_SECOND;
        double fraction = time % Calendar.MICROS_PER_SECOND / 1_000_000.0;
        yield Calendar.julian(Calendar.day(local)) + (seconds + fraction) / 86_400;
      }
      default -> of(written, part, time);
    };
  }

  /// PostgreSQL shifts the epoch as an integer while that fits, and beyond that as a float.
  private static double epochMicros(Numeric seconds) {
    BigInteger micros = seconds.decimal().movePointRight(6).toBigInteger();
    long shift = Calendar.EPOCH_SECONDS * Calendar.MICROS_PER_SECOND;
    return micros.bitLength() < Long.SIZE
        ? micros.doubleValue()
        : micros.subtract(BigInteger.valueOf(shift)).doubleValue() + (double) shift;
  }

  private static io.halcyon.sql.text.@Nullable IntervalUnits unit(String written) {
    return io.halcyon.sql.text.IntervalUnits.find(written.toLowerCase(Locale.ROOT));
  }

  static boolean isEpoch(String unit) {
    return unit.equalsIgnoreCase("epoch");
  }

  /// Returns the length of an interval in seconds.
  static double epoch(Interval span) {
    int years = span.months() / 12;
    double seconds = span.micros() / 1_000_000.0;
    seconds += SECONDS_PER_YEAR * years;
    seconds += SECONDS_PER_MONTH * (span.months() % 12);
    return seconds + 86_400.0 * span.days();
  }
}
