package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.version.FirstVersion;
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
  private static final int KEYS = 200;

  @TempDir Path directory;

  private EmbeddedCluster cluster() throws IOException {
    return builder().start();
  }

  private ClusterBuilder builder() {
    return Halcyon.cluster(1).shards(2).directory(directory).readyWithin(PATIENCE);
  }

  /// The last cluster versions of the releases 0.1.0 to 0.4.0.
  @ParameterizedTest
  @ValueSource(
      ints = {
        FirstVersion.OWNERS_PRIVILEGES,
        FirstVersion.PLACEMENT,
        FirstVersion.LOGICAL_REPLICATION,
        FirstVersion.RECORDED_REFERENCES
      })
  void dataOfAReleaseIsReadAndWritten(int level) throws IOException {
    readAndWrite(level);
  }

  static IntStream unreleasedVersions() {
    return IntStream.of(
        1,
        FirstVersion.DATABASES,
        FirstVersion.INVERTED_INDEXES,
        FirstVersion.OUT_OF_LINE_VALUES,
        FirstVersion.DEFERRALS,
        FirstVersion.VIEW_TRIGGERS,
        FirstVersion.RANGES,
        FirstVersion.ROW_LOCK_MODES,
        FirstVersion.FAULT_ISOLATION,
        FirstVersion.SPLITS,
        FirstVersion.PARTITIONS,
        FirstVersion.INTENT_BATCHES,
        FirstVersion.PREDEFINED_ROLES,
        FirstVersion.CHANGE_RECORDS,
        FirstVersion.COLOCATION);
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
    if (level < FirstVersion.DATABASES) {
      databasesWaitForTheirLevel(sql);
    }
    if (level < FirstVersion.INVERTED_INDEXES) {
      refusedUntilFinalized(
          sql, LevelsThreeToTen.INVERTED.getFirst(), LevelsThreeToTen.INVERTED.getLast());
    }
    if (level < FirstVersion.OUT_OF_LINE_VALUES) {
      refusedUntilFinalized(sql, LevelsThreeToTen.OF_LEVEL_SIX.toArray(String[]::new));
    }
    if (level < FirstVersion.DEFERRALS) {
      refusedUntilFinalized(
          sql,
          LevelsThreeToTen.OF_LEVEL_SEVEN.stream()
              .map(each -> LevelsThreeToTen.MARKS + each)
              .toArray(String[]::new));
    }
    if (level < FirstVersion.VIEW_TRIGGERS) {
      refusedUntilFinalized(sql, LevelsThreeToTen.OF_LEVEL_EIGHT.toArray(String[]::new));
    }
    if (level < FirstVersion.RANGES) {
      refusedUntilFinalized(sql, LevelsThreeToTen.OF_LEVEL_NINE.toArray(String[]::new));
    }
    if (level < FirstVersion.OWNERS_PRIVILEGES) {
      refusedUntilFinalized(sql, LevelsThreeToTen.OF_LEVEL_TEN.toArray(String[]::new));
    }
    if (level < FirstVersion.ROW_LOCK_MODES) {
      refusedUntilFinalized(sql, LevelsElevenToThirteen.OF_LEVEL_ELEVEN.toArray(String[]::new));
    }
    if (level < FirstVersion.FAULT_ISOLATION) {
      sql.update(LevelsElevenToThirteen.GRANTS_BEFORE_LEVEL_TWELVE);
    }
    if (level < FirstVersion.SPLITS) {
      refusedUntilFinalized(sql, LevelsElevenToThirteen.LOCAL_INDEX);
    }
    if (level < FirstVersion.PARTITIONS) {
      refusedUntilFinalized(sql, LevelFourteen.DEFINITIONS.toArray(String[]::new));
    }
    if (level < FirstVersion.PLACEMENT) {
      refusedUntilFinalized(sql, LevelFifteen.DEFINITIONS.toArray(String[]::new));
      LevelFifteen.historyIsRefused(cluster);
    }
    if (level < FirstVersion.LOGICAL_REPLICATION) {
      refusedUntilFinalized(sql, LevelSeventeen.DEFINITIONS.toArray(String[]::new));
    }
    if (level < FirstVersion.PREDEFINED_ROLES) {
      refusedUntilFinalized(sql, LevelEighteen.DEFINITIONS.toArray(String[]::new));
    }
    if (level < FirstVersion.COLOCATION) {
      refusedUntilFinalized(sql, LevelTwenty.DEFINITIONS.toArray(String[]::new));
    }
  }

  /// Reads what each cluster version has added to the archive.
  ///
  /// @param completes whether to write and read the data of later versions too
  private static void readLaterLevels(EmbeddedCluster cluster, int level, boolean completes) {
    SqlClient sql = cluster.client().sql();
    LevelTwentyOne.readFirstDependencies(sql);
    // Writes a version's data if the archive lacks it, and returns whether it is there.
    BiPredicate<Integer, Runnable> has =
        (version, write) -> {
          if (level < version && completes) {
            write.run();
          }
          return level >= version || completes;
        };
    if (has.test(FirstVersion.RECORDED_REFERENCES, () -> LevelTwentyOne.write(sql))) {
      LevelTwentyOne.read(sql);
    }
    if (level >= FirstVersion.COLOCATION) {
      LevelTwenty.readAutomaticMoves(sql);
    }
    if (has.test(FirstVersion.COLOCATION, () -> LevelTwenty.write(sql))) {
      LevelTwenty.read(sql);
    }
    if (has.test(FirstVersion.CHANGE_RECORDS, () -> LevelNineteen.write(sql))) {
      LevelNineteen.read(sql);
    }
    if (has.test(FirstVersion.PREDEFINED_ROLES, () -> LevelEighteen.write(sql))) {
      LevelEighteen.read(sql);
    }
    if (has.test(FirstVersion.LOGICAL_REPLICATION, () -> LevelSeventeen.write(sql))) {
      LevelSeventeen.read(sql);
    }
    if (has.test(FirstVersion.INTENT_BATCHES, () -> LevelSixteen.write(sql))) {
      LevelSixteen.read(sql);
    }
    if (has.test(FirstVersion.PARTITIONS, () -> LevelFourteen.write(sql))) {
      LevelFourteen.read(sql);
    }
    if (has.test(FirstVersion.SPLITS, () -> LevelsElevenToThirteen.writeLevelThirteen(cluster))) {
      LevelsElevenToThirteen.readLevelThirteen(cluster);
    }
    if (level >= FirstVersion.PLACEMENT) {
      LevelFifteen.readErasure(cluster);
    }
    if (has.test(FirstVersion.PLACEMENT, () -> LevelFifteen.write(cluster))) {
      LevelFifteen.read(cluster);
    }
    if (has.test(
        FirstVersion.FAULT_ISOLATION, () -> LevelsElevenToThirteen.writeLevelTwelve(sql))) {
      LevelsElevenToThirteen.readLevelTwelve(sql);
    }
    if (has.test(FirstVersion.ROW_LOCK_MODES, () -> LevelsElevenToThirteen.writeLevelEleven(sql))) {
      if (level < FirstVersion.ROW_LOCK_MODES) {
        LevelsElevenToThirteen.writeLease(cluster.client());
      }
      LevelsElevenToThirteen.readLease(cluster.client());
      LevelsElevenToThirteen.readLevelEleven(sql);
    }
    if (has.test(
        FirstVersion.OWNERS_PRIVILEGES, () -> LevelsThreeToTen.OF_LEVEL_TEN.forEach(sql::update))) {
      LevelsThreeToTen.readLevelTen(sql);
    }
    boolean hasNine =
        has.test(FirstVersion.RANGES, () -> LevelsThreeToTen.OF_LEVEL_NINE.forEach(sql::update));
    boolean hasEight =
        has.test(
            FirstVersion.VIEW_TRIGGERS, () -> LevelsThreeToTen.OF_LEVEL_EIGHT.forEach(sql::update));
    if (hasNine) {
      LevelsThreeToTen.readLevelNine(sql);
    }
    if (hasEight) {
      LevelsThreeToTen.readLevelEight(sql);
    }
    boolean hasSeven =
        has.test(FirstVersion.DEFERRALS, () -> LevelsThreeToTen.writeLevelSeven(sql));
    boolean hasSix =
        has.test(FirstVersion.OUT_OF_LINE_VALUES, () -> LevelsThreeToTen.writeLevelSix(sql));
    if (hasSeven) {
      LevelsThreeToTen.readLevelSeven(sql);
    }
    boolean hasFive =
        has.test(
            FirstVersion.INVERTED_INDEXES, () -> LevelsThreeToTen.INVERTED.forEach(sql::update));
    if (hasSix) {
      LevelsThreeToTen.readLevelSix(sql);
    }
    if (hasFive) {
      sql.query("SELECT bt_index_check('terms')");
      assertThat(sql.query("CALL find(3, NULL)").getFirst().getLong(0)).isOne();
    }
    if (has.test(FirstVersion.DATABASES, () -> LevelsThreeToTen.writeDatabase(sql))) {
      assertThat(
              sql.with(LevelsThreeToTen.SHOP)
                  .query("UPDATE t SET a = a RETURNING current_setting('lock_timeout') || a"))
          .extracting(row -> row.getString(0))
          .containsExactly("3sx!");
    }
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
    LevelsThreeToTen.writeDatabase(sql);
    LevelsThreeToTen.INVERTED.forEach(sql::update);
    LevelsThreeToTen.writeLevelSix(sql);
    LevelsThreeToTen.writeLevelSeven(sql);
    LevelsThreeToTen.OF_LEVEL_EIGHT.forEach(sql::update);
    LevelsThreeToTen.OF_LEVEL_NINE.forEach(sql::update);
    LevelsThreeToTen.OF_LEVEL_TEN.forEach(sql::update);
    LevelsElevenToThirteen.writeLevelEleven(sql);
    LevelsElevenToThirteen.writeLease(client);
    sql.update(LevelsElevenToThirteen.GRANTS_BEFORE_LEVEL_TWELVE);
    LevelsElevenToThirteen.writeLevelTwelve(sql);
    sql.update("INSERT INTO lines VALUES (1, 1); UPDATE lines SET n = 2");
    LevelFourteen.write(sql);
    LevelsElevenToThirteen.writeLevelThirteen(cluster);
    LevelFifteen.write(cluster);
    LevelSeventeen.write(sql);
    LevelEighteen.write(sql);
    LevelNineteen.write(sql);
    LevelTwenty.write(sql);
    LevelTwentyOne.write(sql);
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
