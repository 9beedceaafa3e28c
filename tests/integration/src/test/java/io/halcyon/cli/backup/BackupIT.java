package io.halcyon.cli.backup;

import static io.halcyon.cli.backup.BackupCommands.halcyon;
import static io.halcyon.cli.backup.BackupCommands.restore;
import static io.halcyon.cli.backup.BackupCommands.router;
import static io.halcyon.cli.backup.BackupCommands.sql;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.connection.Timestamps;
import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Lease;
import io.halcyon.client.ReadOptions;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.WriteOptions;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.integration.TestClusters;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Backups, taken and restored as the process would do it.
class BackupIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(2).spreadTables();

  private static final int ACCOUNTS = 20;
  private static final int BALANCE = 100;

  @TempDir Path directory;

  private Path backedUp(String name, String... more) {
    Path to = directory.resolve(name);
    create(to.toString(), more);
    return to;
  }

  private void create(String to, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of("backup", "create", router(CLUSTER), "--to=" + to, "--patience=10s"));
    words.addAll(List.of(more));
    Run run = halcyon(words.toArray(String[]::new));
    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
  }

  private static TestCluster fresh(int shards) throws IOException {
    return TestClusters.ofShards(shards).spreadTables().start();
  }

  private static Map<String, String> pairs(
      HalcyonClient client, String prefix, ReadOptions options) {
    Map<String, String> pairs = new TreeMap<>();
    client
        .scan(Scan.prefix(prefix).options(options))
        .forEach(entry -> pairs.put(entry.keyText(), entry.text()));
    return pairs;
  }

  private static String moment(Path backup) {
    return moment(backup.toString());
  }

  private static String moment(String backup, String... more) {
    List<String> words = new ArrayList<>(List.of("backup", "show", backup, "-o", "json"));
    words.addAll(List.of(more));
    Run shown = halcyon(words.toArray(String[]::new));
    Matcher found = Pattern.compile("\"timestamp\":\"([0-9.]+)\"").matcher(shown.out());
    assertThat(found.find()).as(shown.out() + shown.err()).isTrue();
    return found.group(1);
  }

  @Test
  void aFeedThatHasEndedDeliversItsRestoredTable() {
    sql(CLUSTER, "CREATE TABLE fed (id int PRIMARY KEY); INSERT INTO fed VALUES (41)");
    Path files = directory.resolve("feed");
    String[] feed = {"feed", router(CLUSTER), "fed", "--to=" + files, "--until=now"};
    assertThat(halcyon(feed).code()).isZero();
    Path backup = backedUp("fed");
    sql(CLUSTER, "DROP TABLE fed");
    Run ended = halcyon(feed);
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(restore(CLUSTER, backup, "--table=fed").code()).isZero();
    sql(CLUSTER, "INSERT INTO fed VALUES (42)");

    assertThat(halcyon(feed).code()).isZero();

    assertThat(files.resolve("changes-00000002.jsonl"))
        .content()
        .containsSubsequence("truncate", "read", "{\"id\":41}", "insert", "{\"id\":42}");
    sql(CLUSTER, "DROP TABLE fed");
  }

  @Test
  void aRestoredKeyExpiresWhenItsLeaseWouldHave() {
    HalcyonClient client = CLUSTER.client();
    Duration ttl = Duration.ofDays(1);
    List<Path> backups = new ArrayList<>();
    Instant earliest = Instant.ofEpochMilli(SystemClock.INSTANCE.millis()).plus(ttl);
    try (Lease lease = client.leases().grant(ttl)) {
      WriteOptions leased = WriteOptions.DEFAULT.withLease(lease.id());
      client.put("leased/attached", "x", leased);
      client.put("leased/detached", "x", leased);
      String base = "--incremental-from=" + backedUp("leased-base");
      client.put("leased/detached", "y");
      client.put("leased/later", "x", leased);
      backups.add(backedUp("leased-incremental", base));
      backups.add(backedUp("leased-prefix", "--prefix=leased/"));

      base = "--incremental-from=" + backups.getLast();
      Path unchanged = backedUp("leased-unchanged", "--prefix=leased/", base);
      assertThat(client.leases().keepAlive(lease.id())).isTrue();
      Path renewed = backedUp("leased-renewed", "--prefix=leased/", base);
      assertThat(halcyon("backup", "verify", unchanged.toString()).out()).contains("2 backups");
      assertThat(halcyon("backup", "verify", renewed.toString()).out())
          .as("the base has an earlier deadline")
          .contains("3 records of 1 backup");
    }
    for (Path backup : backups) {
      Run restored = restore(CLUSTER, backup, "--prefix=leased/", "--overwrite");
      assertThat(restored.code()).as(restored.err()).isZero();

      assertThat(client.get("leased/detached").orElseThrow().expiresAt()).isEmpty();
      for (String key : List.of("leased/attached", "leased/later")) {
        assertThat(client.get(key).orElseThrow().expiresAt())
            .as("%s of %s", key, backup)
            .hasValueSatisfying(
                at -> assertThat(at).isBetween(earliest.minusSeconds(60), earliest.plus(ttl)));
        client.delete(key);
      }
    }
  }

  @Test
  void aBackupOfABankUnderLoadIsOfOneMoment() throws Exception {
    HalcyonClient client = CLUSTER.client();
    for (int i = 0; i < ACCOUNTS; i++) {
      client.put("bank/" + i, Integer.toString(BALANCE));
    }
    AtomicBoolean ended = new AtomicBoolean();
    CountDownLatch moved = new CountDownLatch(20);
    Path backup;
    try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> running = new ArrayList<>();
      for (int writer = 0; writer < 4; writer++) {
        int seed = writer;
        running.add(
            writers.submit(() -> {
              for (int i = seed; !ended.get(); i += 3) {
                transfer(client, i % ACCOUNTS, (i * 7 + 1) % ACCOUNTS);
                moved.countDown();
              }
            }));
      }
      moved.await();
      backup = backedUp("bank", "--prefix=bank/");
      ended.set(true);
      for (Future<?> writer : running) {
        writer.get();
      }
    }
    ReadOptions then = ReadOptions.at(Timestamps.read(moment(backup)));
    try (TestCluster other = fresh(3)) {
      Run restored = restore(other, backup);
      assertThat(restored.err()).isEmpty();
      Map<String, String> pairs = pairs(other.client(), "", ReadOptions.LINEARIZABLE);
      assertThat(pairs).hasSize(ACCOUNTS).isEqualTo(pairs(client, "bank/", then));
      assertThat(pairs.values().stream().mapToInt(Integer::parseInt).sum())
          .isEqualTo(ACCOUNTS * BALANCE);
    }
  }

  @Test
  @Tag("release")
  void aSpilledCommitAnIndexBuildAndBackupsGoOnWhileShardsSplit() throws Exception {
    try (EmbeddedCluster splitting = Halcyon.cluster(1).shards(1).start();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var sql = splitting.client().withTimeout(Duration.ofMinutes(3)).sql();
      sql.update("CREATE TABLE wide (id int PRIMARY KEY, n int, pad text)");
      sql.update("INSERT INTO wide SELECT g, 0, repeat('x', 4000) FROM generate_series(1, 3000) g");
      Path to = directory.resolve("split");
      List<Runnable> work =
          List.of(
              () -> assertThat(sql.update("UPDATE wide SET n = id")).isEqualTo(3000),
              () -> sql.update("CREATE INDEX ON wide (n)"),
              () ->
                  assertThat(halcyon("backup", "create", router(splitting), "--to=" + to).err())
                      .isEmpty());

      int shard = 1;
      for (Runnable step : work) {
        Future<?> running = threads.submit(step);
        // The first split finds intents in the store.
        while (shard == 1
            && !running.isDone()
            && splitting.admin().cluster().getReplicasList().stream()
                .allMatch(replica -> replica.getIntents() < 100)) {
          LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        shard = splitting.splitShard(splitting.splitShard(shard));
        running.get();
      }
      Run split = halcyon("admin", "shard", "split", "s1", router(splitting));
      assertThat(split.out()).as(split.err()).startsWith("s8 added");

      try (TestCluster other = TestClusters.ofShards(1).start()) {
        assertThat(restore(other, to).err()).isEmpty();
        var restored = other.client().withTimeout(Duration.ofMinutes(3)).sql();
        assertThat(restored.query("SELECT id FROM wide WHERE n = id")).hasSize(3000);
        assertThat(restored.query("SELECT n FROM wide WHERE n BETWEEN 1 AND 200")).hasSize(200);
      }
    }
  }

  private static void transfer(HalcyonClient client, int from, int to) {
    if (from == to) {
      return;
    }
    client.transact(transaction -> {
      byte[] source = ("bank/" + from).getBytes(UTF_8);
      byte[] target = ("bank/" + to).getBytes(UTF_8);
      int left = number(transaction.get(source).orElseThrow()) - 1;
      int right = number(transaction.get(target).orElseThrow()) + 1;
      transaction.put(source, Integer.toString(left).getBytes(UTF_8));
      transaction.put(target, Integer.toString(right).getBytes(UTF_8));
      return true;
    });
  }

  private static int number(Entry entry) {
    return Integer.parseInt(entry.text());
  }

  @Test
  void tablesIndexesAndSequencesAreRestoredWithTheirRows() throws Exception {
    sql(
        CLUSTER,
        "CREATE TYPE size AS ENUM ('small', 'large');"
            + "CREATE TABLE city (id serial PRIMARY KEY, name text NOT NULL UNIQUE, people int,"
            + " size size DEFAULT 'small');"
            + "CREATE INDEX city_people ON city (people);"
            + "CREATE TABLE road (a int REFERENCES city, b int REFERENCES city, PRIMARY KEY (a, b));"
            + "CREATE VIEW big AS SELECT name FROM city WHERE people > 20;"
            + "INSERT INTO city (name, people) SELECT 'c' || i, i FROM generate_series(1, 50) AS i;"
            + "INSERT INTO road SELECT i, i + 1 FROM generate_series(1, 49) AS i");
    CLUSTER.client().put("beside", "kv");
    Path full = backedUp("all");
    sql(
        CLUSTER,
        "CREATE TABLE late (x int PRIMARY KEY); INSERT INTO late VALUES (7);"
            + "DELETE FROM road WHERE a = 1; UPDATE city SET people = 1000 WHERE id = 2");
    Path later = backedUp("later", "--incremental-from=" + full);

    try (TestCluster other = fresh(1)) {
      Run restored = restore(other, later);
      assertThat(restored.err()).isEmpty();
      assertThat(sql(other, "SELECT count(*), sum(people) FROM city")).isEqualTo("50,2273");
      assertThat(sql(other, "SELECT id FROM city WHERE people = 1000")).isEqualTo("2");
      assertThat(sql(other, "SELECT count(*) FROM big")).isEqualTo("31");
      assertThat(sql(other, "SELECT count(*), min(a) FROM road")).isEqualTo("48,2");
      assertThat(sql(other, "SELECT x FROM late")).isEqualTo("7");
      assertThat(sql(other, "INSERT INTO city (name, people) VALUES ('new', 1) RETURNING id"))
          .isEqualTo("51");
      Run twice = halcyon("sql", router(other), "-e", "INSERT INTO city (name) VALUES ('c7')");
      assertThat(twice.err()).contains("duplicate key");
      assertThat(other.client().get("beside").orElseThrow().text()).isEqualTo("kv");
      assertThat(restore(other, later, "--overwrite").err()).contains("the cluster has tables");
      singleTablesComeBackBesideOthers(other, later);
    }
    sql(
        CLUSTER,
        "DROP VIEW big; DROP TABLE road; DROP TABLE city; DROP TABLE late; DROP TYPE size");
  }

  private static void singleTablesComeBackBesideOthers(TestCluster other, Path backup) {
    assertThat(restore(other, backup, "--table=road").err())
        .contains("the cluster has \"public.road\" already");
    assertThat(restore(other, backup, "--table=nowhere").err())
        .contains("the backup has no table \"nowhere\"");
    sql(other, "DROP TABLE road; INSERT INTO late VALUES (8)");
    assertThat(restore(other, backup, "--table=road").err()).isEmpty();
    assertThat(sql(other, "SELECT count(*), min(a) FROM road")).isEqualTo("48,2");
    assertThat(halcyon("sql", router(other), "-e", "INSERT INTO road VALUES (1, 999)").err())
        .contains("violates foreign key constraint");

    sql(other, "DROP VIEW big; DROP TABLE road; DROP TABLE city; DROP TYPE size");
    assertThat(restore(other, backup, "--table=road").err())
        .contains("public.road refers to public.city, which the cluster does not have");
    assertThat(restore(other, backup, "--table=road", "--table=city").err()).isEmpty();
    assertThat(sql(other, "SELECT id, size FROM city WHERE name = 'c7'")).isEqualTo("7,small");
    assertThat(sql(other, "SELECT id FROM city WHERE people = 1000")).isEqualTo("2");
    assertThat(sql(other, "INSERT INTO city (name) VALUES ('new') RETURNING id")).isEqualTo("51");
    assertThat(sql(other, "SELECT sum(x) FROM late")).isEqualTo("15");
  }

  @Test
  void rotationLeavesWhatCreateHasMadeAndWhatThatNeeds() throws IOException {
    CLUSTER.client().put("series/1", "x");
    Path series = directory.resolve("series");
    // Named as a rotation would have named it a minute ago.
    Instant then = Instant.ofEpochMilli(SystemClock.INSTANCE.millis()).minusSeconds(60);
    DateTimeFormatter name =
        DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    Path lookalike = backedUp("series/" + name.format(then), "--prefix=series/");
    Path monday = backedUp("series/monday", "--prefix=series/");
    // Two as the first release's rotation has left them.
    List<Path> rotated = new ArrayList<>();
    for (int i = 1; i <= 2; i++) {
      Path made = backedUp("made", "--prefix=series/");
      rotated.add(Files.move(made, series.resolve(name.format(then.plusSeconds(i)))));
    }
    // An incremental backup needs a later timestamp than its base.
    CLUSTER.client().put("series/1", "later");
    Path elsewhere =
        backedUp("elsewhere", "--prefix=series/", "--incremental-from=" + rotated.getFirst());
    CLUSTER.client().put("series/1", "newest");

    Run rotation =
        halcyon(
            "backup",
            "rotate",
            router(CLUSTER),
            "--in=" + series,
            "--prefix=series/",
            "--keep=1ms",
            "--full-every=1ms");
    assertThat(rotation.out()).endsWith("; deleted " + rotated.getLast());
    for (Path kept : List.of(lookalike, monday, elsewhere)) {
      assertThat(halcyon("backup", "verify", kept.toString()).out()).startsWith("whole: ");
    }
    CLUSTER.client().delete("series/1");
    assertThat(restore(CLUSTER, series, "--newest").err()).isEmpty();
    assertThat(CLUSTER.client().get("series/1").orElseThrow().text()).isEqualTo("newest");
  }

  @Test
  void anIncrementalBackupKnowsWhatWasDeleted() throws Exception {
    HalcyonClient client = CLUSTER.client();
    for (int i = 0; i < 50; i++) {
      client.put("inc/" + i, "old");
    }
    client.put("inc/short", "lived", Duration.ofMinutes(30));
    String key =
        "--encrypt-key-file=" + Files.writeString(directory.resolve("key"), "0f".repeat(32));
    try (AutoCloseable _ = LocalBucket.start(directory)) {
      String place = "s3://backups/shop/";
      create(place + "full", "--prefix=inc/", key);
      client.delete("inc/1");
      client.delete("inc/2");
      client.put("inc/2", "again");
      client.put("inc/3", "new");
      client.put("inc/added", "a");
      client.put("inc/gone", "g");
      client.delete("inc/gone");
      create(place + "first", "--prefix=inc/", "--incremental-from=" + place + "full", key);
      client.delete("inc/4");
      client.put("inc/1", "back");
      create(place + "second", "--prefix=inc/", "--incremental-from=" + place + "first", key);
      Map<String, String> now = pairs(client, "inc/", ReadOptions.LINEARIZABLE);
      String first = moment(place + "first", key);
      Map<String, String> then = pairs(client, "inc/", ReadOptions.at(Timestamps.read(first)));

      assertThat(halcyon("backup", "verify", place + "second", key).out()).startsWith("whole: ");
      assertThat(halcyon("backup", "verify", place + "second").err()).contains("is encrypted");
      assertThat(halcyon("backup", "list", place, key).out().lines()).hasSize(4);
      Run small = halcyon("backup", "show", place + "second", "-o", "json", key);
      assertThat(small.out()).contains("\"records\":2,\"deletions\":1");
      try (TestCluster other = fresh(2)) {
        assertThat(restore(other, place + "second", "--at=" + first, key).err()).isEmpty();
        assertThat(pairs(other.client(), "", ReadOptions.LINEARIZABLE)).isEqualTo(then);
        assertThat(other.client().get("inc/short").orElseThrow().expiresAt()).isPresent();
        assertThat(restore(other, place + "second", key).err()).contains("--overwrite");
        assertThat(restore(other, place + "second", "--overwrite", key).err()).isEmpty();
        assertThat(pairs(other.client(), "", ReadOptions.LINEARIZABLE)).isEqualTo(now);
      }
    }
  }

  @Test
  void aFlippedByteIsFoundBeforeAnythingIsWritten() throws Exception {
    HalcyonClient client = CLUSTER.client();
    for (int i = 0; i < 100; i++) {
      client.put("flip/" + i, "value " + i);
    }
    Path backup = backedUp("flip", "--prefix=flip/");
    Path damaged;
    try (Stream<Path> files = Files.list(backup.resolve("data"))) {
      damaged = files.sorted().toList().getLast();
    }
    try (RandomAccessFile file = new RandomAccessFile(damaged.toFile(), "rw")) {
      long place = file.length() - 3;
      file.seek(place);
      int before = file.read();
      file.seek(place);
      file.write(before ^ 4);
    }
    assertThat(halcyon("backup", "verify", backup.toString()).err())
        .contains(damaged.getFileName().toString())
        .contains("is damaged");
    try (TestCluster other = fresh(1)) {
      Run restored = restore(other, backup);
      assertThat(restored.code()).isEqualTo(1);
      assertThat(restored.err()).contains(damaged.toString()).contains("is damaged");
      assertThat(pairs(other.client(), "", ReadOptions.LINEARIZABLE)).isEmpty();
    }
  }

  @Test
  void aBackupWithoutAManifestIsRefused() throws Exception {
    CLUSTER.client().put("half/1", "x");
    Path backup = backedUp("half", "--prefix=half/");
    Path manifest = backup.resolve("MANIFEST.json");
    byte[] whole = Files.readAllBytes(manifest);
    Files.delete(manifest);
    assertThat(restore(CLUSTER, backup, "--overwrite").err())
        .contains("holds no finished backup")
        .contains("interrupted");
    assertThat(halcyon("backup", "create", router(CLUSTER), "--to=" + backup).err())
        .contains("is not empty");
    whole[whole.length / 2] ^= 1;
    Files.write(manifest, whole);
    assertThat(restore(CLUSTER, backup, "--overwrite").err())
        .contains("does not match its checksum");
    assertThat(halcyon("backup", "create", router(CLUSTER), "--to=" + backup).err())
        .contains("already holds a backup");
  }

  @Test
  void aClusterThatHoldsSomethingIsNotWrittenOverUnasked() {
    HalcyonClient client = CLUSTER.client();
    client.put("over/1", "then");
    Path backup = backedUp("over", "--prefix=over/");
    client.put("over/1", "now");
    assertThat(restore(CLUSTER, backup).err()).contains("--overwrite");
    assertThat(client.get("over/1").orElseThrow().text()).isEqualTo("now");
    assertThat(restore(CLUSTER, backup, "--overwrite", "--prefix=over/").err()).isEmpty();
    assertThat(client.get("over/1").orElseThrow().text()).isEqualTo("then");
  }

  @Test
  void aMomentThatIsKeptNoMoreIsRefused() {
    Run run =
        halcyon(
            "backup",
            "create",
            router(CLUSTER),
            "--to=" + directory.resolve("old"),
            "--at=2020-01-01T00:00:00Z");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).contains("gc window");
    assertThat(directory.resolve("old/MANIFEST.json")).doesNotExist();
  }

  @Test
  @Tag("release")
  void aTableComesBackWithItsLargeValuesAndOnlyWithWhatItsPoliciesNeed() throws IOException {
    String readers = "CREATE TABLE readers AS SELECT 1 AS paper; GRANT SELECT ON readers TO PUBLIC";
    SqlClient sql = CLUSTER.client().sql();
    sql.update("CREATE ROLE clerk; " + readers);
    sql.update(
        """
        CREATE TABLE papers AS SELECT id, repeat('p', 1500000) AS scan FROM generate_series(1, 2) id;
        ALTER TABLE papers ENABLE ROW LEVEL SECURITY;
        CREATE POLICY allowed ON papers TO clerk USING (id IN (SELECT paper FROM readers))
        """);
    Path backup = backedUp("papers");
    sql.update("DROP TABLE papers, readers; DROP ROLE clerk");
    for (String missing : List.of("CREATE ROLE clerk", readers)) {
      assertThat(restore(CLUSTER, backup, "--table=papers").err())
          .contains("policy allowed on table papers needs");
      sql.update(missing);
    }
    assertThat(restore(CLUSTER, backup, "--table=papers").err()).isEmpty();
    sql.update("GRANT SELECT ON papers TO clerk");
    long seen =
        sql.transact(session -> {
          session.update("SET LOCAL ROLE clerk");
          return session.query("SELECT sum(length(scan)) FROM papers").getFirst().getLong(0);
        });
    assertThat(seen).isEqualTo(1_500_000);
    sql.update("DROP TABLE papers, readers; DROP ROLE clerk");
  }
}
