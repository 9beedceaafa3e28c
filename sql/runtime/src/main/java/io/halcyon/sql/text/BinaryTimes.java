package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.TimeWithZone;
import java.nio.ByteBuffer;

/// Reads and range-checks dates and times in the binary format, which can encode values that have
/// no text form and that functions do not expect. Stateless.
final class BinaryTimes {
  private static final int ZONE_SECONDS_END = 16 * 3600;

  private BinaryTimes() {}

  static int date(ByteBuffer in) {
    int days = in.getInt();
    require(!Calendar.isFinite(days) || Calendar.isValidDate(days), "date");
    return days;
  }

  static long timestamp(ByteBuffer in) {
    long micros = in.getLong();
    require(!Calendar.isFinite(micros) || Calendar.isValidTimestamp(micros), "timestamp");
    return micros;
  }

  static long time(ByteBuffer in) {
    long micros = in.getLong();
    require(micros >= 0 && micros <= Calendar.MICROS_PER_DAY, "time");
    return micros;
  }

  static TimeWithZone timeWithZone(ByteBuffer in) {
    long micros = time(in);
    int zone = in.getInt();
    if (zone <= -ZONE_SECONDS_END || zone >= ZONE_SECONDS_END) {
      throw new SqlError(
          SqlState.INVALID_TIME_ZONE_DISPLACEMENT, "time zone displacement out of range");
    }
    return new TimeWithZone(micros, zone);
  }

  static Interval interval(ByteBuffer in) {
    long micros = in.getLong();
    int days = in.getInt();
    return new Interval(in.getInt(), days, micros);
  }

  private static void require(boolean inRange, String type) {
    if (!inRange) {
      throw new SqlError(SqlState.DATETIME_FIELD_OVERFLOW, type + " out of range");
    }
  }
}
