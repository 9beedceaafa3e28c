package io.halcyon.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Erasures;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.sql.catalog.store.CatalogIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Backup and restore jobs whose routers are lost, while the ring changes or data is erased.
@Timeout(900)
@Tag("release")
class BackupJobFaultsIT {
  private static final int SPLITS = 30;

  @TempDir Path vault;

  private JobCluster start(int shards) throws IOException {
    return new JobCluster(shards, DestinationsConfig.of(Map.of("vault", vault.toString())));
  }

  private Manifest manifest(String path) throws IOException {
    try (Stores stores = new Stores()) {
      return new BackupDirectory(stores.at(vault.resolve(path).toString()), null).manifest();
    }
  }

  /// Includes the bytes of steps that were lost.
  private static double exported(JobCluster cluster) throws Exception {
    return cluster.counters("halcyon_router_backup_exported_bytes_total").stream()
        .mapToDouble(Double::doubleValue)
        .sum();
  }

  @Test
  void aBackupOutlastsItsOwnerAndThirtySplitsWithoutRewinding() throws Exception {
    try (JobCluster cluster = start(2)) {
      JobCluster.ExtraRouter owner = cluster.addRouter();
      cluster.fill("t", 5_000);
      String before = cluster.digest("t");
      String id =
          JobCluster.sqlAt(
              owner.router().postgresAddress(),
              "halcyon",
              "BACKUP TO vault 'b' WITH (detached, rate = '128KiB')");
      cluster.awaitThat(id, "bytes_done > 0");
      cluster.sql("UPDATE t SET v = 'later' WHERE id % 7 = 0");

      for (int split = 0; split < SPLITS; split++) {
        if (split == 3) {
          owner.cut();
        }
        // On a slow machine the backup would end before the splits do.
        if (exported(cluster) > 2_500_000) {
          cluster.sql("PAUSE JOB " + id);
        }
        var _ = cluster.embedded().splitShard(1 + split % (2 + split / 2));
      }
      cluster.sql("RESUME JOB " + id);
      cluster.awaitThat(id, "resumed > 0");
      // The former owner comes back with its old view of the job and of its parts.
      owner.heal();
      cluster.await(id, "succeeded");

      Manifest manifest = manifest("b");
      double ratio = exported(cluster) / manifest.recordBytes();
      assertThat(ratio).isGreaterThanOrEqualTo(1).isLessThan(1.2);
      cluster.sql("RESTORE TABLE t FROM vault 'b' WITH (new_name = 'copy')");
      assertThat(cluster.digest("copy")).isEqualTo(before);
      assertThat(cluster.protections()).isEmpty();
    }
  }

  @Test
  void aRestoreOutlastsItsOwnerWhichThenOverwritesNothing() throws Exception {
    try (JobCluster cluster = start(2)) {
      JobCluster.ExtraRouter owner = cluster.addRouter();
      cluster.fill("t", 1_500);
      cluster.sql(
          "BACKUP TO vault 'full'",
          "UPDATE t SET v = 'new' WHERE id % 2 = 0",
          "DELETE FROM t WHERE id % 3 = 0");
      cluster.sql("BACKUP TO vault 'next' WITH (incremental_from = 'full')");
      String id =
          JobCluster.sqlAt(
              owner.router().postgresAddress(),
              "halcyon",
              "RESTORE TABLE t FROM vault 'next' WITH (new_name = 'copy', detached, rate = '256KiB')");
      // The files are verified, and the owner has begun to load the old values.
      double verified = manifest("full").recordBytes() + manifest("next").recordBytes();
      Eventually.holds(
          "the load to begin",
          () ->
              cluster.counters("halcyon_router_restore_read_bytes_total").stream()
                      .mapToDouble(Double::doubleValue)
                      .sum()
                  > verified + 200_000);
      owner.cut();
      cluster.await(id, "succeeded");
      owner.heal();
      cluster.awaitRouters(2);
      owner.router().close();

      assertThat(cluster.job(id, "resumed")).isNotEqualTo("0");
      assertThat(cluster.digest("copy")).isEqualTo(cluster.digest("t"));
      assertThat(cluster.stored(CatalogIndex.JOB_PARTS, 0)).isEmpty();
    }
  }

  @Test
  void aContinuousBackupFinishesTheFullBackupOfItsLostOwner() throws Exception {
    try (JobCluster cluster = start(2)) {
      JobCluster.ExtraRouter owner = cluster.addRouter();
      cluster.fill("t", 1_500);
      String id =
          JobCluster.sqlAt(
              owner.router().postgresAddress(),
              "halcyon",
              "BACKUP CONTINUOUSLY TO vault WITH (interval = '200ms', rate = '64KiB')");
      cluster.awaitThat(id, "bytes_done > 0");
      List<Path> begun = StrictFiles.list(vault.resolve("full"));
      owner.cut();
      cluster.sql("UPDATE t SET v = 'new' WHERE id % 2 = 0");
      cluster.awaitThat(id, "resumed > 0");
      owner.heal();
      cluster.awaitThat(id, "high_water > '%s'".formatted(cluster.sql("SELECT now()")));

      assertThat(StrictFiles.list(vault.resolve("full"))).isEqualTo(begun);
      cluster.sql("RESTORE TABLE t FROM vault WITH (new_name = 'copy')");
      assertThat(cluster.digest("copy")).isEqualTo(cluster.digest("t"));
    }
  }

  @Test
  void pinnedKeysStayInTheirGroupAndAnErasureEndsAPausedBackup() throws Exception {
    try (JobCluster cluster = start(1)) {
      cluster.sql(
          "CREATE TABLESPACE eu WITH (labels = 'region=eu')",
          "CREATE TABLE t (id text PRIMARY KEY, v text) TABLESPACE eu",
          "INSERT INTO t SELECT 'secret' || g, repeat('x', 1000) FROM generate_series(1, 1500) g");
      cluster.sql(
          "BACKUP TO vault 'whole'", "RESTORE TABLE t FROM vault 'whole' WITH (new_name = 'copy')");
      assertThat(cluster.digest("copy")).isEqualTo(cluster.digest("t"));
      assertThat(cluster.sql("SELECT tablespace FROM pg_tables WHERE tablename = 'copy'"))
          .isEqualTo("eu");

      String id = cluster.sql("BACKUP TO vault 'paused' WITH (detached, rate = '64KiB')");
      cluster.awaitThat(id, "bytes_done > 100000");
      cluster.sql("PAUSE JOB " + id);
      assertThat(keysIn(cluster.stored(CatalogIndex.JOB_PARTS, 1))).contains("secret");
      assertThat(keysIn(cluster.stored(CatalogIndex.JOB_PARTS, 0))).doesNotContain("secret");

      assertThat(Erasures.erase(cluster.embedded()).getReleasedList()).contains("backup job " + id);
      cluster.sql("RESUME JOB " + id);
      cluster.await(id, "failed");
      assertThat(cluster.job(id, "error_code")).isEqualTo("72000");
      assertThat(vault.resolve("paused")).doesNotExist();
      assertThat(cluster.stored(CatalogIndex.JOB_PARTS, 1)).isEmpty();
    }
  }

  /// Decodes the keys in JSON records.
  private static String keysIn(List<byte[]> records) {
    Pattern key = Pattern.compile("\"(?:resume|firstKey|lastKey)\":\"([^\"]*)\"");
    return records.stream()
        .flatMap(record -> key.matcher(new String(record, UTF_8)).results())
        .map(found -> new String(Base64.getDecoder().decode(found.group(1)), UTF_8))
        .collect(Collectors.joining(" "));
  }
}
