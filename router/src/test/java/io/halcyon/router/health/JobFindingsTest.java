package io.halcyon.router.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.router.admin.Finding;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.router.health.JobStatus.Job;
import io.halcyon.router.health.JobStatus.Schedule;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobFindingsTest {
  @ParameterizedTest
  @CsvSource({
    "feed, running, '', 5, , 0, 300",
    "feed, running, '', 6, WARNING, 0, 360",
    "feed, running, secret, 0, WARNING, 1, 0",
    "feed, paused, secret, 60, NOTICE, 0, 0",
    "recurring backup, running, '', 600, , 0, 0",
    "recurring backup, running, secret, 600, WARNING, 1, 0",
    "backup, failed, secret, 1559, WARNING, 1, 0",
    "backup, failed, secret, 1561, NOTICE, 0, 0"
  })
  void findingsAndGaugesAgree(
      String kind,
      String state,
      String error,
      int minutes,
      @Nullable Severity severity,
      int failing,
      int feedLag) {
    Duration time = Duration.ofMinutes(minutes);
    var status =
        new JobStatus(List.of(new Job(7, kind, "secret", state, error, time, time)), List.of());

    for (Audience audience : Audience.values()) {
      assertThat(JobFindings.of(status, audience))
          .allMatch(each -> each.toString().contains("secret") == (audience == Audience.OPERATOR))
          .extracting(Finding::severity)
          .containsExactlyElementsOf(Stream.ofNullable(severity).toList());
    }
    assertThat(status.failingBackups() + status.failingFeeds()).isEqualTo(failing);
    assertThat(status.feedLagSeconds()).isEqualTo(feedLag);
  }

  @Test
  void overdueSchedulesAreListedUpToALimit() {
    var overdue = new Schedule("secret", 1, "secret", 0, "", Duration.ofMinutes(6));
    var status = new JobStatus(List.of(), Collections.nCopies(50, overdue));

    List<Finding> findings = JobFindings.of(status, Audience.PUBLIC);

    assertThat(findings).hasSize(21).asString().doesNotContain("secret");
    assertThat(findings.getFirst().what()).isEqualTo("a run has been due for 6 min");
    assertThat(findings.getLast().what()).isEqualTo("30 more are not listed");
  }
}
