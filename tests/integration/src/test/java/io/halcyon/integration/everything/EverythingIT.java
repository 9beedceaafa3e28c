package io.halcyon.integration.everything;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.FileSearch;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Puts the {@link SampleDatabase} through every operation that copies, moves or removes data.
///
/// Each test also runs alone. The erasure and the moves of tables come last, so that the others
/// meet rows that still hold dropped values. Until then some tables are colocated and the others
/// spread.
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EverythingIT {
  private static final String DATABASE = "everything";
  private static final int FEED_TABLES_MAX = 100;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @TempDir Path directory;

  private final EmbeddedCluster cluster;
  private final Connection connection;
  private final Sql source;
  private final SampleDatabase samples;
  private int round;

  /// The source's contents after the last {@link #change}.
  private Contents expected = new Contents(Map.of());

  EverythingIT() throws IOException, SQLException {
    cluster = Halcyon.cluster(1).shards(2).start();
    samples = SampleDatabase.ofEverything(conninfo(DATABASE));
    cluster.client().withTimeout(PATIENCE).sql().update("CREATE DATABASE " + DATABASE);
    connection = connect(cluster, DATABASE);
    source = Sql.over(connection);
  }

  @BeforeAll
  void create() {
    samples.createClusterObjects(source);
    samples.create(alternatingPlacements());
    source.run("RESET default_table_placement");
    expected = Contents.of(samples, source);
  }

  private Sql alternatingPlacements() {
    AtomicInteger tables = new AtomicInteger();
    return statement -> {
      if (statement.contains("CREATE TABLE") && !statement.contains("PARTITION OF")) {
        source.run(
            "SET default_table_placement = "
                + (tables.getAndIncrement() % 2 == 0 ? "auto" : "spread"));
      }
      return source.run(statement);
    };
  }

  @AfterAll
  void stop() throws SQLException {
    try (var _ = cluster) {
      connection.close();
    }
  }

  private static Connection connect(EmbeddedCluster to, String database) throws SQLException {
    Connection opened =
        Jdbc.connectToDatabase(
            to.routerPostgresAddress(), database, "user=halcyon", "preferQueryMode=simple");
    Jdbc.run(opened, "SET timezone = 'UTC'");
    return opened;
  }

  private String conninfo(String database) {
    return "postgresql://halcyon@%s/%s".formatted(cluster.routerPostgresAddress(), database);
  }

  private static String halcyon(EmbeddedCluster on, String command, List<String> more) {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addAll(more);
    words.add("--router=" + on.routerAddress());
    Run run = Run.halcyon(words);
    assertThat(run.code()).as("%s says: %s", command, run.err()).isZero();
    return run.out();
  }

  private static String halcyon(EmbeddedCluster on, String command, String... more) {
    return halcyon(on, command, List.of(more));
  }

  private static EmbeddedCluster emptyCluster() throws IOException {
    return Halcyon.cluster(1).shards(1).start();
  }

  private void change() {
    samples.change(source, ++round);
    expected = expected.with(Contents.ofData(samples, source));
  }

  private void assertHolds(Contents wanted, EmbeddedCluster in, String database)
      throws SQLException {
    try (Connection copy = connect(in, database)) {
      Contents.of(samples, Sql.over(copy)).assertAsIn(wanted);
      Contents.checkIndexes(Sql.over(copy));
    }
  }

  private void drop(String database) throws SQLException {
    try (Connection copy = connect(cluster, database)) {
      Jdbc.run(copy, "DROP SUBSCRIPTION unconnected");
    }
    source.run("DROP DATABASE %s WITH (FORCE)".formatted(database));
  }

  private HlcTimestamp now() {
    return cluster.client().put("clock", "");
  }

  @Test
  void aFullAndAnIncrementalBackupRestoreTheCluster() throws Exception {
    String key =
        "--encrypt-key-file=" + Files.writeString(directory.resolve("key"), "0f".repeat(32));
    Path full = directory.resolve("full");
    Path incremental = directory.resolve("incremental");
    halcyon(cluster, "backup create", "--to=" + full, key);
    change();
    halcyon(cluster, "backup create", "--to=" + incremental, "--incremental-from=" + full, key);

    try (EmbeddedCluster target = emptyCluster()) {
      halcyon(target, "restore", "--from=" + incremental, key);

      assertHolds(expected, target, DATABASE);
    }
  }

  @Test
  @Tag("release")
  void aContinuousBackupRestoresAnEarlierMoment() throws Exception {
    String place = directory.resolve("continuous").toString();
    halcyon(cluster, "backup continuous --rounds=1", "--in=" + place);
    change();
    Contents earlier = expected;
    HlcTimestamp moment = now();
    change();
    halcyon(cluster, "backup continuous --rounds=1", "--in=" + place);
    halcyon(cluster, "admin history release", "backup " + Path.of(place).toRealPath());

    try (EmbeddedCluster target = emptyCluster()) {
      halcyon(target, "restore", "--from=" + place, "--at=" + moment);

      assertHolds(earlier, target, DATABASE);
    }
  }

  @Test
  void aDatabaseIsRestoredUnderAnotherName() throws SQLException {
    restoreAs("restored");

    assertHolds(expected, cluster, "restored");
    drop("restored");
  }

  @Test
  @Tag("release")
  void aDatabaseIsCopiedAsATemplate() throws SQLException {
    source.run("CREATE DATABASE copied TEMPLATE " + DATABASE);
    Contents earlier = expected;
    change();

    try (Connection opened = connect(cluster, "copied")) {
      Sql copy = Sql.over(opened);
      Aspect[] copied =
          EnumSet.complementOf(EnumSet.of(Aspect.SUBSCRIPTIONS)).toArray(Aspect[]::new);
      Contents.ofCatalog(copy, copied).with(Contents.ofData(samples, copy)).assertAsIn(earlier);
      assertThat(Aspect.SUBSCRIPTIONS.read(copy)).isEmpty();

      samples.change(copy, round);
      Contents.ofData(samples, copy).assertAsIn(expected);
      Contents.checkIndexes(copy);
    }
    source.run("DROP DATABASE copied WITH (FORCE)");
    Contents.ofData(samples, source).assertAsIn(expected);
  }

  private void restoreAs(String database) {
    halcyon(cluster, "backup rotate", "--in=" + directory);
    halcyon(
        cluster,
        "restore --newest",
        "--from=" + directory,
        "--database=" + DATABASE,
        "--as=" + database);
  }

  @Test
  void tablesAreRestoredIntoAClusterWithOtherOids() throws Exception {
    Path backup = directory.resolve("backup");
    halcyon(cluster, "backup create", "--to=" + backup);
    try (EmbeddedCluster target = emptyCluster()) {
      target.client().sql().update("CREATE SEQUENCE takes_an_oid");
      target.client().sql().update("CREATE DATABASE " + DATABASE);
      try (Connection copy = connect(target, DATABASE)) {
        Sql sql = Sql.over(copy);
        samples.createClusterObjects(sql);
        new SampleDatabase(samples.objects(), List.of()).create(sql);
        List<String> options = new ArrayList<>(List.of("--from=" + backup));
        samples.tables().forEach(table -> options.add("--table=" + DATABASE + "." + table.name()));

        halcyon(target, "restore", options);

        Contents.ofCatalog(sql, Aspect.TABLES, Aspect.TYPES)
            .with(Contents.ofData(samples, sql))
            .assertAsIn(expected);
        for (String table : objectTables()) {
          assertRestoredBeside(table, backup, target, sql);
        }
        Contents.checkIndexes(sql);
      }
    }
  }

  /// Returns the tables of the {@link ObjectSamples}, without their partitions.
  private List<String> objectTables() {
    return source.run(
        """
        SELECT oid::regclass::text FROM pg_class
        WHERE relnamespace = 'objects'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition
        ORDER BY 1\
        """);
  }

  private void assertRestoredBeside(String table, Path backup, EmbeddedCluster target, Sql sql) {
    String copy = table + "_copy";
    halcyon(
        target, "restore", "--from=" + backup, "--table=" + DATABASE + "." + table, "--as=" + copy);

    String rows = "SELECT md5(t::text) FROM %s t ORDER BY 1";
    assertThat(sql.run(rows.formatted(copy))).as(copy).isEqualTo(source.run(rows.formatted(table)));
  }

  @Test
  @Tag("environment")
  @Tag("release")
  void aDumpRestores() throws Exception {
    String archive = directory.resolve("archive").toString();
    source.run("CREATE DATABASE dumped");

    program("pg_dump", "--format=custom", "--file=" + archive, conninfo(DATABASE));
    program("pg_restore", "--exit-on-error", "--dbname=" + conninfo("dumped"), archive);

    assertHolds(expected, cluster, "dumped");
    drop("dumped");
  }

  private void program(String... command) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(PATIENCE)).as("%s ends", command[0]).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void aFeedDeliversTheRowsAndTheirChanges() {
    assertFeedsFollow(this::changeTwice);
  }

  private void changeTwice() {
    change();
    change();
  }

  private void assertFeedsFollow(Runnable changes) {
    assertFeedsFollow(Contents.relations(source, "r"), changes);
  }

  /// Opens as many feeds as the tables need, and runs the changes once.
  private void assertFeedsFollow(List<String> tables, Runnable changes) {
    int first = Math.min(FEED_TABLES_MAX, tables.size());
    List<String> rest = tables.subList(first, tables.size());
    assertFeedFollows(
        tables.subList(0, first),
        rest.isEmpty() ? changes : () -> assertFeedsFollow(rest, changes));
  }

  private void assertFeedFollows(List<String> tables, Runnable changes) {
    String[] names = tables.stream().map(table -> DATABASE + "." + table).toArray(String[]::new);
    Map<String, String> rows = new HashMap<>();
    try (Feed feed =
        cluster
            .client()
            .feed(
                FeedSpec.tables(names)
                    .withInitialScan()
                    .withBefore()
                    .progress(Duration.ofMillis(100)))) {
      follow(feed, rows);
      changes.run();
      follow(feed, rows);
    }

    List<String> stored =
        tables.stream()
            .flatMap(
                table -> source.run("SELECT row_to_json(t) FROM %s t".formatted(table)).stream())
            .toList();
    new Contents(Map.of("JSON", List.copyOf(rows.values())))
        .assertAsIn(new Contents(Map.of("JSON", stored)));
  }

  /// Applies the events up to now to the rows, by table and key.
  private void follow(Feed feed, Map<String, String> rows) {
    HlcTimestamp end = now();
    Optional<HlcTimestamp> resolved = Optional.empty();
    while (resolved.isEmpty() || resolved.get().compareTo(end) < 0) {
      FeedBatch batch = feed.poll(PATIENCE).orElseThrow();
      for (FeedEvent event : batch.events()) {
        String key = event.table() + event.keyText();
        assertThat(event.beforeText()).as(key).isEqualTo(Optional.ofNullable(rows.remove(key)));
        event.afterText().ifPresent(row -> rows.put(key, row));
      }
      resolved = batch.resolved();
    }
  }

  @Test
  @Tag("release")
  void aSubscriptionCopiesAndFollows() throws SQLException {
    assertSubscriptionFollows(this::changeTwice);
  }

  private void assertSubscriptionFollows(Runnable changes) throws SQLException {
    source.run("CREATE DATABASE subscriber");
    try (Connection copy = connect(cluster, "subscriber")) {
      Sql target = Sql.over(copy);
      samples.createEmpty(target);
      target.run(
          "CREATE SUBSCRIPTION follower CONNECTION '%s' PUBLICATION everything"
              .formatted(conninfo(DATABASE)));
      try {
        awaitSubscriber(target);
        changes.run();
        awaitSubscriber(target);
      } finally {
        target.run("DROP SUBSCRIPTION follower");
      }

      Contents.ofRows(target, "r").assertAsIn(Contents.ofRows(source, "r"));
      Contents.checkIndexes(target);
    }
    drop("subscriber");
  }

  private void awaitSubscriber(Sql target) {
    String status = "SELECT %s FROM halcyon_subscriptions WHERE subname = 'follower'";
    String drained =
        "state = 'stopped' OR state = 'following' AND applied_lsn >= '%s'"
            .formatted(source.run("SELECT pg_current_wal_lsn()").getFirst());
    Eventually.holds(
        "the subscriber", PATIENCE, () -> target.run(status.formatted(drained)).contains("t"));
    assertThat(target.run(status.formatted("concat(error, missing_rows)"))).containsExactly("0");
  }

  @Test
  void aSplitAndATokenMoveKeepEverything() throws SQLException {
    var _ = cluster.splitShard(1);
    halcyon(cluster, "admin shard add --throttle=1GiB --wait=3m");

    assertHolds(expected, cluster, DATABASE);
  }

  /// On a copy, because a rewrite removes the dropped values.
  @Test
  void rewritesKeepEverything() throws SQLException {
    restoreAs("rewritten");

    try (Connection copy = connect(cluster, "rewritten")) {
      Sql sql = Sql.over(copy);
      SampleDatabase.inTransaction(
          sql,
          Lists.map(
              samples.tables(),
              table ->
                  "ALTER TABLE %s ALTER round TYPE int USING round + 0".formatted(table.name())));
      objectTables().forEach(table -> sql.run("REINDEX TABLE " + table));
      sql.run("REFRESH MATERIALIZED VIEW CONCURRENTLY objects.saved");
    }

    assertHolds(expected, cluster, "rewritten");
    drop("rewritten");
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void anErasureRemovesOnlyWhatWasDropped() throws SQLException {
    source.run("ANALYZE");
    assertThat(FileSearch.filesContaining(cluster.directory(), SampleTable.DROPPED)).isNotEmpty();

    halcyon(cluster, "admin erase --grace=1s --force --refresh-views=*");

    assertThat(FileSearch.filesContaining(cluster.directory(), SampleTable.DROPPED)).isEmpty();
    assertHolds(expected, cluster, DATABASE);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  @Tag("release")
  void tablesSpreadAndReturnBesideFeedsAndASubscription() throws SQLException {
    assertThat(placements()).containsExactly("colocated", "spread");

    assertSubscriptionFollows(() ->
        assertFeedsFollow(() -> {
          // All tables take both directions, whichever placement they began with.
          for (String placement : List.of("spread", "colocated", "spread")) {
            moveAll(placement);
            change();
          }
        }));

    alterAll("RESET (placement)");
    assertHolds(expected, cluster, DATABASE);
  }

  private void moveAll(String placement) {
    List<String> versions = rowVersions();

    alterAll("SET (placement = %s)".formatted(placement));

    assertThat(placements()).containsExactly(placement);
    assertThat(rowVersions()).isEqualTo(versions);
    Contents.ofData(samples, source).assertAsIn(expected);
    Contents.checkIndexes(source);
  }

  private void alterAll(String action) {
    String statements =
        """
        SELECT format('ALTER %s %s ', CASE relkind WHEN 'm' THEN 'MATERIALIZED VIEW' ELSE 'TABLE' END, relid::regclass)
        FROM halcyon_table_placement JOIN pg_class ON oid = relid
        WHERE tablespace = 'pg_default' AND NOT relispartition
        """;
    source.run(statements).forEach(start -> source.run(start + action));
  }

  private List<String> placements() {
    return source.run(
        "SELECT DISTINCT placement FROM halcyon_table_placement WHERE tablespace = 'pg_default' ORDER BY 1");
  }

  private List<String> rowVersions() {
    return samples.tables().stream()
        .flatMap(table ->
            source
                .run("SELECT concat(id, ' ', xmin) FROM %s ORDER BY id".formatted(table.name()))
                .stream())
        .toList();
  }
}
