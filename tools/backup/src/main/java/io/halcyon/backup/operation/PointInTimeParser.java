package io.halcyon.backup.operation;

import io.halcyon.core.config.DurationText;
import io.halcyon.core.hlc.HlcTimestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses points in time that users write. Stateless.
public final class PointInTimeParser {
  public static final String HELP =
      "'2026-01-31 12:00:00+01', '12:00 UTC', '10 minutes ago' or 1764000000000.3; without a zone, this machine's.";

  private static final Pattern TIMESTAMP = Pattern.compile("\\d+(\\.\\d+)?");
  private static final Pattern AGO =
      Pattern.compile(
          "(-)?(\\d{1,6}) *(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)( +ago)?",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern CLOCK =
      Pattern.compile(
          "(?:(\\d{4}-\\d\\d-\\d\\d|today|yesterday)[T ] *)?(\\d\\d?)(:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?) *(\\S*)");

  private PointInTimeParser() {}

  /// Returns a positive packed timestamp.
  ///
  /// @throws IllegalArgumentException if the text is not a valid time; the message is for the user
  public static long read(String typed, Instant now, ZoneId local) {
    String text = typed.strip();
    try {
      if (TIMESTAMP.matcher(text).matches()) {
        // 0 would mean the latest timestamp.
        return Math.max(1, HlcTimestamp.parse(text).packed());
      }
      long millis = instant(text, now, local).toEpochMilli();
      if (millis < 1 || millis > HlcTimestamp.millisOf(HlcTimestamp.MAX_PACKED)) {
        throw new DateTimeException("the year is out of range");
      }
      return HlcTimestamp.packMillis(millis);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "not a timestamp: %s (%s). Write %s".formatted(typed, e.getMessage(), HELP), e);
    }
  }

  private static Instant instant(String text, Instant now, ZoneId local) {
    Matcher ago = AGO.matcher(text);
    if (ago.matches() && (ago.group(1) == null) != (ago.group(4) == null)) {
      return now.minus(
          DurationText.parse(ago.group(2) + Character.toLowerCase(ago.group(3).charAt(0))));
    }
    Matcher clock = CLOCK.matcher(text);
    if (!clock.matches()) {
      throw new DateTimeException("it has no time of day");
    }
    ZoneId zone =
        clock.group(4).isEmpty() ? local : ZoneId.of(clock.group(4), Map.of("utc", "UTC"));
    LocalDate today = LocalDate.ofInstant(now, zone);
    LocalDate date =
        switch (Objects.requireNonNullElse(clock.group(1), "today")) {
          case "today" -> today;
          case "yesterday" -> today.minusDays(1);
          default -> LocalDate.parse(clock.group(1));
        };
    String hour = clock.group(2).length() == 1 ? "0" + clock.group(2) : clock.group(2);
    LocalDateTime time = date.atTime(LocalTime.parse(hour + clock.group(3)));
    if (zone.getRules().getValidOffsets(time).size() != 1) {
      throw new DateTimeException("the clocks of " + zone + " change then, so it needs an offset");
    }
    return time.atZone(zone).toInstant();
  }
}
