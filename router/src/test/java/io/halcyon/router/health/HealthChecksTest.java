package io.halcyon.router.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.router.history.RecordedBackups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthChecksTest {
  private static final long NOW = 1_800_000_000_000L;

  /// Returns the findings about a continuous backup, of a cluster whose router has reached no node.
  private static List<Finding> backup(Duration lag, boolean protects, Audience audience) {
    long timestamp = HlcTimestamp.packMillis(NOW - lag.toMillis());
    var history =
        HistoryState.newBuilder()
            .addBackups(
                BackupRecord.newBuilder()
                    .setPlace("/secret")
                    .setTimestamp(timestamp)
                    .setContinuous(true));
    if (protects) {
      history.addProtections(HistoryProtection.newBuilder().setName("backup /secret"));
    }
    var cluster = GetClusterResponse.newBuilder().setNowMillis(NOW);
    cluster.getStateBuilder().setHistory(history);
    return HealthChecks.run(cluster.build(), audience, _ -> List.of()).stream()
        .filter(finding -> finding.where().startsWith("backup"))
        .toList();
  }

  @Test
  void aContinuousBackupThatLagsIsAWarningUntilItIsRetired() {
    assertThat(backup(Duration.ofSeconds(119), true, Audience.OPERATOR)).isEmpty();
    assertThat(backup(Duration.ofMinutes(3), true, Audience.OPERATOR))
        .singleElement()
        .returns(Severity.WARNING, Finding::severity)
        .asString()
        .contains("/secret", "is 3 min behind");
    assertThat(backup(Duration.ofMinutes(3), true, Audience.PUBLIC))
        .singleElement()
        .returns(Severity.WARNING, Finding::severity)
        .asString()
        .doesNotContain("secret");
    assertThat(backup(Duration.ofMinutes(3), false, Audience.OPERATOR)).isEmpty();
  }

  @Test
  void anOldNewestBackupIsANotice() {
    assertThat(backup(Duration.ofHours(27), false, Audience.OPERATOR))
        .singleElement()
        .returns(Severity.NOTICE, Finding::severity)
        .returns("the newest backup is 27 h 0 min old", Finding::what);
  }

  private static BackupRecord.Builder taken(String place, Duration age) {
    return BackupRecord.newBuilder()
        .setPlace(place)
        .setTimestamp(HlcTimestamp.packMillis(NOW - age.toMillis()));
  }

  @ParameterizedTest
  @CsvSource({
    "1, 5, true, ",
    "1, 7, true, WARNING",
    "60, 119, true, ",
    "60, 121, true, WARNING",
    "10080, 10199, true, ",
    "10080, 10201, true, WARNING",
    "60, 121, false, ",
    "60, 1561, false, NOTICE"
  })
  void aRecurringBackupIsJudgedByItsOwnIntervalUntilItIsRetired(
      int everyMinutes, int ageMinutes, boolean protects, @Nullable Severity severity) {
    var history =
        HistoryState.newBuilder()
            .addBackups(
                taken("/b", Duration.ofMinutes(ageMinutes))
                    .setIntervalMillis(everyMinutes * 60_000L));
    if (protects) {
      history.addProtectionsBuilder().setName("backup /b");
    }

    assertThat(
            BackupFindings.of(history.build(), NOW, Audience.OPERATOR).stream()
                .map(Finding::severity))
        .containsExactlyElementsOf(Stream.ofNullable(severity).toList());
    assertThat(new RecordedBackups(history.build(), NOW).overdue())
        .hasSize(severity == null ? 0 : 1);
  }

  @Test
  void aBackupOfOneDatabaseHidesNeitherAMissingNorAnOldOne() {
    var history =
        HistoryState.newBuilder().addBackups(taken("/one", Duration.ZERO).setPartial(true));
    assertThat(BackupFindings.of(history.build(), NOW, Audience.OPERATOR))
        .extracting(Finding::what)
        .containsExactly("no backup of the whole cluster is recorded");

    history.addBackups(taken("/all", Duration.ofHours(30)));
    assertThat(BackupFindings.of(history.build(), NOW, Audience.OPERATOR))
        .extracting(Finding::what)
        .containsExactly("the newest backup is 30 h 0 min old");
  }

  @ParameterizedTest
  @CsvSource({"tuple, 5, NOTICE", "tuple, 50, WARNING", "advisory, 50, NOTICE"})
  void aLockChainIsAsUrgentForEveryAudience(String type, String seconds, Severity severity) {
    SqlCheck.Queries sessions =
        _ ->
            List.of(
                Map.of("pid", "1", "usename", "secret", "query", "UPDATE secret"),
                Map.of(
                    "pid", "2",
                    "blockers", "1",
                    "locktype", type,
                    "locked_object", "secret(id=7)",
                    "waited", seconds));

    assertThat(SqlCheck.LOCKS.run(sessions, Audience.OPERATOR))
        .singleElement()
        .returns(severity, Finding::severity)
        .asString()
        .contains("secret(id=7)", "UPDATE secret");
    assertThat(SqlCheck.LOCKS.run(sessions, Audience.PUBLIC))
        .singleElement()
        .returns(severity, Finding::severity)
        .asString()
        .doesNotContain("secret");
  }

  @Test
  void thePublicSeesNeitherIndexNamesNorErrors() {
    SqlCheck.Queries advice =
        _ -> List.of(Map.of("kind", "unused", "object", "secret", "statement", "DROP secret"));
    SqlCheck.Queries failing =
        _ -> {
          throw new HalcyonException(new Failure.Unavailable("secret"));
        };

    assertThat(SqlCheck.INDEXES.run(advice, Audience.PUBLIC))
        .singleElement()
        .asString()
        .contains("missing or unused")
        .doesNotContain("secret");
    assertThat(SqlCheck.INDEXES.run(failing, Audience.PUBLIC))
        .singleElement()
        .returns("not checked: the query failed", Finding::what);
  }
}
