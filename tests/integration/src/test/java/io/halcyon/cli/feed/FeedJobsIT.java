package io.halcyon.cli.feed;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.halcyon.client.HalcyonClient;
import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.router.feed.sink.FeedDirectory;
import io.halcyon.router.feed.sink.FeedLines;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Feeds that the cluster runs as jobs, to a directory. `KafkaSinkIT` has those to Kafka.
class FeedJobsIT {
  private static final String QUICK = "resolved = '50ms', file_time = '50ms'";

  private static Path files;
  private static TestCluster cluster;
  private static TestRouter router;
  private static Connection sql;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    files = directory;
    Files.createDirectory(files.resolve("vault"));
    Files.writeString(files.resolve("key"), "ab".repeat(32));
    cluster = TestClusters.ofShards(2).routerSettings(usual -> with(usual, directory)).start();
    router = cluster.router();
    sql = router.connect();
  }

  @AfterAll
  static void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  private static RouterConfig with(RouterConfig config, Path directory) {
    SqlConfig usual = config.sql();
    return config
        .withDestinations(
            new DestinationsConfig(
                Map.of("files", directory.toString(), "vault", files.resolve("vault").toString()),
                Map.of(),
                Map.of("vault", files.resolve("key").toString()),
                Map.of(),
                Map.of()))
        .withSql(
            new SqlConfig(
                usual.sessionsMax(),
                usual.statementBytesMax(),
                usual.memoryBytesMax(),
                null,
                usual.spillBytesMax(),
                usual.catalogLease(),
                Duration.ofSeconds(4),
                usual.statistics(),
                usual.defaultIsolation(),
                usual.spread(),
                usual.replication()));
  }

  private static List<String> feed(String... words) {
    return FeedCommandIT.feedAt(router.process().grpcAddress(), words);
  }

  private static void put(String key, String value) {
    try (HalcyonClient client = HalcyonClient.connect(router.process().grpcAddress())) {
      client.withTimeout(Duration.ofMinutes(1)).put(key, value);
    }
  }

  private static String table(String name) throws SQLException {
    run(sql, "create table %s (id int primary key, v text)".formatted(name));
    return "create feed for table %s to files '%1$s' with (%s)".formatted(name, QUICK);
  }

  private static String start(Connection session, String statement) throws SQLException {
    return Jdbc.firstColumn(session, statement).getFirst();
  }

  private static void insert(String table, int first, int last) throws SQLException {
    run(sql, "insert into %s (id) select generate_series(%d, %d)".formatted(table, first, last));
  }

  private static List<String> lines(String folder) throws IOException {
    List<String> lines = new ArrayList<>();
    if (Files.exists(files.resolve(folder))) {
      try (Stream<Path> all = Files.list(files.resolve(folder))) {
        for (Path file : all.filter(each -> each.toString().endsWith(".jsonl")).sorted().toList()) {
          lines.addAll(Files.readAllLines(file));
        }
      }
    }
    return lines.stream().filter(line -> line.startsWith("{\"op\"")).toList();
  }

  /// Waits for the row with the last id, and then expects each id up to it once.
  private static void awaitEachOnce(String folder, int last) throws IOException {
    Eventually.holds("row " + last, () -> ids(folder).contains(last));
    Eventually.holds(last + " rows", () -> ids(folder).size() >= last);
    assertThat(ids(folder).stream().sorted())
        .containsExactlyElementsOf(IntStream.rangeClosed(1, last).boxed().toList());
  }

  private static List<Integer> ids(String folder) throws IOException {
    return lines(folder).stream()
        .filter(line -> line.contains("\"key\""))
        .map(line -> Integer.valueOf(line.replaceFirst(".*?\"id\":(\\d+).*", "$1")))
        .toList();
  }

  private static void await(String job, String columns, String expected) throws SQLException {
    String query = "select %s from halcyon_jobs where job_id = %s".formatted(columns, job);
    Eventually.isEqualTo(query, () -> rows(sql, query, ","), List.of(expected));
  }

  private static void cancel(String job) throws SQLException {
    run(sql, "cancel job " + job);
    await(job, "status", "canceled");
  }

  private static boolean isProtected(String folder) {
    // An empty change returns the nodes' state, which the router's view may lag behind.
    return router
        .process()
        .admin()
        .changeHistory(HistoryChange.getDefaultInstance(), Duration.ofMinutes(1))
        .getHistory()
        .getProtectionsList()
        .stream()
        .map(HistoryProtection::getName)
        .anyMatch(name -> name.startsWith("feed job files/" + folder + " "));
  }

  @Test
  void eachChangeIsWrittenOnceAcrossAPauseAndTheLossOfARouter() throws Exception {
    String statement = table("moved").replace("with (", "with (initial_scan, ");
    insert("moved", 1, 3000);
    String job;
    try (TestRouter first = cluster.addRouter();
        Connection session = first.connect()) {
      job = start(session, statement);
      assertThat(start(sql, statement)).isEqualTo(job);
      failsWith("42710", () -> run(sql, statement.replace("initial_scan", "before")));
      awaitEachOnce("moved", 3000);
      insert("moved", 3001, 3100);
    }
    insert("moved", 3101, 3200);
    awaitEachOnce("moved", 3200);
    await(
        job, "kind, target, status, resumed > 0, lag_seconds >= 0", "feed,files/moved,running,t,t");

    run(sql, "pause job " + job);
    String follows = FeedLines.follows(List.of("moved"), List.of(), false);
    Eventually.holds("the directory is unlocked", () -> canOpen("moved", follows));
    insert("moved", 3201, 3300);
    assertThat(isProtected("moved")).isTrue();
    assertThat(ids("moved")).hasSize(3200);
    run(sql, "resume job " + job);
    awaitEachOnce("moved", 3300);

    cancel(job);
    assertThat(isProtected("moved")).isFalse();
    assertThat(files.resolve("moved")).isDirectoryNotContaining("glob:**.part");
  }

  private static boolean canOpen(String folder, String follows) {
    try (var _ = FeedDirectory.open(files.resolve(folder), follows)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void theCommandAndAJobContinueEachOtherAndNeverWriteTogether() throws Exception {
    String statement = table("shared");
    String[] command = {
      "shared",
      "--initial-scan",
      "--until=now",
      "--resolved=50ms",
      "--to=" + files.resolve("shared")
    };
    insert("shared", 1, 10);
    feed(command);
    insert("shared", 11, 20);
    String follows = FeedLines.follows(List.of("shared"), List.of(), false);
    String job;
    try (var _ = FeedDirectory.open(files.resolve("shared"), follows)) {
      job = start(sql, statement);
      await(job, "status, error like '%another process writes%'", "running,t");
    }
    awaitEachOnce("shared", 20);
    assertThat(canOpen("shared", follows)).isFalse();
    cancel(job);

    insert("shared", 21, 30);
    assertThat(feed("shared", "--until=now", "--resolved=50ms", "--destination=files/shared"))
        .singleElement()
        .asString()
        .endsWith(": succeeded");
    assertThat(ids("shared")).hasSize(30);
    assertThat(isProtected("shared")).isTrue();
    insert("shared", 31, 40);
    feed(command);
    awaitEachOnce("shared", 40);
    String other = "create feed for keys 'k' to files 'shared' with (until = 'now')";
    assertThatExceptionOfType(SQLException.class)
        .isThrownBy(() -> run(sql, other))
        .withMessageNotContaining("\"shared\"")
        .extracting(SQLException::getSQLState)
        .isEqualTo("55000");
  }

  @Test
  void aFeedWaitsWhileItsCreatorLacksAPrivilege() throws Exception {
    List<String> endings =
        List.of(
            "revoke select on p0 from r0",
            "revoke usage on destination files from r1",
            "alter table p2 enable row level security",
            "drop owned by r3; drop role r3; create role r3; grant select on p3 to r3; grant usage on destination files to r3");
    List<String> remedies =
        List.of(
            "grant select on p0 to r0",
            "grant usage on destination files to r1",
            "alter table p2 disable row level security");
    for (int i = 0; i < endings.size(); i++) {
      String table = "p" + i;
      String statement = table(table);
      run(sql, "create role r%d; grant usage on destination files to r%1$d".formatted(i));
      String job;
      try (Connection session = router.connect()) {
        run(session, "set role r" + i);
        failsWith("42501", () -> run(session, statement));
        run(sql, "grant select on p%d to r%1$d".formatted(i));
        job = start(session, statement);
      }
      insert(table, 1, 5);
      awaitEachOnce(table, 5);

      run(sql, endings.get(i));
      insert(table, 6, 10);

      boolean waits = i < remedies.size();
      await(job, "status, error is not null", waits ? "running,t" : "failed,t");
      assertThat(ids(table)).hasSize(5);
      assertThat(isProtected(table)).isTrue();
      if (waits) {
        run(sql, remedies.get(i));
      } else {
        job = start(sql, statement);
      }
      awaitEachOnce(table, 10);
      cancel(job);
    }
  }

  /// Runs an export as a role, and returns the events that it has added to its folder.
  private static List<String> export(String role, String sources, String folder)
      throws SQLException, IOException {
    int known = lines(folder).size();
    try (Connection session = router.connect()) {
      run(session, "set role " + role);
      run(
          session,
          "create feed for %s to files '%s' with (before, until = 'now', %s)"
              .formatted(sources, folder, QUICK));
    }
    return lines(folder).stream()
        .skip(known)
        .map(line -> line.replaceAll(",\"timestamp\".*|^\\{\"op\":|\"table\":\"\\w+\",|\"", ""))
        .toList();
  }

  private static void runEach(String statements) throws SQLException {
    for (String each : statements.split(";\\s*", -1)) {
      run(sql, each);
    }
  }

  @Test
  void aFeedHasOnlyTheNetChangeOfATimeInWhichItsRoleCouldNotRead() throws Exception {
    runEach(
        """
        create table gap (id int primary key, v text) partition by range (id);
        create table gap_low partition of gap for values from (0) to (10000);
        create table steady (id int primary key);
        insert into gap select i, 'old' from generate_series(1, 2500) i;
        create role relay; grant usage on destination files to relay;
        grant select on gap, steady to relay; grant read on keys 'gap/' to relay\
        """);
    put("gap/a", "old");
    String sources = "table gap, steady keys 'gap/'";
    assertThat(export("relay", sources, "gap")).isEmpty();

    runEach(
        """
        revoke select on gap from relay; revoke read on keys 'gap/' from relay;
        insert into gap values (0, 'hidden'), (3000, 'hidden'), (3001, 'hidden');
        update gap set v = 'hidden' where id in (2, 1500);
        insert into steady values (1); delete from steady;
        update gap set v = 'new' where id in (1500, 3000); delete from gap where id in (0, 2)\
        """);
    put("gap/a", "hidden");
    put("gap/a", "new");
    run(sql, "begin; delete from gap where id = 3001; grant select on gap to relay; commit");
    runEach("grant read on keys 'gap/' to relay; delete from gap where id = 1");

    assertThat(export("relay", sources, "gap"))
        .containsExactly(
            "insert,key:{id:1},after:{id:1}",
            "delete,key:{id:1},before:{id:1}",
            "delete,key:{id:2},before:{id:2,v:old}",
            "update,key:{id:1500},after:{id:1500,v:new},before:{id:1500,v:old}",
            "insert,key:{id:3000},after:{id:3000,v:new}",
            "update,key:gap/a,after:new,before:old",
            "delete,key:{id:1},before:{id:1,v:old}");

    runEach(
        """
        drop table steady; create table steady (id int primary key); insert into steady values (7), (8);
        delete from steady where id = 7; grant select on steady to relay\
        """);
    assertThat(export("relay", sources, "gap"))
        .filteredOn(event -> event.contains("key:"))
        .containsExactly("read,key:{id:8},after:{id:8}");

    assertThat(isProtected("gap")).isTrue();
    runEach("drop owned by relay; drop role relay");
    Eventually.holds("the export's history is released", () -> !isProtected("gap"));
  }

  @Test
  void aRebuildOfATableIsNoChange() throws Exception {
    runEach(
        """
        create table small (id int primary key, v text); create index small_v on small (left(v, 1));
        insert into small values (1, 'a'), (2, repeat('b', 2000000)), (3, 'c');
        alter table small add w int default 5;
        create table big (id int); insert into big select generate_series(1, 6000)\
        """);
    String sources = "table small, big";
    assertThat(export("none", sources, "rebuilt")).isEmpty();

    runEach(
        """
        reindex index concurrently small_v; reindex table big;
        alter table small set (placement = spread); insert into small values (4, 'd')\
        """);
    run(
        sql,
        """
        begin; delete from small where id = 1; reindex table small; reindex table big;
        reindex table small; update small set v = 'e' where id = 3; commit
        """);
    assertThat(export("none", sources, "rebuilt"))
        .containsExactly(
            "insert,key:{id:4},after:{id:4,v:d,w:5}",
            "delete,key:{id:1},before:{id:1,v:a,w:5}",
            "update,key:{id:3},after:{id:3,v:e,w:5},before:{id:3,v:c,w:5}");

    run(sql, "begin; truncate big; reindex table big; commit");
    run(sql, "begin; reindex table small; truncate small; commit");
    assertThat(export("none", sources, "rebuilt")).hasSize(2).allMatch(e -> e.startsWith("trunc"));
  }

  @Test
  void aFeedFromThePastNeedsThePrivilegesOfThatTime() throws Exception {
    run(sql, "create role late; grant usage on destination files to late");
    List<String> hidings =
        List.of("select 1", "grant select on h1 to late; alter table h1 enable row level security");
    for (int i = 0; i < hidings.size(); i++) {
      String table = "h" + i;
      var _ = table(table);
      run(sql, hidings.get(i));
      insert(table, 1, 1);
      // A time names a whole millisecond, which must hold neither the insert nor the delete.
      cluster.clock().advance(Duration.ofMillis(10));
      String then = start(sql, "select to_json(now()) #>> '{}'");
      cluster.clock().advance(Duration.ofMillis(10));
      run(
          sql,
          "delete from %s; grant select on %1$s to late; alter table %1$s disable row level security"
              .formatted(table));

      try (Connection session = router.connect()) {
        run(session, "set role late");
        String feed =
            "create feed for table %s to files '%1$s' with (initial_scan, until = 'now', from = '%s')";
        failsWith("42501", () -> run(session, feed.formatted(table, then)));
        run(session, feed.formatted(table, "now"));
      }
    }
  }

  @Test
  void aFeedFollowsKeysAndLargeRowsAndEndsWithItsTables() throws Exception {
    String job = start(sql, table("large"));
    // So much data replaces an empty table.
    run(sql, "insert into large values (1, repeat('x', 16 << 20))");
    run(sql, "alter table large rename to larger");
    run(sql, "drop table larger");
    await(job, "status", "succeeded");
    List<String> lines = lines("large");
    assertThat(lines.stream().map(line -> line.substring(7, line.indexOf('"', 7))))
        .containsExactly("truncate", "read", "alter", "drop");
    assertThat(lines).filteredOn(line -> line.length() > 16 << 20).hasSize(1);
    await(job, "rows_done", Integer.toString(lines.size()));
    assertThat(isProtected("large")).isFalse();

    put("it's/a", "1");
    feed("--prefix=it's/", "--initial-scan", "--until=now", "--destination=files/keys");
    assertThat(lines("keys"))
        .singleElement()
        .asString()
        .startsWith("{\"op\":\"read\",\"key\":\"it's/a\",\"after\":\"1\"");
  }

  @Test
  void aDirectoryThatARouterDoesNotShareIsRefusedAndThatRouterLeavesTheJobAlone(@TempDir Path own)
      throws Exception {
    String statement = table("apart");
    String job = start(sql, statement);
    insert("apart", 1, 5);
    awaitEachOnce("apart", 5);
    try (TestRouter late = cluster.addRouter(usual -> with(usual, own));
        Connection session = late.connect()) {
      String second = "create feed for table apart to files 'second' with (until = 'now')";
      failsWith("55000", () -> run(session, second));
      sql.close();
      router.close();
      try {
        sql = session;
        await(job, "status, error like '%does not share%'", "running,t");
        insert("apart", 6, 10);
      } finally {
        router = cluster.addRouter();
        sql = router.connect();
      }
      awaitEachOnce("apart", 10);
      assertThat(own.resolve("apart")).doesNotExist();
    }
    cancel(job);
  }

  @Test
  void aFeedFailsRatherThanStartOverInAnEmptiedDirectory() throws Exception {
    String job = start(sql, table("emptied"));
    await(job, "high_water is not null", "t");
    run(sql, "pause job " + job);
    String follows = FeedLines.follows(List.of("emptied"), List.of(), false);
    Eventually.holds("the directory is unlocked", () -> canOpen("emptied", follows));
    Files.delete(files.resolve("emptied/position.json"));

    run(sql, "resume job " + job);

    await(job, "status, error", "failed,files/emptied has lost the feed's position");
  }

  @Test
  void aBadStatementStartsNoJob() throws Exception {
    run(sql, "create table bad (id int primary key); create view seen as table bad");
    Files.writeString(
        Files.createDirectory(files.resolve("backup")).resolve("MANIFEST.json"), "{}");
    Map.of(
            "table bad to nowhere 'x'", "42704",
            "table missing to files 'x'", "42P01",
            "table seen to files 'x'", "42809",
            "table bad to files", "22023",
            "table bad to files '../x'", "22023",
            "table bad to files 'backup'", "22023",
            "table bad to files 'x' with (format = 'avro')", "22023",
            "table bad to files 'x' with (resolved = '0s')", "22023",
            "table bad to files 'x' with (from = 'nonsense')", "22023",
            "table bad to files 'x' with (until = 'noon')", "22023")
        .forEach((rest, state) -> failsWith(state, () -> run(sql, "create feed for " + rest)));
    failsWith("0A000", () -> run(sql, "create feed for table bad to vault 'x'"));
    assertThat(files.resolve("x")).doesNotExist();
  }
}
