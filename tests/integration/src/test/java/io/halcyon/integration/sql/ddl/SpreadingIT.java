package io.halcyon.integration.sql.ddl;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.TableMove;
import io.halcyon.router.sql.SpreadConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.Moments;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A colocated table spreads by itself, and no client notices. Each test starts with a large table
/// that is set to stay colocated.
///
/// Uses one node, because metadata locks are lost when their shard's leader changes.
@Timeout(600)
class SpreadingIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String VERSIONS = "select id, v, xmin, ctid from t order by id";

  private static final SpreadConfig SMALL =
      new SpreadConfig(64 << 10, 1L << 30, 2_000, Duration.ofMillis(100), Duration.ofSeconds(1));

  private static EmbeddedCluster cluster;
  private static int databases;

  private final String database = "d" + databases++;
  private Connection sql;
  private Connection other;

  @BeforeAll
  static void start() throws Exception {
    SqlConfig usual = SqlConfig.DEFAULT;
    SqlConfig config =
        new SqlConfig(
            usual.sessionsMax(),
            usual.statementBytesMax(),
            usual.memoryBytesMax(),
            null,
            usual.spillBytesMax(),
            usual.catalogLease(),
            Duration.ofSeconds(4),
            true,
            usual.defaultIsolation(),
            SMALL,
            usual.replication());
    cluster = Halcyon.cluster(1).shards(3).routerSettings(router -> router.withSql(config)).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void table() throws SQLException {
    try (Connection first = Jdbc.connect(cluster)) {
      run(first, "create database " + database);
    }
    sql = connect();
    other = connect();
    run(
        sql,
        "create table small (id int primary key)",
        "create table t (id int primary key, v int, pad text) with (placement = colocated)");
    fill(1, 1_000);
  }

  private void fill(int from, int to) throws SQLException {
    String pad = "(select string_agg(md5(i || '.' || j), '') from generate_series(1, 8) j)";
    run(
        sql,
        "insert into t select i, 0, %s from generate_series(%d, %d) i".formatted(pad, from, to));
  }

  /// Leaves a small table that spreads when it grows, because DDL would itself fail transactions.
  private void shrinkAndRelease() throws SQLException {
    run(sql, "truncate t");
    fill(1, 4);
    release();
  }

  @AfterEach
  void disconnect() throws SQLException {
    sql.close();
    other.close();
  }

  private Connection connect() throws SQLException {
    return Jdbc.connectToDatabase(cluster.routerPostgresAddress(), database);
  }

  private void release() throws SQLException {
    run(sql, "alter table t reset (placement)");
  }

  private Optional<TableMove> move(String table) {
    return cluster.admin().clusterWithRouters().getTableMovesList().stream()
        .filter(move -> move.getTable().equals(database + ".public." + table))
        .findFirst();
  }

  private TableMove await(String table, TableMove.State state) {
    return Eventually.matches(
            table + " to be " + state,
            PATIENCE,
            () -> move(table),
            move -> move.isPresent() && move.get().getState() == state)
        .orElseThrow();
  }

  private void spread() throws SQLException {
    release();
    assertThat(await("t", TableMove.State.COMPLETE).getCause()).isEqualTo("size");
  }

  @Test
  void rowsKeepTheirVersionsAndNothingOfTheUsersRuns() throws Exception {
    run(
        sql,
        "create index on t (v)",
        "alter table t add extra int default 7",
        "alter table t add check (v > 0) not valid",
        "update t set v = 1, pad = repeat(pad, 6000) where id = 3",
        "create function refuse() returns trigger language plpgsql as 'begin raise exception ''fired''; end'",
        "create trigger refuse before insert or update or delete on t for each row execute function refuse()",
        "analyze t");
    String statistics = "select attname, n_distinct from pg_stats where tablename = 't' order by 1";
    List<String> versions = rows(sql, VERSIONS);
    List<String> estimates = rows(sql, statistics);
    String third = rows(sql, "select ctid from t where id = 3").getFirst();
    Instant before = Moments.betweenCommits(sql);
    spread();
    assertThat(rows(sql, VERSIONS)).isEqualTo(versions);
    assertThat(
            rows(
                sql,
                "select length(pad), extra from t where v = 1 and ctid = '%s'".formatted(third),
                " "))
        .containsExactly("1536000 7");
    assertThat(rows(sql, "select count(*) from t where v = 0")).containsExactly("999");
    assertThat(rows(sql, statistics)).hasSameSizeAs(estimates).isNotEmpty();
    assertThat(rows(sql, "select count(*) from t as of system time '%s'".formatted(before)))
        .containsExactly("1000");
    assertThat(
            rows(
                sql,
                "select tablename, placement, move_cause, moved_at > '%s', move_reason like '%%the limit is 64 KiB' from halcyon_table_placement where moved_at is not null"
                    .formatted(before),
                " "))
        .containsExactly("t spread size t t");
  }

  @Test
  void aStatementMovesRowsWithTheirVersionsToo() throws Exception {
    run(sql, "create table u (id int primary key, v int) with (placement = spread)");
    // A bulk load stores no row versions.
    run(
        sql,
        "begin; truncate u; insert into u select i, i from generate_series(1, 6000) i; commit");
    for (String table : List.of("t", "u")) {
      String query = VERSIONS.replace("from t", "from " + table);
      List<String> versions = rows(sql, query);
      run(
          sql,
          "alter table %s set (placement = %s)"
              .formatted(table, table.equals("t") ? "spread" : "colocated"));
      assertThat(rows(sql, query)).isEqualTo(versions);
    }
    assertThat(
            rows(sql, "select move_cause from halcyon_table_placement where moved_at is not null"))
        .containsExactly("statement", "statement");
    run(
        sql,
        "begin isolation level read committed; alter table t set (placement = colocated); insert into t values (0); commit");
    run(sql, "begin; insert into t values (-1); alter table t set (placement = spread); commit");
    assertThat(rows(sql, "select count(*) from t")).containsExactly("1002");
  }

  @Test
  void writersFeedsAndSlotsNoticeNothing() throws Exception {
    shrinkAndRelease();
    run(
        sql,
        "create unique index on t (id, v)",
        "create publication p for table t",
        "select pg_create_logical_replication_slot('%s', 'pgoutput')".formatted(database));
    List<String> levels = List.of("read committed", "repeatable read", "serializable", "");
    AtomicBoolean writing = new AtomicBoolean(true);
    AtomicInteger commits = new AtomicInteger();
    try (Feed feed = cluster.client().feed(FeedSpec.tables(database + ".public.t"));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> writers = new ArrayList<>();
      try {
        for (String level : levels) {
          int row = 1 + levels.indexOf(level);
          writers.add(threads.submit(() -> write(level, row, writing, commits)));
        }
        fill(5, 1_000);
        var _ = await("t", TableMove.State.COMPLETE);
        int atMove = commits.get();
        Eventually.holds(
            "writes after the move",
            () -> commits.get() > atMove + 20 || writers.stream().anyMatch(Future::isDone));
      } finally {
        writing.set(false);
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
      assertThat(rows(sql, "select sum(v) from t")).containsExactly(commits.toString());
      run(sql, "delete from t where id = 1000");
      List<FeedEvent.Operation> seen = new ArrayList<>();
      while (!seen.contains(FeedEvent.Operation.DELETE)) {
        FeedBatch batch = feed.poll(PATIENCE).orElseThrow();
        batch.events().forEach(event -> seen.add(event.operation()));
      }
      assertThat(seen.stream().collect(Collectors.groupingBy(each -> each, Collectors.counting())))
          .isEqualTo(
              Map.of(
                  FeedEvent.Operation.INSERT,
                  996L,
                  FeedEvent.Operation.UPDATE,
                  commits.longValue(),
                  FeedEvent.Operation.DELETE,
                  1L));
    }
    String kinds =
        """
        select kind || count(*) from (
          select chr(get_byte(data, 0)) kind from pg_logical_slot_get_binary_changes(
            '%s', null, null, 'proto_version', '1', 'publication_names', 'p')) messages
        where kind in ('I', 'U', 'D', 'T') group by kind order by 1
        """
            .formatted(database);
    assertThat(rows(sql, kinds)).containsExactly("D1", "I996", "U" + commits);
    run(sql, "select pg_drop_replication_slot('%s')".formatted(database));
  }

  /// Each transaction takes its snapshot before it names the table, and waits for no lock.
  ///
  /// @param level empty for autocommit
  private boolean write(String level, int row, AtomicBoolean writing, AtomicInteger commits)
      throws SQLException {
    try (Connection own = connect();
        PreparedStatement update =
            own.prepareStatement("update t set v = v + 1 where id = ? returning *")) {
      update.setInt(1, row);
      while (writing.get()) {
        if (!level.isEmpty()) {
          run(own, "begin isolation level " + level, "select count(*) from small");
        }
        update.execute();
        if (!level.isEmpty()) {
          run(own, "commit");
        }
        commits.incrementAndGet();
      }
    }
    return true;
  }

  private void awaitHeldBack() {
    Eventually.holds("an attempt has failed", PATIENCE, this::isHeldBack);
  }

  private boolean isHeldBack() {
    return move("t").filter(move -> move.getHeldBack().contains("stay open")).isPresent();
  }

  private void assertCopiedOnce() throws SQLException {
    assertThat(
            rows(
                sql,
                "select count(*) from halcyon_jobs where statement = 'SPREAD %s.public.t'"
                    .formatted(database)))
        .containsExactly("1");
  }

  /// Two sessions of each kind take turns, so that one has a second to go at any moment.
  @Test
  void transactionsThatAlwaysOverlapNeitherStopTheMoveNorFail() throws Exception {
    shrinkAndRelease();
    fill(5, 14);
    run(
        sql,
        "create table calls (id int primary key, n int)",
        "insert into calls select i, 0 from generate_series(1, 14) i",
        "create function bump(i int) returns int language sql as 'update t set v = v + 1 where id = i returning 1'");
    String update = "update t set v = v + 1 where id = %1$d";
    String call = "update calls set n = n + bump(id) where id = %1$d";
    String read = "select v from t where id = %1$d";
    String sleep = "select pg_sleep(2)";
    List<List<String>> kinds =
        List.of(
            List.of("begin isolation level read committed", update, sleep),
            List.of("begin isolation level serializable", update, sleep),
            List.of("begin isolation level read committed", read, sleep, update),
            List.of("begin isolation level serializable", read, sleep, update),
            List.of("begin isolation level repeatable read", "table small", sleep, update),
            List.of("begin isolation level read committed", call, sleep),
            List.of("begin isolation level read committed", read + " for update", sleep, call));
    AtomicBoolean writing = new AtomicBoolean(true);
    AtomicInteger commits = new AtomicInteger();
    try (Connection idle = connect();
        Connection reader = connect();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      String begin = "begin isolation level read committed";
      run(other, begin, "insert into small values (1)", "declare c cursor for table t", "fetch c");
      run(reader, begin, "insert into small values (2)", "table t");
      run(idle, "begin isolation level serializable", "select count(*) from calls");
      List<Future<?>> writers = new ArrayList<>();
      try {
        for (int id = 1; id <= 2 * kinds.size(); id++) {
          int row = id;
          List<String> steps = Lists.map(kinds.get((id - 1) / 2), step -> step.formatted(row));
          writers.add(threads.submit(() -> repeat(steps, row % 2, writing, commits)));
        }
        Eventually.holds("the sessions run", PATIENCE, () -> commits.get() > 0);
        fill(15, 1_000);
        var _ = await("t", TableMove.State.COMPLETE);
      } finally {
        writing.set(false);
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
      run(other, "delete from t where id = 1000");
      assertThat(rows(other, "fetch all c")).hasSize(13);
      assertThat(rows(other, "select sum(v) from t")).containsExactly(commits.toString());
      run(other, "commit");
      run(reader, "commit");
      assertThat(rows(idle, "select count(*), sum(v) from t", " ")).containsExactly("14 0");
      run(idle, "commit");
    }
    assertThat(rows(sql, "select count(*) from small")).containsExactly("2");
    assertCopiedOnce();
  }

  private boolean repeat(
      List<String> steps, int delaySeconds, AtomicBoolean writing, AtomicInteger commits)
      throws SQLException {
    try (Connection own = connect()) {
      run(own, "set lock_timeout = 1", "select pg_sleep(%d)".formatted(delaySeconds));
      while (writing.get()) {
        run(own, steps.toArray(String[]::new));
        run(own, "commit");
        commits.incrementAndGet();
      }
    }
    return true;
  }

  @Tag("release")
  @Test
  void aLoaderThatOutrunsTheCopyIsSlowedUntilTheTableHasSpread() throws Exception {
    run(sql, "create index on t (v, id)", "create index on t (pad, id)");
    int rows = 1_000;
    for (boolean moved = false; !moved; rows += 5_000) {
      assertThat(rows).as("rows without a move").isLessThan(1_000_000);
      run(
          sql,
          "insert into t select i, 0, repeat('x', 100) from generate_series(%d, %d) i"
              .formatted(rows + 1, rows + 5_000));
      if (rows == 21_000) {
        release();
      }
      moved = move("t").filter(move -> move.getState() == TableMove.State.COMPLETE).isPresent();
    }

    assertThat(rows(sql, "select count(*) from t where v = 0")).containsExactly("" + rows);
    assertCopiedOnce();
  }

  @Test
  @Tag("release")
  void aWriterThatNeverEndsFailsAtLastAndItsWaitersCanBeCancelled() throws Exception {
    shrinkAndRelease();
    run(other, "begin isolation level read committed", "update t set v = 5 where id = 1");
    fill(5, 1_000);
    run(sql, "set statement_timeout = '2s'");
    AtomicInteger commits = new AtomicInteger();
    Jdbc.failsWith(
        "57014",
        () -> {
          while (move("t").filter(move -> move.getState() == TableMove.State.COMPLETE).isEmpty()) {
            run(sql, "update t set v = v + 1 where id = 2");
            commits.incrementAndGet();
          }
        });
    run(sql, "reset statement_timeout");
    var _ = await("t", TableMove.State.COMPLETE);
    Jdbc.failsWith("40001", () -> run(other, "commit"));
    assertThat(rows(sql, "select sum(v) from t")).containsExactly(commits.toString());
    assertCopiedOnce();
  }

  @Test
  void queriesThatHaveSentRowsSurvive() throws Exception {
    shrinkAndRelease();
    String sent = "select 0, repeat('x', 100) from generate_series(1, 5000) union all ";
    String calling =
        "select v_of((select count(*)::int from pg_advisory_xact_lock_shared(1))), '' from t";
    String reading =
        "select 0, pg_advisory_xact_lock_shared(2)::text union all select v, '' from t";

    run(
        sql,
        "create function v_of(i int) returns int language plpgsql as 'begin return (select v from t where id = i); end'",
        "select pg_advisory_lock(1), pg_advisory_lock(2)");
    // A query begins without a snapshot only under a catalog lease, which returns soon after DDL.
    var engine = (DistributedSqlEngine) cluster.router().sqlEngine();
    int id = engine.catalog().requireDatabase(database).id();
    Eventually.holds(
        "a catalog lease",
        PATIENCE,
        () -> rows(sql, "table small").isEmpty() && engine.hasCatalogLease(id));
    try (Connection second = connect();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      run(other, "set default_transaction_isolation = 'read committed'");
      Future<List<String>> caller = threads.submit(() -> rows(other, sent + calling));
      Future<List<String>> reader = threads.submit(() -> rows(second, sent + reading));
      try {
        String waiting = "select 1 from pg_locks where locktype = 'advisory' and not granted";
        Eventually.holds("both queries wait", PATIENCE, () -> rows(sql, waiting).size() == 2);
        fill(5, 1_000);
        awaitHeldBack();
        run(sql, "select pg_advisory_unlock(1)");
        var _ = await("t", TableMove.State.COMPLETE);
      } finally {
        run(sql, "select pg_advisory_unlock_all()");
      }
      assertThat(caller.get()).hasSize(5_004);
      assertThat(reader.get().size()).isIn(5_005, 6_001);
    }
  }

  @Test
  void anOpenTransactionHoldsTheMoveBackAndDoctorSaysSo() throws Exception {
    assertThat(await("t", TableMove.State.HELD_BACK).getHeldBack()).contains("set to colocated");
    shrinkAndRelease();
    run(
        other,
        "begin isolation level repeatable read",
        "savepoint s",
        "set transaction read only",
        "select count(*) from small");
    fill(5, 1_000);
    run(sql, "set lock_timeout = 1");
    Eventually.holds(
        "an attempt has failed",
        PATIENCE,
        () -> {
          // Even a client that refuses to wait gets no error from an attempt.
          run(sql, "begin; select * from t where id = 2 for update nowait; commit");
          return isHeldBack();
        });
    // A busy machine can add warnings, which change the exit code.
    assertThat(Run.halcyon(List.of("doctor", "--router=" + cluster.routerAddress())).out())
        .contains("table " + database + ".public.t", "should spread");
    URI overview = URI.create("http://" + cluster.routerHttpAddress() + "/cluster.json");
    try (InputStream page = overview.toURL().openStream()) {
      assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
          .contains("spread a table", "should spread")
          .doesNotContain(".public.t");
    }
    run(other, "rollback to s", "update t set v = 5 where id = 1", "commit");
    var _ = await("t", TableMove.State.COMPLETE);
    assertThat(rows(sql, "select sum(v) from t")).containsExactly("5");
    assertThat(halcyon("admin", "shard", "decisions"))
        .containsPattern(
            "spread " + database + ".public.t .* size +[\\d,]+ KiB; the limit is 64 KiB");
  }

  @Test
  void aReadOnlySnapshotNeitherDelaysNorSeesTheMove() throws Exception {
    run(
        other,
        "begin isolation level repeatable read read only",
        "declare c cursor for select count(*) from t");
    spread();
    run(sql, "delete from t");
    assertThat(rows(other, "fetch c")).containsExactly("1000");
    assertThat(rows(other, "select count(*) from t")).containsExactly("1000");
    run(other, "commit");
  }

  @Test
  void theUsersDdlGoesFirstAndAnotherRouterFinishes() throws Exception {
    run(other, "begin isolation level repeatable read", "select count(*) from small");
    release();
    Eventually.holds(
        "the job runs",
        PATIENCE,
        () -> move("t").filter(move -> !move.getHeldBack().contains("set to")).isPresent());
    run(
        sql,
        "create index on t (v)",
        "alter table t add extra int default 1",
        "update t set v = id");
    cluster.stopRouter();
    cluster.startRouter();
    cluster.awaitReady(PATIENCE);
    disconnect();
    sql = connect();
    run(sql, "select count(*) from small");
    var _ = await("t", TableMove.State.COMPLETE);
    assertThat(rows(sql, "select count(*), sum(extra) from t where v between 1 and 500", " "))
        .containsExactly("500 500");
  }

  @Test
  void tablesWithTheSameShardKeyFollow() throws Exception {
    run(
        sql,
        "create table linked (id int primary key references t)",
        "create table further (id int primary key references linked)",
        "create table referring (id int primary key, t int references t)");
    spread();
    assertThat(await("linked", TableMove.State.COMPLETE).getCause()).isEqualTo("foreign_key");
    assertThat(await("further", TableMove.State.COMPLETE).getReason()).endsWith(".public.linked");
    assertThat(move("referring")).isEmpty();
  }

  @Test
  void aBulkLoadContinuesInSpreadStorage() throws Exception {
    String source = "select i, md5(i::text) from generate_series(1, 20000) i";
    String create = "begin; create table u (id int primary key, h text unique); insert into u ";
    Jdbc.failsWith("23505", () -> run(sql, create + source + " union all select 0, md5('1')"));
    run(sql, "rollback", create + source + "; commit", "create table w as " + source);
    run(sql, "create materialized view m as " + source);
    for (String table : List.of("u", "w", "m")) {
      assertThat(move(table).orElseThrow().getReason()).contains("bulk load");
      assertThat(rows(sql, "select count(*) from " + table)).containsExactly("20000");
    }
    assertThat(rows(sql, "select id from u where h = md5('7')")).containsExactly("7");
  }

  @Test
  void backupsOnBothSidesOfTheMoveRestore(@TempDir Path place) throws Exception {
    String in = "--in=" + place;
    halcyon("backup", "continuous", in, "--rounds=1");
    run(sql, "update t set v = 1 where id <= 10");
    spread();
    run(sql, "update t set v = 2 where id > 990");
    halcyon("backup", "continuous", in, "--rounds=1");
    halcyon(
        "restore", "--newest", "--from=" + place, "--table=" + database + ".public.t", "--as=copy");
    assertThat(rows(sql, "select count(*), sum(v) from copy", " ")).containsExactly("1000 30");
    assertThat(halcyon("backup", "history", place.toString())).doesNotContain("truncated");
  }

  private static String halcyon(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    if (!all.contains("history")) {
      all.add("--router=" + cluster.routerAddress());
    }
    Run run = Run.halcyon(all);
    assertThat(run.code()).as(run.out() + run.err()).isZero();
    return run.out();
  }
}
