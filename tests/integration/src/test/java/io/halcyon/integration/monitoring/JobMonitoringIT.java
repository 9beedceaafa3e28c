package io.halcyon.integration.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.client.SqlException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.PrometheusText;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.function.DoublePredicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Backups, feeds and schedules in trouble, as the metrics, `doctor` and the console show them.
@Timeout(300)
@Tag("environment") // needs a browser
class JobMonitoringIT {
  private static Path files;
  private static EmbeddedCluster cluster;
  private static ConsoleBrowser browser;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    files = directory;
    var destinations = DestinationsConfig.of(Map.of("files", directory.toString()));
    cluster =
        Halcyon.cluster(1)
            .shards(1)
            .routerSettings(config -> config.withDestinations(destinations))
            .start();
    sql("CREATE TABLE orders AS SELECT generate_series(1, 10) AS id");
    browser = new ConsoleBrowser();
    browser.open("http://" + cluster.routerHttpAddress() + "/#jobs", "none");
  }

  @AfterAll
  static void close() {
    browser.close();
    cluster.close();
  }

  private static void sql(String statement) {
    cluster.client().sql().update(statement);
  }

  private static Run halcyon(String words) {
    return Run.halcyon(List.of((words + " --router=" + cluster.routerAddress()).split(" ")));
  }

  private static double gauge(String name) throws IOException, InterruptedException {
    return PrometheusText.of(cluster.routerHttpAddress()).value("halcyon_router_" + name);
  }

  private static void awaitGauge(String name, DoublePredicate wanted) throws Exception {
    var _ = Eventually.matches(name, () -> gauge(name), wanted::test);
  }

  @Test
  void aMissingBackupAndAFailedOneAreReportedUntilItIsRepeated() throws Exception {
    assertThat(gauge("backup_missing")).isOne();
    assertThat(halcyon("doctor").out()).contains("no backup of the whole cluster");

    Path obstacle = Files.writeString(files.resolve("blocked"), "");
    assertThatThrownBy(() -> sql("BACKUP TO files 'blocked/one'")).isInstanceOf(SqlException.class);
    awaitGauge("backup_jobs_failing", count -> count == 1);
    Run doctor = halcyon("doctor");
    assertThat(doctor.out())
        .containsPattern("warning +backup job \\d+ to files/blocked/one: it has failed: ");
    assertThat(doctor.code()).isOne();
    browser.awaitMatch(
        "job-list",
        "backup failed [a-z ]+ \\(\\w{5}\\); SHOW JOBS has the message files/blocked/one");

    Files.delete(obstacle);
    sql("BACKUP TO files 'blocked/one'");
    awaitGauge("backup_jobs_failing", count -> count == 0);
    awaitGauge("backup_missing", missing -> missing == 0);
    assertThat(halcyon("doctor").out()).doesNotContain("backup job", "no backup");
    browser.awaitText("job-list", "backup succeeded files/blocked/one");
  }

  @Test
  void aBlockedFeedLagsEvenOnARouterThatNeverRanIt() throws Exception {
    String feed =
        "CREATE FEED FOR TABLE orders TO files 'feed' WITH (resolved = '50ms', file_time = '50ms')";
    int job = cluster.client().sql().query(feed).getFirst().getInt("job_id");
    browser.awaitMatch("job-list", job + " feed running files/feed .* behind");
    Eventually.holds("the feed's folder", () -> Files.exists(files.resolve("feed/position.json")));

    // Without this file, the next router does not recognize the directory.
    cluster.stopRouter();
    Path marker = files.resolve(".halcyon-destination");
    Path aside = Files.move(marker, files.resolve("aside"));
    cluster.startRouter();
    try {
      awaitGauge("feed_jobs_failing", count -> count == 1);
      double lag = gauge("feed_jobs_lag_seconds");
      awaitGauge("feed_jobs_lag_seconds", later -> later > lag);
      assertThat(halcyon("doctor").out())
          .contains("feed job " + job + " to files/feed: it is retrying after an error: ");
      browser.awaitText("job-list", job + " feed retrying its router cannot use the destination");
    } finally {
      Files.move(aside, marker, StandardCopyOption.REPLACE_EXISTING);
    }
    sql("CANCEL JOB " + job);
    awaitGauge("feed_jobs_failing", count -> count == 0);
    awaitGauge("feed_jobs_lag_seconds", lag -> lag == 0);
  }

  @Test
  void aFailingScheduleIsReportedUntilARunSucceeds() throws Exception {
    sql("CREATE EXTENSION pg_cron");
    sql("SELECT cron.schedule('<img src=x>', '1 second', 'TABLE later')");
    awaitGauge("schedules_failing", count -> count == 1);
    assertThat(halcyon("doctor").out())
        .containsPattern(
            "\\(<img src=x>\\) in database halcyon: its last .* undefined table \\(42P01\\)");
    browser.awaitMatch("schedule-list", "<img src=x> .* did not succeed undefined table");
    browser.screenshots();

    sql("CREATE TABLE later ()");
    awaitGauge("schedules_failing", count -> count == 0);
    browser.awaitText("schedule-list", "no failure");
    sql("DROP EXTENSION pg_cron");
  }
}
