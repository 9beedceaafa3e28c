package io.halcyon.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.chaos.InProcessCommands;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.integration.TestClusters;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Continuous backups, and restores of their moments.
@Tag("smoke")
class PointInTimeIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(2).spreadTables();

  private static final String DIGEST =
      "SELECT count(*), md5(string_agg(x::text, ',' ORDER BY id)) FROM %s x";

  @TempDir Path directory;

  private String router = CLUSTER.routerAddress();
  private HalcyonClient client = CLUSTER.client();

  /// Returns what a command printed, or throws that.
  private static String halcyonAt(String address, String... words) {
    return new InProcessCommands(HalcyonCommand::line).run(address, words).strip();
  }

  private String halcyon(String... words) {
    return halcyonAt(router, words);
  }

  private String sql(String database, String statements) {
    return halcyon("sql", "--database=" + database, "-o", "csv", "-e", statements);
  }

  private String place() {
    return directory.resolve("continuous").toString();
  }

  private void round() {
    halcyon("backup", "continuous", "--in=" + place(), "--rounds=1");
  }

  private String restore(String... words) {
    return halcyon(
        Stream.concat(Stream.of("restore", "--from=" + place()), Stream.of(words))
            .toArray(String[]::new));
  }

  /// Returns the option that names the moment before a change.
  private String before(String change, String name, String... options) {
    String history =
        halcyon(
            Stream.concat(Stream.of("backup", "history", place()), Stream.of(options))
                .toArray(String[]::new));
    Matcher line = Pattern.compile(change + " +" + name + " +(\\S+)").matcher(history);
    assertThat(line.find()).as(history).isTrue();
    return "--at=" + line.group(1);
  }

  private static Map<String, String> pairs(HalcyonClient of) {
    Map<String, String> pairs = new TreeMap<>();
    of.scan(Scan.prefix("kept/")).forEach(pair -> pairs.put(pair.keyText(), pair.text()));
    return pairs;
  }

  private record Moment(String at, String snapshot, String rows, Map<String, String> pairs) {}

  private Moment moment(int number) {
    String snapshot = directory.resolve("snapshot" + number).toString();
    Matcher at =
        Pattern.compile("backup of (\\S+)")
            .matcher(halcyon("backup", "create", "--to=" + snapshot));
    assertThat(at.find()).isTrue();
    return new Moment(
        "--at=" + at.group(1), snapshot, sql("seeded", DIGEST.formatted("t")), pairs(client));
  }

  private void writeSome(RandomGenerator random) {
    for (int i = 0; i < 3; i++) {
      client.put("kept/" + random.nextInt(6), "v" + random.nextInt());
      client.delete("kept/" + random.nextInt(12));
      client.put(
          "expiring/" + random.nextInt(3), "v", Duration.ofMillis(1 + random.nextInt(2_000)));
    }
    sql(
        "seeded",
        """
        INSERT INTO t SELECT i, %d, 'new' FROM generate_series(1, 40, %d) i
          ON CONFLICT (id) DO UPDATE SET n = excluded.n;
        DELETE FROM t WHERE id < 40 AND id %% 5 = %d
        """
            .formatted(random.nextInt(), 1 + random.nextInt(4), random.nextInt(5)));
  }

  private static void restartANode(EmbeddedCluster cluster) {
    try {
      cluster.node(1).stop();
      cluster.node(1).start();
      cluster.awaitReady(Duration.ofMinutes(2));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @SeededTest(runs = 1)
  @Tag("release")
  void everyMomentOfAHistoryIsRestored(RandomGenerator random) throws IOException {
    try (EmbeddedCluster cluster = Halcyon.cluster(3).shards(2).spreadTables().start()) {
      router = cluster.routerAddress();
      client = cluster.client();
      restoreEveryMoment(cluster, random);
    }
  }

  private void restoreEveryMoment(EmbeddedCluster cluster, RandomGenerator random)
      throws IOException {
    sql("halcyon", "CREATE DATABASE seeded");
    sql("seeded", "CREATE TABLE t (id int PRIMARY KEY, n int, pad text)");
    List<Runnable> events = new ArrayList<>();
    // The load, the index and the rewrite are large enough to be ingested as files.
    Stream.of(
            "DROP TABLE t; CREATE TABLE t AS SELECT id, 0 n, repeat('x', 500) pad FROM generate_series(1, 3000) id; ALTER TABLE t ADD PRIMARY KEY (id)",
            "CREATE INDEX ON t (id, pad)",
            "UPDATE t SET n = id",
            "ALTER TABLE t ALTER n TYPE numeric USING n + 0.5",
            "TRUNCATE t")
        .forEach(statement -> events.add(() -> sql("seeded", statement)));
    events.add(2, () -> cluster.splitShard(1));
    events.add(4, () -> halcyon("admin", "shard", "add", "--throttle=1GiB", "--wait=3m"));
    events.add(6, () -> restartANode(cluster));
    List<Moment> moments = new ArrayList<>();
    writeSome(random);
    round();
    for (Runnable event : events) {
      event.run();
      moments.add(moment(moments.size()));
      if (random.nextBoolean()) {
        round();
      }
      writeSome(random);
    }
    round();

    for (Moment moment : moments) {
      assertThat(halcyon("backup", "verify", place(), "--against=" + moment.snapshot()))
          .contains("keys are as in");
    }
    assertThat(halcyon("backup", "history", place(), "--table=t"))
        .contains("dropped", "created", "truncated or rewritten");
    Moment chosen = moments.get(random.nextInt(moments.size()));
    restore(chosen.at(), "--table=seeded.public.t", "--as=copy");
    assertThat(sql("seeded", DIGEST.formatted("copy"))).isEqualTo(chosen.rows());
    chosen = moments.get(random.nextInt(moments.size()));
    try (TestCluster other = TestClusters.ofShards(1).start()) {
      halcyonAt(other.routerAddress(), "restore", "--from=" + place(), chosen.at());
      assertThat(pairs(other.client())).isEqualTo(chosen.pairs());
      assertThat(
              halcyonAt(
                  other.routerAddress(),
                  "sql",
                  "--database=seeded",
                  "-o",
                  "csv",
                  "-e",
                  DIGEST.formatted("t")))
          .isEqualTo(chosen.rows());
    }
  }

  @Test
  void aTableReturnsUnderANewNameOrItsOwn() {
    round();
    sql(
        "halcyon",
        """
        CREATE TABLE customers (id int PRIMARY KEY);
        CREATE TABLE orders (id serial PRIMARY KEY, customer int REFERENCES customers) PARTITION BY RANGE (id);
        CREATE TABLE orders_low PARTITION OF orders FOR VALUES FROM (0) TO (2);
        CREATE TABLE rest PARTITION OF orders DEFAULT;
        CREATE INDEX by_customer ON orders (customer);
        CREATE TABLE items (id int REFERENCES orders);
        CREATE ROLE clerk;
        CREATE POLICY own ON orders USING (orders.id = 1);
        ALTER TABLE orders ENABLE ROW LEVEL SECURITY;
        INSERT INTO customers VALUES (7);
        INSERT INTO orders (customer) VALUES (7), (7), (7)
        """);
    sql("halcyon", "DROP TABLE orders CASCADE");
    round();
    String at = before("dropped", "halcyon.public.orders");

    assertThatThrownBy(() -> restore("--table=orders")).hasMessageContaining("has no table");
    assertThat(restore(at, "--table=orders"))
        .contains(
            "from orders to customers is restored as NOT VALID",
            "from items to orders is not restored");
    assertThat(restore(at, "--table=orders", "--as=earlier"))
        .contains("to customers is not restored");
    restore(at, "--table=orders", "--as=rescue.orders");
    restore(at, "--database=halcyon", "--as=whole");

    sql("halcyon", "INSERT INTO earlier (customer) VALUES (8); GRANT SELECT ON earlier TO clerk");
    assertThat(
            sql(
                "halcyon",
                """
                SELECT (SELECT count(*) FROM orders), (SELECT count(*) FROM earlier_rest),
                  (SELECT count(*) FROM rescue.orders_low), 'earlier_by_customer'::regclass,
                  pg_get_serial_sequence('earlier', 'id')
                """))
        .endsWith("3,3,1,earlier_by_customer,public.earlier_id_seq");
    assertThat(sql("halcyon", "SET ROLE clerk; SELECT count(*) FROM earlier")).endsWith("\n1");
    assertThat(sql("whole", "SELECT count(*) FROM orders WHERE customer = 7")).endsWith("\n3");
    assertThatThrownBy(() -> restore(at, "--table=orders", "--as=earlier"))
        .hasMessageContaining("already");
    assertThatThrownBy(() -> restore(at, "--table=orders", "--as=a.b.c"))
        .hasMessageContaining("invalid name");
    assertThatThrownBy(() -> restore(at, "--as=x")).hasMessageContaining("--as needs");
    assertThatThrownBy(() -> restore("--at=1 day ago")).hasMessageContaining("before the start");
  }

  @Test
  @Tag("release")
  void aDroppedDatabaseReturnsWithItsObjectsAndPrivileges() {
    sql("halcyon", "CREATE DATABASE shop");
    round();
    sql(
        "shop",
        """
        CREATE ROLE ann;
        CREATE TYPE mood AS ENUM ('sad', 'glad');
        CREATE TYPE pair AS (m mood, n int);
        CREATE DOMAIN small AS int CHECK (VALUE < 9);
        CREATE TABLE t (id serial PRIMARY KEY, m mood, n small, parent int REFERENCES t);
        CREATE FUNCTION paired(r t) RETURNS pair LANGUAGE sql AS 'SELECT r.m, r.n::int';
        CREATE FUNCTION plus(a int, b int) RETURNS int LANGUAGE sql AS 'SELECT a + b';
        CREATE AGGREGATE total(int) (sfunc = plus, stype = int, initcond = '0');
        CREATE FUNCTION who() RETURNS text LANGUAGE sql SECURITY DEFINER AS 'SELECT current_user::text';
        ALTER FUNCTION who() OWNER TO ann;
        CREATE FUNCTION cheer() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.m = ''glad''; RETURN NEW; END';
        CREATE TRIGGER cheer BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION cheer();
        CREATE VIEW v AS SELECT id, m FROM t;
        CREATE VIEW ticket AS SELECT nextval('t_id_seq') n;
        INSERT INTO t (n) VALUES (1), (2);
        CREATE MATERIALIZED VIEW mv AS SELECT count(*) FROM v;
        GRANT SELECT (m) ON v TO ann;
        ALTER DEFAULT PRIVILEGES GRANT INSERT ON TABLES TO ann
        """);
    sql("halcyon", "DROP DATABASE shop WITH (FORCE)");
    sql("halcyon", "DROP ROLE ann");
    round();
    String at = before("dropped", "shop");

    assertThatThrownBy(() -> restore(at, "--database=shop"))
        .hasMessageContaining("create ann first");
    sql("halcyon", "CREATE ROLE ann");
    restore(at, "--database=shop");
    assertThatThrownBy(() -> restore(at, "--database=shop")).hasMessageContaining("--as");
    restore(at, "--database=shop", "--as=shop2");

    sql(
        "shop2",
        "INSERT INTO t (n) VALUES (3); CREATE TABLE later (); REFRESH MATERIALIZED VIEW mv");
    assertThat(
            sql(
                "shop2",
                """
                SELECT total(n), min((paired(t)).m), who(), (TABLE mv), (TABLE ticket) > max(id),
                  has_column_privilege('ann', 'v', 'm', 'select'), has_table_privilege('ann', 't', 'select'),
                  has_table_privilege('ann', 'later', 'insert')
                FROM t
                """))
        .endsWith("6,glad,ann,3,t,t,f,t");
    assertThat(sql("shop", "SELECT count(*), (TABLE mv) FROM v")).endsWith("2,2");
  }

  @Test
  @Tag("release")
  void anEncryptedBackupInABucketIsResumedShownAndRestored() throws Exception {
    String key =
        "--encrypt-key-file=" + Files.writeString(directory.resolve("key"), "0f".repeat(32));
    String place = "s3://backups/shop";
    try (AutoCloseable _ = LocalBucket.start(directory)) {
      halcyon("backup", "continuous", "--in=" + place, "--rounds=1", key);
      client.put("bucket/a", "saved");
      halcyon("backup", "continuous", "--in=" + place, "--rounds=2", "--interval=10ms", key);
      client.delete("bucket/a");

      assertThat(halcyon("backup", "list", "s3://backups", key)).contains("continuous", "FROM");
      assertThat(halcyon("backup", "show", place, key)).contains("LAG_SECONDS", "full");
      assertThatThrownBy(() -> halcyon("backup", "verify", place))
          .hasMessageContaining("is encrypted");
      halcyon("restore", "--newest", "--from=" + place, "--prefix=bucket/", key);
      assertThat(client.get("bucket/a").orElseThrow().text()).isEqualTo("saved");
    }
  }

  /// The archive was written at cluster version 15 and must never be recorded again. After its full
  /// backup of rows 1 to 3, a row was updated, one deleted and one inserted, and the table dropped.
  @Test
  void aRecordedBackupStillRestores() throws IOException {
    try (var zip =
        new ZipInputStream(
            Objects.requireNonNull(getClass().getResourceAsStream("continuous-15.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = Path.of(place(), entry.getName());
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.copy(zip, file);
      }
    }
    String key =
        "--encrypt-key-file=" + Files.writeString(directory.resolve("key"), "0f".repeat(32));
    String at = before("dropped", "recorded.public.t", key);

    restore(at, key, "--database=recorded");
    restore(at, key, "--prefix=recorded/");

    assertThat(sql("recorded", "SELECT string_agg(id || v, ' ' ORDER BY id) FROM t"))
        .endsWith("\n1one 2second 4four");
    assertThat(client.get("recorded/step").orElseThrow().text()).isEqualTo("3");
  }

  @Test
  @Tag("release")
  void schedulesProtectHistoryAndEveryBackupIsRecorded() {
    round();
    halcyon("backup", "rotate", "--in=" + directory.resolve("series"), "--prefix=none");
    halcyon("backup", "create", "--to=" + directory.resolve("once"), "--prefix=none");
    halcyon(
        "backup",
        "create",
        "--to=" + directory.resolve("monday"),
        "--prefix=none",
        "--schedule=daily");

    assertThat(halcyon("admin", "history", "protections"))
        .contains(place(), "/series", "backup daily")
        .doesNotContain("/once");
    assertThat(halcyon("admin", "history", "backups"))
        .contains(place(), "/series", "/once", "/monday");
  }
}
