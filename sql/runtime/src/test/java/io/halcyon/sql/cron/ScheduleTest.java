package io.halcyon.sql.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.error.SqlError;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private static String times(String schedule, String after, ZoneId zone, int count) {
    List<String> times = new ArrayList<>();
    Instant at = OffsetDateTime.parse(after).toInstant();
    while (times.size() < count) {
      at = Objects.requireNonNull(Schedule.parse(schedule).next(at, zone));
      times.add(OffsetDateTime.ofInstant(at, zone).toString());
    }
    return String.join(" ", times);
  }

  /// The start is a Friday.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          * * * * *          | 2027-01-08T10:01Z 2027-01-08T10:02Z
          */25 * * * *       | 2027-01-08T10:25Z 2027-01-08T10:50Z
          */100 * * * *      | 2027-01-08T11:00Z 2027-01-08T12:00Z
          1-5/4,7 10 * * *   | 2027-01-08T10:01Z 2027-01-08T10:05Z
          30 3 * * 6         | 2027-01-09T03:30Z 2027-01-16T03:30Z
          0 0 * * 7          | 2027-01-10T00:00Z 2027-01-17T00:00Z
          0 0 * FEB-mar Mon  | 2027-02-01T00:00Z 2027-02-08T00:00Z
          0 0 13 * fri       | 2027-01-13T00:00Z 2027-01-15T00:00Z
          0 0 */2 * fri      | 2027-01-15T00:00Z 2027-01-29T00:00Z
          0 12 $ * *         | 2027-01-31T12:00Z 2027-02-28T12:00Z
          0 0 29 2 *         | 2028-02-29T00:00Z 2032-02-29T00:00Z
          @hourly            | 2027-01-08T11:00Z 2027-01-08T12:00Z
          @daily             | 2027-01-09T00:00Z 2027-01-10T00:00Z
          @weekly            | 2027-01-10T00:00Z 2027-01-17T00:00Z
          @monthly           | 2027-02-01T00:00Z 2027-03-01T00:00Z
          @yearly            | 2028-01-01T00:00Z 2029-01-01T00:00Z
          1 second           | 2027-01-08T10:00:01Z 2027-01-08T10:00:02Z
          59 SECONDS         | 2027-01-08T10:00:59Z 2027-01-08T10:01:58Z
          """)
  void namesItsNextTimes(String schedule, String expected) {
    assertThat(times(schedule, "2027-01-08T10:00Z", ZoneOffset.UTC, 2)).isEqualTo(expected);
  }

  @Test
  void aDayThatDoesNotExistIsNeverDue() {
    assertThat(Schedule.parse("0 0 30 2 *").next(Instant.EPOCH, ZoneOffset.UTC)).isNull();
  }

  @Test
  void aFixedTimeIsDueOnceWhenTheClocksChange() {
    assertThat(times("30 2 * * *", "2027-03-27T12:00Z", BERLIN, 2))
        .isEqualTo("2027-03-28T03:00+02:00 2027-03-29T02:30+02:00");
    assertThat(times("30 2 * * *", "2027-10-30T12:00Z", BERLIN, 2))
        .isEqualTo("2027-10-31T02:30+02:00 2027-11-01T02:30+01:00");
  }

  @Test
  void aWildcardKeepsItsPeriodWhenTheClocksChange() {
    assertThat(times("*/30 * * * *", "2027-10-31T02:00+02:00", BERLIN, 3))
        .isEqualTo("2027-10-31T02:30+02:00 2027-10-31T02:00+01:00 2027-10-31T02:30+01:00");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", "* * * *", "* * * * * *", "60 * * * *", "* 24 * * *", "* * 0 * *", "* * 32 * *",
        "* * * 0 *", "* * * * 8", "5-1 * * * *", "*/0 * * * *", "5/10 * * * *", "1, * * * *",
        "* * * january *", "mon * * * *", "$ * * * *", "? * * * *", "@DAILY", "0 seconds",
        "60 seconds", "5 minutes", "99999999999 * * * *"
      })
  void refusesAMistake(String schedule) {
    assertThatThrownBy(() -> Schedule.parse(schedule))
        .isInstanceOf(SqlError.class)
        .hasMessage("invalid schedule: " + schedule);
  }
}
