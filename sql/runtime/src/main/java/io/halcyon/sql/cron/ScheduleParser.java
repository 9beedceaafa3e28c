package io.halcyon.sql.cron;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.cron.Schedule.Crontab;
import io.halcyon.sql.cron.Schedule.Field;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the text of one {@link Schedule}. It refuses two mistakes that `pg_cron` accepts: fields
/// after the fifth, and a descending range.
record ScheduleParser(String text) {
  private static final int LENGTH_MAX = 1_000;
  private static final Pattern INTERVAL = Pattern.compile("(?i)(\\d{1,9})\\s*seconds?");
  private static final Pattern ITEM =
      Pattern.compile("(?:\\*|(?<from>\\w+)(?:-(?<to>\\w+))?)(?:/(?<step>\\d{1,9}))?");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");
  private static final int SUNDAY = 7;

  private static final Map<String, String> SHORTHANDS =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");

  /// @param names of the values from `min` on
  private record Range(String unit, int min, int max, List<String> names) {}

  private static final Range MINUTE = new Range("minute", 0, 59, List.of());
  private static final Range HOUR = new Range("hour", 0, 23, List.of());
  private static final Range DAY = new Range("day of the month", 1, 31, List.of());
  private static final Range MONTH =
      new Range(
          "month", 1, 12, List.of("jan feb mar apr may jun jul aug sep oct nov dec".split(" ", -1)));
  private static final Range WEEKDAY =
      new Range("day of the week", 0, SUNDAY, List.of("sun mon tue wed thu fri sat".split(" ", -1)));

  Schedule parse() {
    if (text.length() > LENGTH_MAX) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "invalid schedule: longer than %d characters".formatted(LENGTH_MAX));
    }
    String line = text.strip();
    if (line.equals("@reboot") || line.equals("@restart")) {
      throw SqlError.unsupported("the schedule " + line)
          .withHint("A cluster does not start as a whole. Use a time or an interval.");
    }
    Matcher interval = INTERVAL.matcher(line);
    if (interval.matches()) {
      int seconds = Integer.parseInt(interval.group(1));
      if (seconds < 1 || seconds > 59) {
        throw invalid("An interval has 1 to 59 seconds.");
      }
      return new Schedule.Every(Duration.ofSeconds(seconds));
    }
    String[] fields = SHORTHANDS.getOrDefault(line, line).split("\\s+", -1);
    if (fields.length != 5) {
      throw invalid("Expected 5 fields, found %d.".formatted(line.isEmpty() ? 0 : fields.length));
    }
    Field weekdays = field(fields[4], WEEKDAY);
    return new Crontab(
        field(fields[0], MINUTE),
        field(fields[1], HOUR),
        field(fields[2], DAY),
        field(fields[3], MONTH),
        new Field(weekdays.bits() | (weekdays.bits() >>> SUNDAY), weekdays.wildcard()));
  }

  private Field field(String list, Range range) {
    long bits = 0;
    for (String item : list.split(",", -1)) {
      bits |= range.equals(DAY) && item.equals("$") ? 1L << Crontab.LAST_DAY : bits(item, range);
    }
    return new Field(bits, list.startsWith("*"));
  }

  private long bits(String item, Range range) {
    Matcher parts = ITEM.matcher(item);
    if (!parts.matches()) {
      throw notOf(range, item);
    }
    String from = parts.group("from");
    String to = parts.group("to");
    String every = parts.group("step");
    int first = from == null ? range.min() : value(from, range);
    int last = from == null ? range.max() : to == null ? first : value(to, range);
    int step = every == null ? 1 : Integer.parseInt(every);
    if (step == 0 || (every != null && from != null && to == null)) {
      throw invalid("The step in \"%s\" must be positive, and follow * or a range.".formatted(item));
    }
    if (first > last) {
      throw invalid("The range \"%s\" is descending.".formatted(item));
    }
    long bits = 0;
    for (int value = first; value <= last; value += step) {
      bits |= 1L << value;
    }
    return bits;
  }

  private int value(String word, Range range) {
    int value =
        NUMBER.matcher(word).matches()
            ? Integer.parseInt(word)
            : range.min() + range.names().indexOf(word.toLowerCase(Locale.ROOT));
    if (value < range.min() || value > range.max()) {
      throw notOf(range, word);
    }
    return value;
  }

  private SqlError notOf(Range range, String word) {
    return invalid(
        "\"%s\" is not a valid %s (%d to %d)."
            .formatted(word, range.unit(), range.min(), range.max()));
  }

  private SqlError invalid(String detail) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, "invalid schedule: " + text)
        .withDetail(detail)
        .withHint("Use five fields such as '30 3 * * 6', '@daily', or '10 seconds'.");
  }
}
