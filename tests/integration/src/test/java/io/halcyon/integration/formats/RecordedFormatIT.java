package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.HeldLock;
import io.halcyon.client.Lease;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.WriteOptions;
import io.halcyon.core.key.StoredKey;
import io.halcyon.integration.Erasures;
import io.halcyon.proto.v1.FinalizeUpgradeRequest;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.testkit.ClusterBuilder;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that this build reads data written by earlier builds, because an upgrade does not rewrite
/// data. The recorded node was killed, so its newest entries are only in the Raft log.
///
/// A failure means that a format has changed. Give the new format a cluster version (ADR-0028), or
/// existing clusters lose their data.
@Tag("smoke")
class RecordedFormatIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final SqlOptions SHOP = SqlOptions.DEFAULT.in("shop");
  private static final int KEYS = 200;
  private static final List<String> INVERTED =
      List.of(
          "CREATE INDEX terms ON kinds USING gin (j, j jsonb_path_ops, a, t gin_trgm_ops, n, u, ts, m)",
          "CREATE PROCEDURE find(element int, OUT found int) LANGUAGE sql SECURITY DEFINER"
              + " AS 'SELECT id FROM kinds WHERE element = ANY (a)'");

  private static final List<String> OF_LEVEL_SIX =
      List.of(
          "CREATE TABLE people (mail citext PRIMARY KEY, words tsvector, asked tsquery)",
          "CREATE INDEX lexemes ON kinds USING gin (to_tsvector('german', t))",
          "CREATE POLICY few ON orders USING (customer IN (SELECT 'c' || id FROM kinds))",
          "ALTER TABLE orders ENABLE ROW LEVEL SECURITY",
          "CREATE VIEW own WITH (security_invoker) AS TABLE orders",
          "CREATE ROLE auditor BYPASSRLS",
          "CREATE TABLE wide AS SELECT repeat('w', 1100000) AS v");

  private static final String MARKS =
      """
      CREATE TABLE marks (a int);
      CREATE FUNCTION seat() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF tg_op = 'DELETE' THEN INSERT INTO seats TABLE was; ELSE INSERT INTO seats VALUES (length(tg_op)); END IF;
        RETURN NULL;
      END $$;
      """;

  private static final List<String> OF_LEVEL_SEVEN =
      List.of(
          "CREATE TABLE seats (n int UNIQUE INITIALLY DEFERRED)",
          "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON marks INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION seat()",
          "CREATE TRIGGER gone AFTER DELETE ON marks REFERENCING OLD TABLE AS was EXECUTE FUNCTION seat()",
          "CREATE TRIGGER emptied AFTER TRUNCATE ON marks EXECUTE FUNCTION seat()",
          "CREATE TYPE pair AS (n int, word varchar(3))",
          "CREATE FUNCTION marked(mark marks) RETURNS int RETURN mark.a",
          "CREATE FUNCTION half(n int) RETURNS int IMMUTABLE RETURN n / 2; CREATE INDEX halves ON marks (half(a))",
          "COMMENT ON CONSTRAINT kinds_pkey ON kinds IS 'first'");

  private static final List<String> OF_LEVEL_EIGHT =
      List.of(
          "CREATE TABLE documents (j jsonb PRIMARY KEY); INSERT INTO documents VALUES ('[]'), ('{\"a\": [1.5, true, null, \"s\"]}')",
          "CREATE FUNCTION twice(anyelement) RETURNS anyarray LANGUAGE sql AS 'SELECT ARRAY[$1, $1]'",
          """
          CREATE FUNCTION spend() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.sum := 5; RETURN NEW; END';
          CREATE TRIGGER spend INSTEAD OF INSERT ON spenders FOR EACH ROW EXECUTE FUNCTION spend()
          """);

  private static final List<String> OF_LEVEL_NINE =
      List.of(
          """
          CREATE TABLE stays (room int, nights daterange, prices nummultirange UNIQUE, EXCLUDE USING gist (nights WITH &&, room WITH =));
          INSERT INTO stays VALUES (1, '[2026-01-01,2026-01-05]', '{(,1.50],[3,4)}'), (1, 'empty', '{}')
          """,
          "ALTER TABLE orders ADD EXCLUDE (id WITH =)",
          "CREATE INDEX spans ON orders (numrange(0, total))",
          "CREATE DOMAIN term AS tstzrange",
          "CREATE FUNCTION extent(anyrange) RETURNS anyelement LANGUAGE sql AS 'SELECT upper($1) - lower($1)'");

  private static final List<String> OF_LEVEL_TEN =
      List.of(
          "CREATE TABLE lines (n int, bill int, PRIMARY KEY (n, bill)) DISTRIBUTE BY (bill)",
          """
          CREATE ROLE scribe; CREATE TABLE ledger (n int); ALTER TABLE ledger OWNER TO scribe;
          REVOKE DELETE ON ledger FROM scribe
          """);

  private static final List<String> OF_LEVEL_ELEVEN =
      List.of(
          "CREATE DOMAIN grade AS int CHECK (VALUE < 7); CREATE TABLE reports (grades grade[])",
          "CREATE TYPE place AS (x int); CREATE TYPE visit AS (at place, rooms int[])",
          "CREATE VIEW numbers AS SELECT 0 AS n" + " UNION ALL SELECT 1".repeat(250));

  /// Accepted at every cluster version, but stored differently from version 11 on.
  private static final String OVERLOAD =
      """
      CREATE EXTENSION pg_trgm;
      CREATE FUNCTION age(born date) RETURNS int LANGUAGE sql AS 'SELECT 41';
      CREATE FUNCTION aged() RETURNS text LANGUAGE sql AS 'SELECT age(current_date)::text'
      """;

  /// Stored inside the role below cluster version 12, and converted to rows when the role next
  /// changes.
  private static final String GRANTS_BEFORE_LEVEL_TWELVE =
      """
      CREATE ROLE porter; CREATE TABLE doors (n int); CREATE TABLE rooms (n int);
      ALTER TABLE doors OWNER TO porter; GRANT SELECT, DELETE ON rooms TO porter
      """;

  private static final String LOCAL_INDEX = "CREATE INDEX by_total ON orders (total) WITH (local)";

  @TempDir Path directory;

  private EmbeddedCluster cluster() throws IOException {
    return builder().start();
  }

  private ClusterBuilder builder() {
    return Halcyon.cluster(1).shards(2).directory(directory).readyWithin(PATIENCE);
  }

  /// The last cluster versions of the releases 0.1.0, 0.2.0 and 0.3.0.
  @ParameterizedTest
  @ValueSource(
      ints = {
        ClusterVersions.OWNERS_PRIVILEGES,
        ClusterVersions.PLACEMENT,
        ClusterVersions.LOGICAL_REPLICATION
      })
  void dataOfAReleaseIsReadAndWritten(int level) throws IOException {
    readAndWrite(level);
  }

  static IntStream unreleasedVersions() {
    return IntStream.of(
        1,
        ClusterVersions.DATABASES,
        ClusterVersions.INVERTED_INDEXES,
        ClusterVersions.OUT_OF_LINE_VALUES,
        ClusterVersions.DEFERRALS,
        ClusterVersions.VIEW_TRIGGERS,
        ClusterVersions.RANGES,
        ClusterVersions.ROW_LOCK_MODES,
        ClusterVersions.FAULT_ISOLATION,
        ClusterVersions.SPLITS,
        ClusterVersions.PARTITIONS,
        ClusterVersions.INTENT_BATCHES,
        ClusterVersions.PREDEFINED_ROLES,
        ClusterVersions.CHANGE_RECORDS,
        ClusterVersions.COLOCATION);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("unreleasedVersions")
  void dataOfAnotherVersionIsRead(int level) throws IOException {
    unpack(level);
    try (EmbeddedCluster cluster = cluster()) {
      readFirstLevel(cluster);
      finalizeUpgrade(cluster);
      readLaterLevels(cluster, level, false);
    }
  }

  @Tag("release")
  @ParameterizedTest
  @MethodSource("unreleasedVersions")
  void dataOfAnotherVersionIsReadAndWritten(int level) throws IOException {
    readAndWrite(level);
  }

  private void readAndWrite(int level) throws IOException {
    unpack(level);
    try (EmbeddedCluster cluster = cluster()) {
      readFirstLevel(cluster);
      requireLaterFeaturesRefused(cluster, level);
      if (level < ClusterVersions.BUILD.newest()) {
        finalizeUpgrade(cluster);
      }
      readLaterLevels(cluster, level, true);
    }
  }

  private static void readFirstLevel(EmbeddedCluster cluster) {
    HalcyonClient client = cluster.client().withTimeout(PATIENCE);
    assertThat(client.scan(Scan.prefix("key")).toList())
        .extracting(Entry::text)
        .containsExactlyElementsOf(
            IntStream.range(0, KEYS).filter(i -> i % 10 != 0).mapToObj(i -> "second" + i).toList());
    assertThat(client.increment("counter", 1).value()).isEqualTo(43);

    SqlClient sql = cluster.client().sql();
    assertThat(sql.query("SELECT row_to_json(k)::text FROM kinds k ORDER BY id"))
        .extracting(row -> row.getString(0))
        .containsExactly(
            "{\"id\":1,\"b\":true,\"i\":-7,\"l\":9223372036854775807,\"d\":0.5,\"n\":12.3400,\"t\":\"häß\","
                + "\"by\":\"\\\\x00ff\",\"u\":\"00000000-0000-0000-0000-000000000001\",\"da\":\"1999-12-31\","
                + "\"ts\":\"2024-01-02T03:04:05.000006\",\"tz\":\"2024-02-29T12:00:00+00:00\","
                + "\"iv\":\"1 mon 2 days 03:00:00\",\"j\":{\"k\": [1, null]},\"a\":[1,null,3],\"m\":\"sad\"}",
            "{\"id\":2,\"b\":null,\"i\":null,\"l\":null,\"d\":null,\"n\":null,\"t\":null,\"by\":null,\"u\":null,"
                + "\"da\":null,\"ts\":null,\"tz\":null,\"iv\":null,\"j\":null,\"a\":null,\"m\":null}");
    // Check the index, the view and the constraints.
    assertThat(sql.query("SELECT count(*) FROM orders WHERE customer = 'c7' AND total > 0"))
        .singleElement()
        .satisfies(row -> assertThat(row.getLong(0)).isEqualTo(10));
    assertThat(sql.query("SELECT customer FROM spenders ORDER BY 1 LIMIT 1"))
        .singleElement()
        .satisfies(row -> assertThat(row.getString(0)).isEqualTo("c0"));
    sql.update("INSERT INTO orders (customer, total) VALUES ('c7', 1)");
    assertThat(sql.query("SELECT max(id) FROM orders"))
        .singleElement()
        .satisfies(row -> assertThat(row.getLong(0)).isGreaterThan(100));
    assertThatThrownBy(() -> cluster.client().sql().update("INSERT INTO kinds (id) VALUES (2)"))
        .hasMessageContaining("duplicate key");
  }

  private static void requireLaterFeaturesRefused(EmbeddedCluster cluster, int level) {
    SqlClient sql = cluster.client().sql();
    if (level < ClusterVersions.DATABASES) {
      databasesWaitForTheirLevel(sql);
    }
    if (level < ClusterVersions.INVERTED_INDEXES) {
      refusedUntilFinalized(sql, INVERTED.getFirst(), INVERTED.getLast());
    }
    if (level < ClusterVersions.OUT_OF_LINE_VALUES) {
      refusedUntilFinalized(sql, OF_LEVEL_SIX.toArray(String[]::new));
    }
    if (level < ClusterVersions.DEFERRALS) {
      refusedUntilFinalized(
          sql, OF_LEVEL_SEVEN.stream().map(each -> MARKS + each).toArray(String[]::new));
    }
    if (level < ClusterVersions.VIEW_TRIGGERS) {
      refusedUntilFinalized(sql, OF_LEVEL_EIGHT.toArray(String[]::new));
    }
    if (level < ClusterVersions.RANGES) {
      refusedUntilFinalized(sql, OF_LEVEL_NINE.toArray(String[]::new));
    }
    if (level < ClusterVersions.OWNERS_PRIVILEGES) {
      refusedUntilFinalized(sql, OF_LEVEL_TEN.toArray(String[]::new));
    }
    if (level < ClusterVersions.ROW_LOCK_MODES) {
      refusedUntilFinalized(sql, OF_LEVEL_ELEVEN.toArray(String[]::new));
    }
    if (level < ClusterVersions.FAULT_ISOLATION) {
      sql.update(GRANTS_BEFORE_LEVEL_TWELVE);
    }
    if (level < ClusterVersions.SPLITS) {
      refusedUntilFinalized(sql, LOCAL_INDEX);
    }
    if (level < ClusterVersions.PARTITIONS) {
      refusedUntilFinalized(sql, LevelFourteen.DEFINITIONS.toArray(String[]::new));
    }
    if (level < ClusterVersions.PLACEMENT) {
      refusedUntilFinalized(sql, LevelFifteen.DEFINITIONS.toArray(String[]::new));
      LevelFifteen.historyIsRefused(cluster);
    }
    if (level < ClusterVersions.LOGICAL_REPLICATION) {
      refusedUntilFinalized(sql, LevelSeventeen.DEFINITIONS.toArray(String[]::new));
    }
    if (level < ClusterVersions.PREDEFINED_ROLES) {
      refusedUntilFinalized(sql, LevelEighteen.DEFINITIONS.toArray(String[]::new));
    }
    if (level < ClusterVersions.COLOCATION) {
      refusedUntilFinalized(sql, LevelTwenty.DEFINITIONS.toArray(String[]::new));
    }
  }

  /// Reads what each cluster version has added to the archive.
  ///
  /// @param completes whether to write and read the data of later versions too
  private static void readLaterLevels(EmbeddedCluster cluster, int level, boolean completes) {
    SqlClient sql = cluster.client().sql();
    // Writes a version's data if the archive lacks it, and returns whether it is there.
    BiPredicate<Integer, Runnable> has =
        (version, write) -> {
          if (level < version && completes) {
            write.run();
          }
          return level >= version || completes;
        };
    if (level >= ClusterVersions.COLOCATION) {
      LevelTwenty.readAutomaticMoves(sql);
    }
    if (has.test(ClusterVersions.COLOCATION, () -> LevelTwenty.write(sql))) {
      LevelTwenty.read(sql);
    }
    if (has.test(ClusterVersions.CHANGE_RECORDS, () -> LevelNineteen.write(sql))) {
      LevelNineteen.read(sql);
    }
    if (has.test(ClusterVersions.PREDEFINED_ROLES, () -> LevelEighteen.write(sql))) {
      LevelEighteen.read(sql);
    }
    if (has.test(ClusterVersions.LOGICAL_REPLICATION, () -> LevelSeventeen.write(sql))) {
      LevelSeventeen.read(sql);
    }
    if (has.test(ClusterVersions.INTENT_BATCHES, () -> LevelSixteen.write(sql))) {
      LevelSixteen.read(sql);
    }
    if (has.test(ClusterVersions.PARTITIONS, () -> LevelFourteen.write(sql))) {
      LevelFourteen.read(sql);
    }
    if (has.test(ClusterVersions.SPLITS, () -> writeLevelThirteen(cluster))) {
      readLevelThirteen(cluster);
    }
    if (level >= ClusterVersions.PLACEMENT) {
      LevelFifteen.readErasure(cluster);
    }
    if (has.test(ClusterVersions.PLACEMENT, () -> LevelFifteen.write(cluster))) {
      LevelFifteen.read(cluster);
    }
    if (has.test(ClusterVersions.FAULT_ISOLATION, () -> writeLevelTwelve(sql))) {
      readLevelTwelve(sql);
    }
    if (has.test(ClusterVersions.ROW_LOCK_MODES, () -> writeLevelEleven(sql))) {
      if (level < ClusterVersions.ROW_LOCK_MODES) {
        writeLease(cluster.client());
      }
      readLease(cluster.client());
      readLevelEleven(sql);
    }
    if (has.test(ClusterVersions.OWNERS_PRIVILEGES, () -> OF_LEVEL_TEN.forEach(sql::update))) {
      readLevelTen(sql);
    }
    boolean hasNine = has.test(ClusterVersions.RANGES, () -> OF_LEVEL_NINE.forEach(sql::update));
    boolean hasEight =
        has.test(ClusterVersions.VIEW_TRIGGERS, () -> OF_LEVEL_EIGHT.forEach(sql::update));
    if (hasNine) {
      readLevelNine(sql);
    }
    if (hasEight) {
      readLevelEight(sql);
    }
    boolean hasSeven = has.test(ClusterVersions.DEFERRALS, () -> writeLevelSeven(sql));
    boolean hasSix = has.test(ClusterVersions.OUT_OF_LINE_VALUES, () -> writeLevelSix(sql));
    if (hasSeven) {
      readLevelSeven(sql);
    }
    boolean hasFive =
        has.test(ClusterVersions.INVERTED_INDEXES, () -> INVERTED.forEach(sql::update));
    if (hasSix) {
      readLevelSix(sql);
    }
    if (hasFive) {
      sql.query("SELECT bt_index_check('terms')");
      assertThat(sql.query("CALL find(3, NULL)").getFirst().getLong(0)).isOne();
    }
    if (has.test(ClusterVersions.DATABASES, () -> writeDatabase(sql))) {
      assertThat(
              sql.with(SHOP)
                  .query("UPDATE t SET a = a RETURNING current_setting('lock_timeout') || a"))
          .extracting(row -> row.getString(0))
          .containsExactly("3sx!");
    }
  }

  private static void readLevelEight(SqlClient sql) {
    assertThat(
            sql.query("INSERT INTO spenders VALUES ('x') RETURNING twice(sum)::text")
                .getFirst()
                .getString(0))
        .isEqualTo("{5,5}");
    sql.query("SELECT bt_index_check('documents_pkey')");
    assertThat(sql.query("SELECT FROM documents WHERE j = '{\"a\": [1.50, true, null, \"s\"]}'"))
        .hasSize(1);
  }

  /// The last statement is large enough to be ingested, and leaves staged files in the logs.
  private static void writeLevelThirteen(EmbeddedCluster cluster) {
    SqlClient sql = cluster.client().sql();
    sql.update(LOCAL_INDEX);
    sql.update("ANALYZE orders");
    var _ = cluster.splitShard(1);
    sql.update(
        "CREATE TABLE loaded AS SELECT i, repeat('x', 500) v FROM generate_series(1, 6000) i");
  }

  private static void readLevelThirteen(EmbeddedCluster cluster) {
    SqlClient sql = cluster.client().sql();
    assertThat(
            cluster
                .router()
                .view()
                .current()
                .shardsOf(new byte[] {StoredKey.KV}, new byte[] {StoredKey.SQL}))
        .containsExactly(1, 2, 3);
    sql.query("SELECT bt_index_check('by_total')");
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', sum(i), sum(length(v)), (SELECT customer FROM orders WHERE total = 43),
                  (SELECT reloptions FROM pg_class WHERE relname = 'by_total'))
                FROM loaded
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("18003000 3000000 c2 {local=true}");
  }

  private static void writeLevelTwelve(SqlClient sql) {
    sql.update("GRANT INSERT ON rooms TO porter; REVOKE DELETE ON rooms FROM porter");
    sql.update("ALTER TABLE rooms ADD floor int; INSERT INTO rooms VALUES (1, 1), (2, 1)");
    sql.update("ANALYZE rooms");
  }

  private static void readLevelTwelve(SqlClient sql) {
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', tableowner, reltuples, has_table_privilege('porter', 'rooms', 'SELECT'),
                  has_table_privilege('porter', 'rooms', 'INSERT'), has_table_privilege('porter', 'rooms', 'DELETE'))
                FROM pg_tables, pg_class WHERE tablename = 'doors' AND relname = 'rooms'
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("porter 2 t t f");
  }

  private static void writeLevelEleven(SqlClient sql) {
    OF_LEVEL_ELEVEN.forEach(sql::update);
    sql.update(OVERLOAD);
    sql.update("INSERT INTO reports VALUES ('{1,6}')");
  }

  private static void writeLease(HalcyonClient client) {
    long lease = client.leases().create(Duration.ofDays(365));
    client.put("lease", Long.toString(lease));
    client.put("attached", "", WriteOptions.DEFAULT.withLease(lease));
    client.put("detached", "", WriteOptions.DEFAULT.withLease(lease));
    client.put("detached", "stays");
    client.put(
        "token", Long.toString(client.locks().campaign("chair", lease, "ada").fence().token()));
  }

  /// Passes whether or not the recorded lease has expired by now.
  private static void readLease(HalcyonClient client) {
    var _ = client.leases().revoke(Long.parseLong(client.get("lease").orElseThrow().text()));
    try (Lease lease = client.leases().grant(PATIENCE);
        HeldLock next = client.locks().tryLock("chair", lease.id(), PATIENCE).orElseThrow()) {
      assertThat(next.fence().token())
          .isGreaterThan(Long.parseLong(client.get("token").orElseThrow().text()));
    }
    assertThat(client.get("attached")).isEmpty();
    assertThat(client.get("detached").map(Entry::text)).contains("stays");
  }

  private static void readLevelEleven(SqlClient sql) {
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', grades, ('("(3)",{4})'::visit).at, (SELECT sum(n) FROM numbers), aged(), extname)
                FROM reports, pg_extension WHERE extname = 'pg_trgm'
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("{1,6} (3) 250 41 pg_trgm");
    assertThatThrownBy(() -> sql.update("INSERT INTO reports VALUES ('{7}')"))
        .hasMessageContaining("grade_check");
  }

  private static void readLevelTen(SqlClient sql) {
    assertThat(
            sql.query(
                "SELECT FROM pg_constraint WHERE pg_get_constraintdef(oid) = 'PRIMARY KEY (n, bill)'"))
        .hasSize(1);
    assertThat(sql.query("SELECT WHERE has_table_privilege('scribe', 'ledger', 'DELETE')"))
        .isEmpty();
  }

  private static void readLevelNine(SqlClient sql) {
    sql.query("SELECT bt_index_check('spans'), bt_index_check('stays_prices_key')");
    assertThat(
            sql.query(
                "SELECT concat(nights, prices, extent(int4range(1, 3))) FROM stays ORDER BY prices"))
        .extracting(row -> row.getString(0))
        .containsExactly("empty{}2", "[2026-01-01,2026-01-06){(,1.50],[3,4)}2");
    assertThatThrownBy(() -> sql.update("INSERT INTO stays VALUES (1, '[2026-01-05,)')"))
        .hasMessageContaining("exclusion constraint");
  }

  private static void writeLevelSeven(SqlClient sql) {
    sql.update(MARKS + String.join(";", OF_LEVEL_SEVEN));
  }

  private static void readLevelSeven(SqlClient sql) {
    sql.update(
        "INSERT INTO seats VALUES (6), (6); INSERT INTO marks VALUES (1); DELETE FROM seats");
    assertThat(
            sql.query(
                    """
                    SELECT concat(marked(m), (2, 'long')::pair, bt_index_check('halves'), obj_description(c.oid, 'pg_constraint'))
                    FROM marks m, pg_constraint c WHERE half(a) = 0 AND conname = 'kinds_pkey'
                    """)
                .getFirst()
                .getString(0))
        .isEqualTo("1(2,lon)first");
    sql.update("DELETE FROM marks");
    sql.update("TRUNCATE marks");
    assertThat(sql.query("SELECT n FROM seats ORDER BY n"))
        .extracting(row -> row.getLong(0))
        .containsExactly(1L, 6L, 8L);
  }

  private static void writeLevelSix(SqlClient sql) {
    OF_LEVEL_SIX.forEach(sql::update);
    sql.update("INSERT INTO people VALUES ('Äda', 'a:1B,2', 'a:* <2> !b')");
    sql.update("CREATE ROLE clerk; GRANT SELECT ON kinds, orders, own, people, wide TO clerk");
  }

  private static void readLevelSix(SqlClient sql) {
    sql.query("SELECT bt_index_check('lexemes'), bt_index_check('people_pkey')");
    String read =
        sql.transact(session -> {
          session.update("SET LOCAL ROLE clerk");
          return Objects.requireNonNull(
              session
                  .query(
                      "SELECT concat_ws(' ', mail, words, asked, length(v), (SELECT count(*) FROM own))"
                          + " FROM people, wide WHERE mail = 'äDA'")
                  .getFirst()
                  .getString(0));
        });
    assertThat(read).isEqualTo("Äda 'a':1B,2 'a':* <2> !'b' 1100000 20");
  }

  private static void databasesWaitForTheirLevel(SqlClient sql) {
    assertThat(sql.with(SqlOptions.DEFAULT.in("any name")).query("TABLE kinds")).hasSize(2);
    sql.update("CREATE USER old; ALTER ROLE halcyon PASSWORD 'p'");
    refusedUntilFinalized(
        sql,
        "CREATE DATABASE shop",
        "CREATE FUNCTION one() RETURNS int RETURN 1",
        "ALTER ROLE old CREATEDB",
        "ALTER ROLE old SET lock_timeout = 1",
        "GRANT CONNECT ON DATABASE halcyon TO old",
        "DROP SCHEMA public CASCADE");
  }

  private static void refusedUntilFinalized(SqlClient sql, String... statements) {
    for (String statement : statements) {
      assertThatThrownBy(() -> sql.update(statement)).hasMessageContaining("upgrade finalize");
    }
  }

  private static void finalizeUpgrade(EmbeddedCluster cluster) throws IOException {
    assertThat(
            cluster
                .admin()
                .finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance(), PATIENCE)
                .getLevel())
        .isEqualTo(ClusterVersions.BUILD.newest());
    // A restarted router sees the new cluster version immediately.
    cluster.stopRouter();
    cluster.startRouter();
    cluster.awaitReady(PATIENCE);
  }

  private static void writeDatabase(SqlClient sql) {
    sql.update("CREATE USER ada CREATEDB; CREATE DATABASE shop OWNER ada");
    sql.update("ALTER DATABASE shop SET lock_timeout = '3s'");
    sql.with(SHOP).update("CREATE TABLE t AS SELECT 'x' AS a");
    sql.with(SHOP)
        .update(
            """
            CREATE FUNCTION loud(word text, mark text DEFAULT '!') RETURNS text IMMUTABLE SET search_path = '' RETURN word || mark;
            CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN NEW.a := loud(NEW.a); RETURN NEW; END';
            CREATE TRIGGER shout BEFORE UPDATE OF a ON t FOR EACH ROW WHEN (OLD.a = 'x') EXECUTE FUNCTION shout()
            """);
  }

  /// Writes the archive of a new cluster version. Run it once, on the first build of that version,
  /// with `-Dhalcyon.record.format=FILE -Dhalcyon.excludedGroups=`.
  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(named = "halcyon.record.format", matches = ".+")
  void record() throws IOException {
    AtomicBoolean eager = new AtomicBoolean(true);
    try (EmbeddedCluster cluster =
        builder().routerSettings(router -> LevelTwenty.spreading(router, eager.get())).start()) {
      // The erasure runs first, because it empties the Raft logs.
      Erasures.erase(cluster);
      LevelTwenty.writeAutomaticMoves(cluster.client().sql());
      eager.set(false);
      cluster.stopRouter();
      cluster.startRouter();
      cluster.awaitReady(PATIENCE);
      write(cluster);
      cluster.node(1).kill();
    }
    pack(Path.of(Objects.requireNonNull(System.getProperty("halcyon.record.format"))));
  }

  private static void write(EmbeddedCluster cluster) {
    HalcyonClient client = cluster.client().withTimeout(PATIENCE);
    for (String version : List.of("first", "second")) {
      for (int i = 0; i < KEYS; i++) {
        client.put("key%03d".formatted(i), version + i);
      }
    }
    for (int i = 0; i < KEYS; i += 10) {
      client.delete("key%03d".formatted(i));
    }
    client.increment("counter", 42);
    SqlClient sql = cluster.client().sql();
    for (String statement :
        List.of(
            "CREATE TYPE mood AS ENUM ('happy', 'sad')",
            "CREATE TABLE kinds (id int PRIMARY KEY, b boolean, i smallint, l bigint,"
                + " d double precision, n numeric(20, 4), t text, by bytea, u uuid, da date,"
                + " ts timestamp, tz timestamptz, iv interval, j jsonb, a int[], m mood)",
            "INSERT INTO kinds VALUES (1, true, -7, 9223372036854775807, 0.5, 12.34, 'häß',"
                + " '\\x00ff', '00000000-0000-0000-0000-000000000001', '1999-12-31',"
                + " '2024-01-02 03:04:05.000006', '2024-02-29 12:00:00Z', '1 month 2 days 3 hours',"
                + " '{\"k\": [1, null]}', '{1,NULL,3}', 'sad')",
            "INSERT INTO kinds (id) VALUES (2)",
            "CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,"
                + " customer text NOT NULL, total numeric CHECK (total > 0))",
            "INSERT INTO orders (customer, total)"
                + " SELECT 'c' || i % 10, i + 1 FROM generate_series(0, 99) i",
            "CREATE INDEX ON orders (customer) INCLUDE (total)",
            "CREATE VIEW spenders AS SELECT customer, sum(total) FROM orders GROUP BY customer")) {
      sql.update(statement);
    }
    writeDatabase(sql);
    INVERTED.forEach(sql::update);
    writeLevelSix(sql);
    writeLevelSeven(sql);
    OF_LEVEL_EIGHT.forEach(sql::update);
    OF_LEVEL_NINE.forEach(sql::update);
    OF_LEVEL_TEN.forEach(sql::update);
    writeLevelEleven(sql);
    writeLease(client);
    sql.update(GRANTS_BEFORE_LEVEL_TWELVE);
    writeLevelTwelve(sql);
    sql.update("INSERT INTO lines VALUES (1, 1); UPDATE lines SET n = 2");
    LevelFourteen.write(sql);
    writeLevelThirteen(cluster);
    LevelFifteen.write(cluster);
    LevelSeventeen.write(sql);
    LevelEighteen.write(sql);
    LevelNineteen.write(sql);
    LevelTwenty.write(sql);
    LevelSixteen.write(sql);
  }

  private void pack(Path archive) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive));
        Stream<Path> files = Files.walk(directory.resolve("n1"))) {
      // Skip RocksDB's info log, which contains paths of the recording machine.
      for (Path file :
          files.filter(each -> Files.isRegularFile(each) && !each.endsWith("LOG")).toList()) {
        zip.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
        Files.copy(file, zip);
        zip.closeEntry();
      }
    }
  }

  private void unpack(int level) throws IOException {
    try (InputStream archive =
            RecordedFormatIT.class.getResourceAsStream("/formats/level-" + level + ".zip");
        ZipInputStream zip = new ZipInputStream(Objects.requireNonNull(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.copy(zip, file);
      }
    }
  }
}
