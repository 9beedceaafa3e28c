package io.halcyon.sql.cron;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The times at which a job is due. Immutable.
public sealed interface Schedule {
  /// @throws io.halcyon.sql.error.SqlError 22023 if the text is invalid, 0A000 for `@reboot`
  static Schedule parse(String text) {
    return new ScheduleParser(text).parse();
  }

  /// Returns the first due time after an instant; null if there is none, as for 30 February.
  @Nullable Instant next(Instant after, ZoneId zone);

  /// `N seconds`.
  record Every(Duration interval) implements Schedule {
    @Override
    public Instant next(Instant after, ZoneId zone) {
      return after.plus(interval);
    }
  }

  /// The values of one field of a crontab line.
  ///
  /// @param bits bit n is set if the value n matches
  /// @param wildcard whether the field begins with `*`
  record Field(long bits, boolean wildcard) {
    boolean has(int value) {
      return (bits >>> value & 1) != 0;
    }
  }

  /// The five fields of a crontab line. Sunday is weekday 0.
  record Crontab(Field minutes, Field hours, Field days, Field months, Field weekdays)
      implements Schedule {
    /// The value in {@link #days} that stands for the last day of a month.
    static final int LAST_DAY = 0;

    /// A leap day falls on each weekday within this time.
    private static final int YEARS_MAX = 41;

    @Override
    public @Nullable Instant next(Instant after, ZoneId zone) {
      LocalDate first = LocalDate.ofInstant(after, zone);
      LocalDate end = first.plusYears(YEARS_MAX);
      for (LocalDate day = first; day.isBefore(end); day = day.plusDays(1)) {
        Instant found = matches(day) ? firstOn(day, after, zone) : null;
        if (found != null) {
          return found;
        }
      }
      return null;
    }

    /// As in crontab(5), either kind of day suffices if both are restricted.
    private boolean matches(LocalDate day) {
      boolean ofMonth =
          days.has(day.getDayOfMonth())
              || (days.has(LAST_DAY) && day.getDayOfMonth() == day.lengthOfMonth());
      boolean ofWeek = weekdays.has(day.getDayOfWeek().getValue() % 7);
      return months.has(day.getMonthValue())
          && ((days.wildcard() || weekdays.wildcard()) ? ofMonth && ofWeek : ofMonth || ofWeek);
    }

    /// Local times are not in the order of their instants while an hour repeats, so it takes the
    /// minimum.
    private @Nullable Instant firstOn(LocalDate day, Instant after, ZoneId zone) {
      Instant first = null;
      for (int minute = 0; minute < 24 * 60; minute++) {
        if (hours.has(minute / 60) && minutes.has(minute % 60)) {
          for (Instant each : instantsOf(day.atTime(minute / 60, minute % 60), zone)) {
            if (each.isAfter(after) && (first == null || each.isBefore(first))) {
              first = each;
            }
          }
        }
      }
      return first;
    }

    /// A fixed time of day is due once on a day on which the clocks change. A schedule with a
    /// wildcard follows the clock instead.
    private List<Instant> instantsOf(LocalDateTime time, ZoneId zone) {
      List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
      if (offsets.size() == 1) {
        return List.of(time.toInstant(offsets.getFirst()));
      }
      if (hours.wildcard() || minutes.wildcard()) {
        return offsets.stream().map(time::toInstant).toList();
      }
      ZoneOffsetTransition change = zone.getRules().getTransition(time);
      return List.of(
          change.isGap() ? change.getInstant() : time.toInstant(change.getOffsetBefore()));
    }
  }
}
