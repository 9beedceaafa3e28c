package io.halcyon.integration.formats;

import static io.halcyon.integration.ClusterStates.routerView;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;

/// What format level 15 adds to the archives of {@link RecordedFormatIT}.
final class LevelFifteen {
  /// Each is refused below the level.
  static final List<String> DEFINITIONS =
      List.of(
          "CREATE TABLESPACE apart LOCATION ''",
          "ALTER SYSTEM SET log_min_duration_statement = '77s'");

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String PLACE = "s3://backups/shop";
  private static final String PROTECTION = "nightly";

  private LevelFifteen() {}

  static void write(EmbeddedCluster cluster) {
    SqlClient sql = cluster.client().sql();
    DEFINITIONS.forEach(sql::update);
    sql.update("CREATE EXTENSION pg_stat_statements");
    sql.update("CREATE DATABASE abroad TABLESPACE apart");
    sql.update(
        """
        CREATE TABLE residents (id int PRIMARY KEY, town text) TABLESPACE apart;
        CREATE INDEX by_town ON residents (town);
        INSERT INTO residents SELECT i, 'Ulm' FROM generate_series(1, 20) i
        """);
    // Anchored at a pinned row, with an intent on an unpinned shard.
    sql.update(
        "UPDATE residents SET id = 21 WHERE id = 1; UPDATE orders SET total = total WHERE id = 1");
    sql.update("ANALYZE residents");
    history().forEach(change -> cluster.admin().changeHistory(change, PATIENCE));
  }

  private static List<HistoryChange> history() {
    long now = HlcTimestamp.packMillis(SystemClock.INSTANCE.wallMillis());
    return List.of(
        HistoryChange.newBuilder()
            .setProtect(HistoryProtection.newBuilder().setName(PROTECTION).setTimestamp(now))
            .build(),
        HistoryChange.newBuilder()
            .setBackup(RecordBackupRequest.newBuilder().setPlace(PLACE).setTimestamp(now))
            .build());
  }

  static void read(EmbeddedCluster cluster) {
    SqlClient sql = cluster.client().sql();
    sql.update("INSERT INTO residents VALUES (1, 'Ulm')");
    sql.query("SELECT bt_index_check('by_town')");
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', (SELECT sum(id) FROM residents), spcname, datname, extname)
                FROM pg_tablespace s, pg_class, pg_database, pg_extension
                WHERE relname = 'by_town' AND reltablespace = s.oid AND dattablespace = s.oid
                  AND extname = 'pg_stat_statements'
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("231 apart abroad pg_stat_statements");
    Eventually.holds(
        "the router has the pinned statistics and the setting",
        () ->
            !sql.query(
                    """
                    SELECT FROM pg_stats WHERE tablename = 'residents' AND most_common_vals::text = '{Ulm}'
                      AND current_setting('log_min_duration_statement') = '77s'
                    """)
                .isEmpty());
    Eventually.holds(
        "the router knows of the backup",
        () -> routerView(cluster).getHistory().getBackupsCount() > 0);
    assertThat(routerView(cluster).getHistory().getBackupsList())
        .extracting(BackupRecord::getPlace)
        .containsExactly(PLACE);
    // An archive's protection is removed a week after its expiry.
    long writtenMillis =
        HlcTimestamp.millisOf(routerView(cluster).getHistory().getBackups(0).getTimestamp());
    if (SystemClock.INSTANCE.wallMillis() - writtenMillis < Duration.ofDays(7).toMillis()) {
      assertThat(routerView(cluster).getHistory().getProtectionsList())
          .extracting(HistoryProtection::getName)
          .filteredOn(name -> !name.matches("(feed|backup) job .*")) // see LevelTwentyTwo
          .containsExactly(PROTECTION);
    }
  }

  /// Only the archive has an erasure, which takes seconds.
  static void readErasure(EmbeddedCluster cluster) {
    assertThat(routerView(cluster).getHistory().getErasureCompleted()).isPositive();
  }
}
