package io.halcyon.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.restore.RestorePoint;
import io.halcyon.backup.store.Stores;
import io.halcyon.cli.Run;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Backups and restores as jobs of three routers.
@Timeout(600)
class BackupJobsIT {
  private static final String EXPORTED = "halcyon_router_backup_exported_bytes_total";
  private static final String READ = "halcyon_router_restore_read_bytes_total";
  private static final String SLOWLY = "detached, rate = '64KiB'";

  @TempDir static Path directory;

  private static Path vault;
  private static JobCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    vault = Files.createDirectory(directory.resolve("vault"));
    Path sealed = Files.createDirectory(directory.resolve("sealed"));
    Path key = Files.writeString(directory.resolve("key"), "0f".repeat(32));
    cluster =
        new JobCluster(
            6,
            new DestinationsConfig(
                Map.of("vault", vault.toString(), "sealed", sealed.toString()),
                Map.of(),
                Map.of("sealed", key.toString()),
                Map.of(),
                Map.of()));
    var _ = cluster.addRouter();
    var _ = cluster.addRouter();
    cluster.fill("big", 3_000);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /// Whatever way a job ends, it leaves neither parts nor a protection of its own.
  @AfterEach
  void nothingIsLeft() throws Exception {
    assertThat(cluster.stored(CatalogIndex.JOB_PARTS, 0)).isEmpty();
    Eventually.holds(
        "no protection of a job",
        () -> cluster.protections().stream().noneMatch(name -> name.startsWith("backup job")));
  }

  private static Run command(String words) {
    List<String> all = new ArrayList<>(List.of(words.split(" ", -1)));
    all.add(BackupCommands.router(cluster.embedded()));
    return Run.halcyon(all);
  }

  private static String succeeds(String words) {
    Run run = command(words);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  private static void assertShared(List<Double> before, List<Double> after) {
    List<Double> done = IntStream.range(0, 3).mapToObj(i -> after.get(i) - before.get(i)).toList();
    double all = done.stream().mapToDouble(Double::doubleValue).sum();
    assertThat(all).isGreaterThan(3_000_000);
    assertThat(done).allMatch(bytes -> bytes <= all / 2, "at most half of " + all);
  }

  @Test
  void noneOfThreeRoutersDoesOverHalfOfABackupOrRestore() throws Exception {
    List<Double> before = cluster.counters(EXPORTED);
    cluster.sql("BACKUP TO vault 'shared' WITH (rate = '1MiB')");
    assertShared(before, cluster.counters(EXPORTED));

    before = cluster.counters(READ);
    cluster.sql("RESTORE TABLE big FROM vault 'shared' WITH (new_name = 'copy', rate = '1MiB')");
    assertShared(before, cluster.counters(READ));

    assertThat(cluster.digest("copy")).isEqualTo(cluster.digest("big"));
    cluster.sql("DROP TABLE copy");
  }

  @Test
  void commandsAndJobsContinueEachOthersEncryptedChain() throws Exception {
    HalcyonClient client = cluster.embedded().client();
    String own = " --prefix=chain/ --encrypt-key-file=" + directory.resolve("key");
    Path sealed = directory.resolve("sealed");
    client.put("chain/kept", "1");
    client.put("chain/deleted", "1");
    succeeds("backup create --to=" + sealed.resolve("first") + own);
    client.delete("chain/deleted");
    client.put("chain/expiring", "2", Duration.ofHours(1));
    assertThat(
            succeeds(
                "backup create --destination=sealed --to=second --incremental-from=first --prefix=chain/"))
        .startsWith("incremental backup of");
    client.put("chain/kept", "3");
    succeeds(
        "backup create --to=%s --incremental-from=%s%s"
            .formatted(sealed.resolve("third"), sealed.resolve("second"), own));
    client.put("chain/kept", "later");
    client.delete("chain/expiring");

    assertThat(command("restore --destination=sealed --from=third").err()).contains("--overwrite");
    assertThat(succeeds("restore --destination=sealed --from=. --newest --overwrite"))
        .contains("third");

    assertThat(client.get("chain/kept").orElseThrow().text()).isEqualTo("3");
    assertThat(client.get("chain/deleted")).isEmpty();
    assertThat(client.get("chain/expiring").orElseThrow().expiresAt()).isPresent();
  }

  @Test
  void aBackupOfOneDatabaseHasAllItsRowsAndNoOthers() throws Exception {
    cluster.sql("CREATE DATABASE shop", "CREATE ROLE clerk IN ROLE pg_start_backup");
    cluster.sqlIn(
        "shop",
        "CREATE TABLE a (id serial PRIMARY KEY, v text UNIQUE); INSERT INTO a (v) VALUES ('x'), ('y')",
        "ALTER TABLE a ENABLE ROW LEVEL SECURITY; CREATE POLICY one ON a USING (id = 3); GRANT SELECT ON a TO clerk");
    String id = cluster.sql("SET ROLE clerk", "BACKUP DATABASE shop TO vault 'shop/full'");
    cluster.sqlIn(
        "shop",
        "DELETE FROM a WHERE id = 1; INSERT INTO a (v) VALUES ('z'); CREATE TABLE b AS SELECT 7 AS n",
        "ALTER TABLE a SET (placement = colocated)");
    succeeds(
        "backup create --database=shop --to=%s --incremental-from=%s"
            .formatted(vault.resolve("shop/next"), vault.resolve("shop/full")));
    cluster.sql("DROP DATABASE shop", "RESTORE FROM vault 'shop/next'");

    assertThat(Long.parseLong(cluster.job(id, "bytes_done"))).isLessThan(100_000);
    assertThat(cluster.sqlIn("shop", "SELECT string_agg(v, '' ORDER BY v) || (TABLE b) FROM a"))
        .isEqualTo("yz7");
    assertThat(cluster.sqlIn("shop", "SET ROLE clerk", "SELECT string_agg(v, '') FROM a"))
        .isEqualTo("z");
    assertThat(cluster.sqlIn("shop", "INSERT INTO a (v) VALUES ('w') RETURNING id > 3"))
        .isEqualTo("t");
    assertThat(
            cluster.sqlIn(
                "shop", "RESTORE TABLE b FROM vault 'shop/next' WITH (new_name = 'c')", "TABLE c"))
        .isEqualTo("7");
    assertThatThrownBy(
            () -> cluster.sql("RESTORE TABLE big FROM vault 'shop/next' WITH (new_name = 'none')"))
        .hasMessageContaining("the backup has only the database shop");
    assertThatThrownBy(
            () -> cluster.sql("BACKUP TO vault 'shop/all' WITH (incremental_from = 'shop/next')"))
        .hasMessageContaining("has fewer keys");
    cluster.sql("DROP DATABASE shop", "DROP ROLE clerk");
  }

  @Test
  void aBackupOfOneDatabaseRevealsNothingOfTheOthers() throws Exception {
    cluster.sql(
        "CREATE DATABASE acme",
        "CREATE DATABASE secret_database",
        "CREATE USER rival PASSWORD 'p'",
        "ALTER ROLE rival SET app.token = 'secret setting'",
        "ALTER DATABASE halcyon SET app.token = 'secret in the first'");
    cluster.sqlIn("acme", "CREATE TABLE own AS SELECT 1 AS n", "ALTER TABLE own OWNER TO rival");
    cluster.sqlIn(
        "secret_database",
        "CREATE FUNCTION f() RETURNS text RETURN 'secret body'",
        "CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port=%s password=secret' PUBLICATION p WITH (connect = false)"
            .formatted(cluster.embedded().routerPostgresAddress().replaceAll(".*:", "")));

    cluster.sql("BACKUP DATABASE acme TO vault 'acme/full'");
    cluster.sqlIn("secret_database", "CREATE TABLE secret_table ()");
    cluster.sql("BACKUP DATABASE acme TO vault 'acme/next' WITH (incremental_from = 'acme/full')");

    var stored = new StringBuilder();
    try (Stores stores = new Stores()) {
      for (String name : List.of("acme/full", "acme/next")) {
        var backup = new BackupDirectory(stores.at(vault.resolve(name).toString()), null);
        RestorePoint.of(backup, 0)
            .forEach(KeyRange.ALL, record -> stored.append(new String(record.value(), UTF_8)));
      }
    }
    cluster.sqlIn(
        "secret_database", "ALTER SUBSCRIPTION s SET (slot_name = NONE)", "DROP SUBSCRIPTION s");
    cluster.sql(
        "DROP DATABASE secret_database",
        "DROP DATABASE acme",
        "ALTER DATABASE halcyon RESET ALL",
        "RESTORE FROM vault 'acme/next'");
    String owner =
        cluster.sqlIn("acme", "SELECT tableowner FROM pg_tables WHERE tablename = 'own'");
    cluster.sql("DROP DATABASE acme", "DROP ROLE rival");

    assertThat(stored.toString()).contains("rival").doesNotContain("secret", "SCRAM", "\"big\"");
    assertThat(owner).isEqualTo("rival");
    assertThat(BackupCommands.halcyon("backup", "try", vault.resolve("acme/next").toString()).out())
        .contains("1 rows in 1 tables of 2 databases");
  }

  @Test
  void anIncrementalBackupFollowsTheNameOfItsDatabase() throws Exception {
    cluster.sql("CREATE DATABASE live", "CREATE DATABASE staged");
    cluster.sqlIn("live", "CREATE TABLE old AS SELECT 1 AS n");
    cluster.sqlIn("staged", "CREATE TABLE new AS SELECT 2 AS n");
    cluster.sql(
        "BACKUP DATABASE live TO vault 'live/full'",
        "ALTER DATABASE live RENAME TO retired",
        "ALTER DATABASE staged RENAME TO live",
        "BACKUP DATABASE live TO vault 'live/next' WITH (incremental_from = 'live/full')",
        "DROP DATABASE live",
        "DROP DATABASE retired",
        "RESTORE FROM vault 'live/next'");

    assertThat(cluster.sqlIn("live", "SELECT concat(n, to_regclass('old')) FROM new"))
        .isEqualTo("2");
    cluster.sql("DROP DATABASE live");
  }

  @Test
  void aRecurringJobSaysThatItsDirectoryIsLostAndGoesOnWhenItReturns() throws Exception {
    String id = cluster.sql("BACKUP TO vault 'mounted' WITH (every = '1d', prefix = 'none/')");
    cluster.awaitThat(id, "high_water IS NOT NULL");

    Path aside = Files.move(vault, directory.resolve("unmounted"));
    try {
      cluster.awaitThat(id, "error LIKE '%cannot use destination%' AND error_code = '58030'");
      assertThat(command("doctor").out()).containsPattern("job " + id + " .*cannot use");
      assertThat(vault).doesNotExist();
    } finally {
      Files.move(aside, vault);
    }

    cluster.awaitThat(id, "status = 'running' AND error IS NULL");
    cluster.sql("CANCEL JOB " + id);
    cluster.await(id, "canceled");
  }

  @Test
  void badOrForbiddenRequestsStartNoJob() throws Exception {
    cluster.sql("CREATE ROLE operator IN ROLE pg_start_backup");
    String jobs = cluster.sql("SELECT count(*) FROM halcyon_jobs");
    for (String option : List.of("rotate", "every = '1h'", "schedule = 'daily'")) {
      Jdbc.failsWith(
          "42501",
          () ->
              cluster.sql("SET ROLE operator", "BACKUP TO vault 'x' WITH (%s)".formatted(option)));
    }
    for (String statement :
        List.of(
            "BACKUP TO vault '../x'",
            "BACKUP TO vault 'x' WITH (incremental_from = '/etc')",
            "BACKUP TO vault 'x' WITH (keep = '1d')",
            "BACKUP TO vault 'x' WITH (every = '1ms')",
            "BACKUP TO vault 'x' WITH (rate = 'fast')",
            "BACKUP TO vault 'x' WITH (at = 'soon')",
            "BACKUP DATABASE halcyon TO vault 'x' WITH (prefix = 'p')",
            "RESTORE FROM vault 'x' WITH (new_name = 'y')")) {
      Jdbc.failsWith("22023", () -> cluster.sql(statement));
    }
    Jdbc.failsWith("3D000", () -> cluster.sql("BACKUP DATABASE nowhere TO vault 'x'"));
    assertThat(command("backup create --destination=nowhere --to=x").err())
        .contains("does not exist");
    assertThat(command("backup create --detach --to=" + directory.resolve("x")).code())
        .isEqualTo(2);

    assertThat(cluster.sql("SELECT count(*) FROM halcyon_jobs")).isEqualTo(jobs);
    cluster.sql("DROP ROLE operator");
  }

  @Test
  void aPausedBackupKeepsItsLocationAndACanceledOneLeavesNothing() throws Exception {
    String id = cluster.sql("BACKUP TO vault 'canceled' WITH (%s)".formatted(SLOWLY));
    cluster.awaitThat(id, "bytes_done > 0");
    cluster.sql("PAUSE JOB " + id);

    assertThat(cluster.protections()).contains("backup job " + id);
    assertThat(command("backup create --to=" + vault.resolve("canceled")).err())
        .contains("is not empty");
    assertThatThrownBy(() -> cluster.sql("BACKUP TO vault 'canceled'"))
        .hasMessageContaining("is not empty");
    assertThat(vault.resolve("canceled/data")).isNotEmptyDirectory();

    cluster.sql("CANCEL JOB " + id);
    cluster.await(id, "canceled");
    assertThat(vault.resolve("canceled")).doesNotExist();
  }

  @Test
  void aBackupThatHasLostAFileFails() throws Exception {
    String id = cluster.sql("BACKUP TO vault 'robbed' WITH (detached, rate = '192KiB')");
    Path data = vault.resolve("robbed/data");
    Predicate<Path> finished = file -> file.toString().endsWith(".records");
    Files.delete(
        Eventually.matches(
                "a file",
                () -> Lists.filter(StrictFiles.list(data), finished),
                files -> !files.isEmpty())
            .getFirst());

    cluster.await(id, "failed");
    assertThat(cluster.job(id, "error")).endsWith("is missing");
  }

  @Test
  void aCanceledRestoreLeavesNoShadowData() throws Exception {
    cluster.sql("BACKUP TO vault 'source'");
    String id =
        cluster.sql(
            "RESTORE TABLE big FROM vault 'source' WITH (new_name = 'never', detached, rate = '192KiB')");
    cluster.awaitThat(id, "bytes_done > 3000000");
    cluster.sql("CANCEL JOB " + id);
    cluster.await(id, "canceled");

    assertThat(cluster.sql("SELECT to_regclass('never')")).isEmpty();
    // The first byte of an unreferenced storage id's record is 1 while it is a shadow id.
    assertThat(cluster.stored(CatalogIndex.UNUSED, 0)).noneMatch(record -> record[0] == 1);
  }

  @Test
  void aDestinationThatRefusesFilesFailsABackupButOnlyTroublesARecurringOne() throws Exception {
    Path obstacle = Files.createFile(vault.resolve("blocked"));
    Jdbc.failsWith("58030", () -> cluster.sql("BACKUP TO vault 'blocked'"));
    Files.delete(obstacle);
    String id =
        cluster.sql(
            "BACKUP TO vault 'blocked/series' WITH (every = '1s', full_every = '1ms', keep = '1ms', prefix = 'none/')");
    cluster.awaitThat(id, "high_water IS NOT NULL");
    Eventually.holds("a file in place of the folder", () -> replaceByFile(obstacle));
    cluster.awaitThat(id, "error IS NOT NULL");

    Files.delete(obstacle);
    cluster.awaitThat(id, "error IS NULL");
    Path series = obstacle.resolve("series");
    Eventually.holds("a backup", () -> !StrictFiles.list(series).isEmpty());
    List<Path> first = StrictFiles.list(series);
    Eventually.holds("the first backup to expire", () -> !StrictFiles.exists(first.getFirst()));
    assertThat(cluster.protections()).contains("backup " + series);

    cluster.sql("CANCEL JOB " + id);
    cluster.await(id, "canceled");
    Eventually.holds("no protection", () -> !cluster.protections().contains("backup " + series));
  }

  /// Returns false if a backup has created the folder again meanwhile.
  private static boolean replaceByFile(Path folder) throws IOException {
    Files.move(folder, Files.createTempDirectory(directory, "aside").resolve("folder"));
    try {
      Files.createFile(folder);
      return true;
    } catch (FileAlreadyExistsException _) {
      return false;
    }
  }

  @Test
  void theBackupRoleCannotInfluenceASeries() throws Exception {
    cluster.sql(
        "CREATE ROLE deployer IN ROLE pg_start_backup", "BACKUP TO vault 'nightly' WITH (rotate)");
    Path rotated = StrictFiles.list(vault.resolve("nightly")).getFirst();

    for (String rest :
        List.of(
            "'own' WITH (incremental_from = '%s')".formatted(vault.relativize(rotated)),
            "'nightly/own' WITH (prefix = 'p')",
            "",
            "'nightly/20990101T000000Z/own'",
            "'later/20990101T000000Z'")) {
      Jdbc.failsWith("42501", () -> cluster.sql("SET ROLE deployer", "BACKUP TO vault " + rest));
    }
    assertThatThrownBy(() -> cluster.sql("SET ROLE deployer", "BACKUP TO vault 'nightly'"))
        .hasMessageContaining("is not empty");
    assertThat(rotated.resolve("KEEP")).doesNotExist();

    cluster.sql(
        "DROP ROLE deployer",
        "CREATE DATABASE small",
        "BACKUP DATABASE small TO vault 'nightly/small'");
    assertThatThrownBy(() -> cluster.sql("RESTORE FROM vault 'nightly' WITH (newest)"))
        .hasMessageContaining("has only the database small");
    assertThat(succeeds("backup rotate --destination=vault --in=nightly"))
        .startsWith("incremental");
    cluster.sql("DROP DATABASE small");
  }

  @Test
  void theSeriesOfAnotherClusterIsRefused() throws Exception {
    try (Stores stores = new Stores()) {
      var other = new BackupDirectory(stores.at(vault.resolve("lost/monday").toString()), null);
      KeyRange all = KeyRange.ALL;
      other.finish(
          other.encode(
              new Manifest(
                  Manifest.FORMAT,
                  "id",
                  "other",
                  "",
                  1,
                  null,
                  all.start(),
                  all.end(),
                  1,
                  List.of(),
                  null)));
    }

    for (String words :
        List.of(
            "rotate --destination=vault --in=lost --every=1d",
            "rotate --destination=vault --in=lost",
            "rotate --in=" + vault.resolve("lost"),
            "continuous --destination=vault --in=lost",
            "continuous --rounds=1 --in=" + vault.resolve("lost"))) {
      assertThat(command("backup " + words).err()).as(words).contains("restore it first");
    }
    assertThat(StrictFiles.list(vault.resolve("lost"))).hasSize(1);
  }

  @Test
  void aStatementFailsIfItsEndlessJobCannotUseThePath() throws Exception {
    cluster.sql("BACKUP TO vault 'taken' WITH (prefix = 'none/')", "CREATE DATABASE one");
    String id = cluster.sql("BACKUP DATABASE one TO vault 'one' WITH (every = '1h')");

    for (String statement :
        List.of(
            "BACKUP CONTINUOUSLY TO vault 'taken'",
            "BACKUP CONTINUOUSLY TO vault 'taken/below'",
            "BACKUP TO vault 'taken' WITH (every = '1h')",
            "BACKUP TO vault 'taken/below' WITH (every = '1h')")) {
      Jdbc.failsWith("55000", () -> cluster.sql(statement));
    }
    for (String statement :
        List.of(
            "BACKUP DATABASE halcyon TO vault 'one' WITH (every = '1h')",
            "BACKUP TO vault 'one' WITH (every = '1h', prefix = 'none/')")) {
      Jdbc.failsWith("42710", () -> cluster.sql(statement));
    }
    Files.createFile(vault.resolve("file"));
    Jdbc.failsWith("58030", () -> cluster.sql("BACKUP CONTINUOUSLY TO vault 'file'"));

    assertThat(succeeds("backup rotate --destination=vault --in=one --every=2h --database=ONE"))
        .contains(id);
    cluster.sql("CANCEL JOB " + id);
    cluster.await(id, "canceled");
    cluster.sql("DROP DATABASE one");
  }

  @Test
  void aPausedRestoreKeepsItsBackupFromJobsAndCommandsUntilItEnds() throws Exception {
    String rotate = "BACKUP TO vault 'read' WITH (rotate, full_every = '1ms', keep = '1ms')";
    cluster.sql(rotate);
    Path first = StrictFiles.list(vault.resolve("read")).getFirst();
    String id =
        cluster.sql(
            "RESTORE TABLE big FROM vault 'read' WITH (newest, new_name = 'never', %s)"
                .formatted(SLOWLY));
    cluster.awaitThat(id, "bytes_done > 0");
    cluster.sql("PAUSE JOB " + id);

    awaitAnotherFolderName();
    assertThat(command("backup rotate --keep=1ms --full-every=1ms --in=" + first.getParent()).err())
        .contains(first + " stays while");
    assertThat(first.resolve("MANIFEST.json")).exists();

    cluster.sql("CANCEL JOB " + id);
    cluster.await(id, "canceled");
    awaitAnotherFolderName();
    cluster.sql(rotate);
    assertThat(first).doesNotExist();
  }

  private static void awaitAnotherFolderName() throws Exception {
    long second = HlcTimestamp.millisOf(cluster.now()) / 1_000;
    Eventually.holds("another second", () -> HlcTimestamp.millisOf(cluster.now()) / 1_000 > second);
  }

  @Test
  void aContinuousJobIsTheOnlyWriterAndRestoresAnyMoment() throws Exception {
    cluster.sql(
        "CREATE TABLE log (id int PRIMARY KEY, v int); INSERT INTO log SELECT g, 0 FROM generate_series(1, 50) g");
    String start = "backup continuous --destination=vault --in=log --interval=200ms -o json";
    String id = succeeds(start).replaceAll("\\D", "");
    assertThat(succeeds(start)).contains(id);
    cluster.awaitThat(id, "high_water IS NOT NULL");
    assertThat(command("backup continuous --rounds=1 --in=" + vault.resolve("log")).err())
        .contains("another process is writing");
    assertThatThrownBy(() -> cluster.sql("BACKUP TO vault 'log/full/7000000000000000'"))
        .hasMessageContaining("lies within the backup");

    cluster.sql("PAUSE JOB " + id, "UPDATE log SET v = id; DELETE FROM log WHERE id % 3 = 0");
    String then = cluster.digest("log");
    String moment = new HlcTimestamp(cluster.now()).toString();
    cluster.sql("DELETE FROM log", "RESUME JOB " + id);
    assertThat(succeeds(start + " --keep=9d")).contains(id);
    cluster.awaitThat(
        id,
        "high_water > '%s' AND statement LIKE '%%9d%%'"
            .formatted(cluster.sql("SELECT now() + '2s'")));
    cluster.sql(
        "RESTORE TABLE log FROM vault 'log' WITH (new_name = 'old', at = '%s')".formatted(moment));
    assertThat(cluster.digest("old")).isEqualTo(then);

    cluster.sql("CANCEL JOB " + id, "DROP TABLE log, old");
    cluster.await(id, "canceled");
    Eventually.holds(
        "no protection", () -> !cluster.protections().contains("backup " + vault.resolve("log")));
    assertThat(vault.resolve("log/writers")).isEmptyDirectory();
  }
}
