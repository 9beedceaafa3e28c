package io.halcyon.backup.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.continuous.Timeline;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PointInTimeParserTest {
  private static long read(String typed) {
    return PointInTimeParser.read(
        typed, Instant.parse("2026-01-31T10:00:00Z"), ZoneId.of("Europe/Berlin"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-01-31T08:00:00Z",
        "2026-01-31 10:00:00.000123+02",
        "2026-01-31 13:30 +05:30",
        "2026-01-31 09:00",
        "9:00",
        "08:00 UTC",
        "yesterday 22:00 -10",
        "17:00 Asia/Tokyo",
        "2 hours ago",
        "120min ago",
        "-2h",
        "1769846400000.0"
      })
  void spellingsOfOneMoment(String typed) {
    assertThat(Timeline.time(read(typed))).isEqualTo("2026-01-31T08:00:00Z");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "2h",
        "2026-01-31",
        "25:00",
        "12:00 Mars",
        "2026-10-25 02:30",
        "1970-01-01 00:00Z",
        "9999-01-01 00:00Z"
      })
  void whatIsUnclearIsRefused(String typed) {
    assertThatThrownBy(() -> read(typed)).hasMessageContaining("not a timestamp: " + typed);
  }
}
