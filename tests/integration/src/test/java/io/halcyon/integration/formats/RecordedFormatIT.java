package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.version.Finalization;
import io.halcyon.integration.Erasures;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.FinalizeUpgradeRequest;
import io.halcyon.router.destination.DestinationsConfig;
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
import java.util.Map;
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

/// Tests that this build migrates and reads data written by earlier builds. The recorded node was
/// killed, so its newest entries are only in the Raft log.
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

  /// The cluster versions of the first release and of the previous one.
  @ParameterizedTest
  @ValueSource(ints = {10, 22})
  void dataOfAReleaseIsReadAndWritten(int level) throws IOException {
    readAndWrite(level);
  }

  /// The cluster versions of 0.2.0, 0.3.0, 0.4.0 and this release.
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {15, 17, 21, 23})
  void dataOfAnotherReleaseIsReadAndWritten(int level) throws IOException {
    readAndWrite(level);
  }

  static IntStream unreleasedVersions() {
    return IntStream.of(11, 12, 13, 14, 16, 18, 19, 20);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("unreleasedVersions")
  void dataOfAnotherVersionIsRead(int level) throws IOException {
    unpack(level);
    try (EmbeddedCluster cluster = cluster()) {
      requireMigrated(cluster, level);
      readFirstLevel(cluster);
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
      requireMigrated(cluster, level);
      readFirstLevel(cluster);
      if (level == Finalization.BEFORE) {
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

  /// Data of the previous release keeps its version until the upgrade is finalized.
  private static void requireMigrated(EmbeddedCluster cluster, int level) {
    ClusterState state = cluster.admin().cluster().getState();
    boolean old = level < Finalization.BEFORE;
    assertThat(state.getLevel()).isEqualTo(old ? Finalization.AFTER : level);
    assertThat(state.getMigratedFrom()).isEqualTo(old ? level : 0);
    SqlClient sql = cluster.client().withTimeout(PATIENCE).sql();
    Eventually.holds(
        "the rebuild of the indexes",
        PATIENCE,
        () -> sql.query("SELECT FROM halcyon_index_advice WHERE kind = 'invalid'").isEmpty());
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
    if (has.test(23, () -> LevelTwentyThree.write(sql))) {
      LevelTwentyThree.read(sql);
    }
    if (level >= 22) {
      LevelTwentyTwo.readJobs(sql);
    }
    if (has.test(22, () -> LevelTwentyTwo.write(sql))) {
      LevelTwentyTwo.read(sql);
    }
    if (has.test(21, () -> LevelTwentyOne.write(sql))) {
      LevelTwentyOne.read(sql);
    }
    if (level >= 20) {
      LevelTwenty.readAutomaticMoves(sql);
    }
    if (has.test(20, () -> LevelTwenty.write(sql))) {
      LevelTwenty.read(sql);
    }
    if (has.test(19, () -> LevelNineteen.write(sql))) {
      LevelNineteen.read(sql);
    }
    if (has.test(18, () -> LevelEighteen.write(sql))) {
      LevelEighteen.read(sql);
    }
    if (has.test(17, () -> LevelSeventeen.write(sql))) {
      LevelSeventeen.read(sql);
    }
    if (has.test(16, () -> LevelSixteen.write(sql))) {
      LevelSixteen.read(sql);
    }
    if (has.test(14, () -> LevelFourteen.write(sql))) {
      LevelFourteen.read(sql);
    }
    if (has.test(13, () -> LevelsElevenToThirteen.writeLevelThirteen(cluster))) {
      LevelsElevenToThirteen.readLevelThirteen(cluster);
    }
    if (level >= 15) {
      LevelFifteen.readErasure(cluster);
    }
    if (has.test(15, () -> LevelFifteen.write(cluster))) {
      LevelFifteen.read(cluster);
    }
    if (has.test(12, () -> LevelsElevenToThirteen.writeLevelTwelve(sql))) {
      LevelsElevenToThirteen.readLevelTwelve(sql);
    }
    if (has.test(11, () -> LevelsElevenToThirteen.writeLevelEleven(sql))) {
      if (level < 11) {
        LevelsElevenToThirteen.writeLease(cluster.client());
      }
      LevelsElevenToThirteen.readLease(cluster.client());
      LevelsElevenToThirteen.readLevelEleven(sql);
    }
    LevelTen.read(sql);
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
    Path vault = Files.createDirectory(directory.resolve("vault"));
    var destinations = DestinationsConfig.of(Map.of("vault", vault.toString()));
    try (EmbeddedCluster cluster =
        builder()
            .routerSettings(
                router -> LevelTwenty.spreading(router, eager.get()).withDestinations(destinations))
            .start()) {
      // The erasure runs first, because it empties the Raft logs.
      Erasures.erase(cluster);
      LevelTwenty.writeAutomaticMoves(cluster.client().sql());
      eager.set(false);
      cluster.stopRouter();
      cluster.startRouter();
      cluster.awaitReady(PATIENCE);
      write(cluster);
      LevelTwentyThree.writeJobs(cluster.client().sql());
      LevelTwentyTwo.writeJobs(cluster.client().sql());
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
    LevelTen.write(sql);
    LevelsElevenToThirteen.writeLevelEleven(sql);
    LevelsElevenToThirteen.writeLease(client);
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
    LevelTwentyTwo.write(sql);
    LevelTwentyThree.write(sql);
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
