package io.halcyon.bench.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.bench.cluster.Waits;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class PartRunnerTest {
  private final StringWriter out = new StringWriter();
  private final Report report = new Report(new PrintWriter(out));

  private PartRunner runner(Duration limit) {
    return new PartRunner(
        report, new PrintWriter(new StringWriter()), Path.of("halcyon"), Path.of("unused"), limit);
  }

  @Test
  void aFailedPartIsReportedAndTheNextOneRuns() throws InterruptedException {
    try (PartRunner runner = runner(Waits.TIMEOUT)) {
      runner.alone(
          "first",
          () -> {
            throw new SQLException("refused");
          });
      runner.alone(
          "second", () -> report.figure("commit", 250, "ms", Report.Target.atMost(250), ""));
    }

    assertThat(report.finish()).isEqualTo(1);
    assertThat(out.toString())
        .containsPattern("first .* FAILED .*refused")
        .contains("1 targets met, 0 missed, 1 parts failed");
  }

  @Test
  void aPartThatHangsFails() throws InterruptedException {
    try (PartRunner runner = runner(Duration.ZERO)) {
      runner.alone("stuck", new CountDownLatch(1)::await);
    }

    assertThat(out.toString()).containsPattern("stuck .* FAILED .*not finished");
  }

  @Test
  void aMissedTargetIsNotAFailure() {
    report.figure("delete", 10.1, "x", Report.Target.atMost(10), "");

    assertThat(report.finish()).isEqualTo(3);
    assertThat(out.toString()).containsPattern("delete .* 10.1 x .*<= 10 x .* MISSED");
  }
}
