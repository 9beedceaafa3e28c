package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.SettingUnits;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A kind of limit that a superuser sets for a database or a role. Limits are stored among the
/// settings of their holder, so dumps and backups carry them.
///
/// Values are in bytes, milliseconds or counts. As text, sizes without a unit are in kB, as
/// PostgreSQL has them.
public enum Limit {
  WEIGHT("halcyon.weight", "", 1, 10_000),
  STORED_BYTES("halcyon.max_stored_bytes", "kB", 0, 1L << 50),
  MEMORY("halcyon.max_memory", "kB", 1_024, 1L << 50),
  TEMPORARY_BYTES("temp_file_limit", "kB", 0, Integer.MAX_VALUE),
  OBJECTS("halcyon.max_objects", "", 0, Integer.MAX_VALUE),
  STATEMENT_MILLIS("halcyon.max_statement_time", "ms", 1, Integer.MAX_VALUE);

  /// The value of a limit that is not set.
  public static final long NONE = Long.MAX_VALUE;

  /// The weight of a database or role that has none.
  public static final int DEFAULT_WEIGHT = 100;

  /// The text of {@link #NONE}.
  private static final String OFF = "-1";

  public static final List<Limit> ALL = List.of(values());

  private final String setting;
  private final String unit;
  private final long min;
  private final long max;

  Limit(String setting, String unit, long min, long max) {
    this.setting = setting;
    this.unit = unit;
    this.min = min;
    this.max = max;
  }

  /// Returns the limit with a case-insensitive setting name, or null.
  public static @Nullable Limit named(String setting) {
    for (Limit limit : ALL) {
      if (limit.setting.equalsIgnoreCase(setting)) {
        return limit;
      }
    }
    return null;
  }

  public String setting() {
    return setting;
  }

  /// Returns the value that a text stands for; {@link #NONE} for -1.
  ///
  /// @throws SqlError 22023 if it is invalid
  public long parse(String text) {
    Long value = tryParse(text);
    if (value == null) {
      throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "invalid value for parameter \"%s\": \"%s\"".formatted(setting, text))
          .withHint(
              "Give a value from %s to %s, or use RESET to remove the limit."
                  .formatted(format(min * scale()), format(max * scale())));
    }
    return value;
  }

  private @Nullable Long tryParse(String text) {
    BigDecimal exact = SettingUnits.parse(text, unit);
    if (exact == null) {
      return null;
    }
    BigDecimal whole = exact.setScale(0, RoundingMode.HALF_EVEN);
    if (whole.compareTo(new BigDecimal(OFF)) == 0) {
      return NONE;
    }
    return whole.compareTo(BigDecimal.valueOf(min)) < 0
            || whole.compareTo(BigDecimal.valueOf(max)) > 0
        ? null
        : whole.longValue() * scale();
  }

  private long scale() {
    return unit.equals("kB") ? 1_024 : 1;
  }

  /// Returns the value in stored settings, or {@link #NONE}. Release 0.4.0 stored any text under
  /// these names, so an invalid one counts as absent.
  public long in(Map<String, String> settings) {
    for (Map.Entry<String, String> each : settings.entrySet()) {
      if (setting.equalsIgnoreCase(each.getKey())) {
        Long value = tryParse(each.getValue());
        return value == null ? NONE : value;
      }
    }
    return NONE;
  }

  /// Returns a value as a number in the setting's unit.
  public String plain(long value) {
    return value == NONE ? OFF : Long.toString(value / scale());
  }

  /// Returns a value as `SHOW` has it, such as `10GB`.
  public String format(long value) {
    return SettingUnits.format(plain(value), unit);
  }
}
