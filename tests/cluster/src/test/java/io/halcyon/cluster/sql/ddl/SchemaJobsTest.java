package io.halcyon.cluster.sql.ddl;

import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests schema change jobs on large tables. A job runs concurrently with writers, may outlast the
/// transaction lifetime, and survives the loss of its router (ADR 50).
@Tag("release")
class SchemaJobsTest {
  private static final int ROWS = 30_000;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// An expression that blocks a job after its first pages while another session holds advisory
  /// lock 1.
  private static final String HALTING =
      "case when id = 20000 then length(pg_advisory_xact_lock_shared(least(nextval('seen'), 1))::text) else 0 end";

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().startBackgroundWork();

  private static int schemas;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final String schema = "s" + schemas++;
  private TestRouter router;
  private Connection changer;
  private Connection other;
  // The id of a job that was expected to fail. It remains the latest job until the next one starts.
  private String refused = "0";

  @BeforeEach
  void table() throws Exception {
    router =
        CLUSTER.addRouter(config ->
            ConfigLoader.of("router", config)
                .file("test", "router: {sql: {job-lease: 4s}}")
                .load()
                .value());
    changer = connect(router);
    other = connect(CLUSTER.router());
    run(other, "create schema %s; create sequence seen cache 1".formatted(schema));
    run(
        other,
        "create table t as select id, id as v, id % 10 as parent, repeat('x', 100) as pad from generate_series(1, "
            + ROWS
            + ") id");
    run(other, "alter table t add primary key (id)");
  }

  @AfterEach
  void disconnect() throws SQLException {
    changer.close();
    other.close();
    router.close();
    threads.close();
  }

  private Connection connect(TestRouter at) throws SQLException {
    Connection connection = at.connect();
    run(connection, "set search_path = " + schema);
    return connection;
  }

  /// Returns the first value.
  private String ask(String sql) throws SQLException {
    try (Statement statement = other.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      return rows.next() ? String.valueOf(rows.getString(1)) : "";
    }
  }

  private void await(String condition) throws SQLException {
    Eventually.holds(
        condition,
        PATIENCE,
        () -> {
          if (ask("select " + condition).equals("t")) {
            return true;
          }
          assertThat(lastJob("status = 'failed' and job_id <> " + refused))
              .as(lastJob("error"))
              .isNotEqualTo("t");
          return false;
        });
  }

  private String lastJob(String what) throws SQLException {
    return ask("select %s from halcyon_jobs order by job_id desc".formatted(what));
  }

  private Future<?> later(String sql) {
    return threads.submit(() -> {
      run(changer, sql);
      return true;
    });
  }

  /// Starts DDL that uses {@link #HALTING}, and returns once that expression has blocked the job.
  private Future<?> halted(String sql) throws SQLException {
    run(other, "select pg_advisory_lock(1)");
    Future<?> change = later(sql);
    Eventually.holds(
        "the job to halt",
        PATIENCE,
        () -> change.isDone() || ask("select is_called from seen").equals("t"));
    assertThat(change).isNotDone();
    return change;
  }

  private void goOn() throws SQLException {
    run(other, "select pg_advisory_unlock(1)");
  }

  /// Starts DDL, and returns once the job has processed the rows and waits for an open transaction.
  private Future<?> waitingFor(Connection block, String sql) throws SQLException {
    run(block, "begin; delete from t where id = -1");
    Future<?> change = later(sql);
    await(
        "exists (select from halcyon_jobs where status = 'running' and fraction_completed > 0.98)");
    return change;
  }

  private static void assertFails(String state, Future<?> change) {
    assertThatThrownBy(change::get)
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            SQLException.class,
            e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(state));
  }

  @Test
  void aTableRewriteKeepsConcurrentChangesOfLargeValues() throws Exception {
    run(other, "update t set pad = repeat('a', 1200000) where id in (1, 2, 3, 29000)");
    Future<?> change = halted("alter table t alter v type bigint using v + " + HALTING);
    run(other, "update t set pad = repeat('b', 1300000) where id in (1, 4)");
    run(other, "update t set v = 0 where id = 2");
    run(other, "delete from t where id = 3");
    goOn();
    change.get();
    assertThat(
            ask(
                "select string_agg(id || right(pad, 1) || length(pad), ' ' order by id) from t where length(pad) > 100"))
        .isEqualTo("1b1300000 2a1200000 4b1300000 29000a1200000");
  }

  @Test
  void writersContinueDuringATableRewrite() throws Exception {
    run(other, "create unique index t_v on t (v)");
    // The limit makes the runs short.
    run(changer, "set job_rows_per_second = 10000");
    Future<?> change = halted("alter table t alter v type bigint using v * 2 + " + HALTING);
    assertThat(lastJob("status")).isEqualTo("running");
    assertThat(Long.parseLong(lastJob("rows_done"))).isBetween(1L, 19_999L);
    // Change processed, in-progress and pending rows. A unique value moves from a processed row to
    // a pending one.
    run(other, "delete from t where id in (1, 10000, 29999)");
    run(other, "update t set v = -id where id in (2, 10001)");
    run(other, "update t set v = 2 where id = 30000");
    run(other, "insert into t (id, v) values (0, 0), (40000, 1)");
    goOn();
    change.get();
    assertThat(ask("select string_agg(id || '=' || v, ' ' order by id) from t where v <> 2 * id"))
        .isEqualTo("2=-4 10001=-20002 30000=4 40000=2");
    assertThat(ask("select count(*) from t")).isEqualTo("29999");
    assertThat(lastJob("status")).isEqualTo("succeeded");
    run(other, "select bt_index_check('t_v')");
  }

  @Test
  void anotherRouterResumesAJobFromItsCheckpoint() throws Exception {
    // The limit makes the runs short.
    run(changer, "set job_rows_per_second = 10000");
    // Each time a row is processed, it gets a new key and a higher serial number.
    Future<?> change =
        halted(
            "alter table t drop constraint t_pkey, add n serial unique, alter v type bigint using v + "
                + HALTING);
    String first = lastJob("rows_done");
    run(other, "delete from t where id in (1, 10000)");
    router.close();
    assertFails("57P01", change);
    goOn();
    await("exists (select from halcyon_jobs where status = 'succeeded' and resumed > 0)");
    assertThat(
            ask("select count(*) || ' ' || count(distinct id) || ' ' || count(distinct n) from t"))
        .isEqualTo("29998 29998 29998");
    assertThat(ask("select max(n) <= %s from t where id < 1000".formatted(first)))
        .as("the first part was kept")
        .isEqualTo("t");
    run(other, "insert into t (id) values (1)");
    assertThat(ask("select id from t order by n desc")).isEqualTo("1");
    run(other, "select bt_index_check('t_n_key')");
  }

  @Test
  void aPausedJobKeepsUpUntilItIsResumed() throws Exception {
    try (Connection block = connect(CLUSTER.router())) {
      Future<?> change = waitingFor(block, "create index t_v on t (v)");
      run(other, "pause job " + lastJob("job_id"));
      run(block, "update t set v = -1 where id = 5; commit");
      run(other, "update t set v = -1 where id = 6");
      assertThat(lastJob("status")).isEqualTo("paused");
      assertThat(ask("select to_regclass('t_v')")).isEqualTo("null");
      run(other, "resume job " + lastJob("job_id"));
      change.get();
    }
    assertThat(ask("select count(*) from t where v = -1")).isEqualTo("2");
    run(other, "select bt_index_check('t_v')");
  }

  @Test
  void aJobTakesNoMoreRowsThanItsSessionAllows() throws Exception {
    run(changer, "set job_rows_per_second = 2");
    Future<?> change = later("create index t_v on t (v)");
    await("exists (select from halcyon_jobs where status = 'running' and rows_done > 0)");
    // Without the rate limit, the first page alone has more rows.
    assertThat(Long.parseLong(lastJob("rows_done"))).isLessThan(1_000);
    run(other, "cancel job " + lastJob("job_id"));
    assertFails("57014", change);

    run(changer, "set job_rows_per_second = 50000");
    run(changer, "create index t_v on t (v)");
    run(other, "select bt_index_check('t_v')");
  }

  @Test
  void anIndexBuildRestartsIfItsFunctionIsReplaced() throws Exception {
    String function = "create or replace function f(i int) returns int immutable return i + %d";
    run(other, function.formatted(0));
    try (Connection block = connect(CLUSTER.router())) {
      Future<?> change = waitingFor(block, "create index t_f on t (f(v)) where id < 100");
      run(other, function.formatted(1));
      run(block, "commit");
      change.get();
    }
    assertThat(ask("select id from t where f(v) = 8 and id < 100")).isEqualTo("7");
    run(other, "select bt_index_check('t_f')");
  }

  @Test
  void aJobThatIsCancelledChangesNothing() throws Exception {
    Future<?> change = halted("alter table t alter v type text using v + " + HALTING);
    String job = lastJob("job_id");
    run(other, "cancel job " + job);
    assertFails("57014", change);
    goOn();
    assertThat(lastJob("status")).isEqualTo("canceled");
    assertThat(ask("select pg_typeof(v) from t limit 1")).isEqualTo("integer");
    assertThatThrownBy(() -> run(other, "resume job " + job))
        .hasMessageContaining("has ended already");
  }

  @Test
  void aJobRestartsWhenAnotherStatementAltersItsTable() throws Exception {
    Future<?> change = halted("alter table t alter v type bigint using v + 1 + " + HALTING);
    run(other, "alter table t add extra int default 7, drop pad");
    run(other, "update t set extra = 8 where id = 1");
    goOn();
    change.get();
    assertThat(ask("select sum(v - id) || ' ' || sum(extra) from t")).isEqualTo("30000 210001");
  }

  @Test
  void jobsOfOneTableRunInSequenceWithoutRestarts() throws Exception {
    Future<?> first = halted("alter table t alter v type bigint using v + " + HALTING);
    try (Connection second = connect(CLUSTER.router())) {
      run(second, "set lock_timeout = 300");
      assertThatThrownBy(() -> run(second, "create index t_v on t (v)"))
          .hasFieldOrPropertyWithValue("SQLState", "55P03");
      run(second, "reset lock_timeout");
      refused = lastJob("job_id");
      Future<?> index =
          threads.submit(() -> {
            run(second, "create index t_v on t (v)");
            return true;
          });
      await("(select count(*) = 2 from halcyon_jobs where status = 'running')");
      goOn();
      first.get();
      index.get();
    }
    assertThat(ask("select last_value from seen")).as("passes of the first").isEqualTo("1");
    run(other, "select bt_index_check('t_v')");
  }

  @Test
  void aJobContinuesWhenItsTableIsOnlyReferenced() throws Exception {
    Future<?> change = halted("alter table t alter v type bigint using v + " + HALTING);
    run(other, "create table child (t int references t)");
    goOn();
    change.get();
    assertThat(ask("select last_value from seen")).as("passes").isEqualTo("1");
  }

  @Test
  void concurrentWritesMustMeetTheNewConstraint() throws Exception {
    run(
        other,
        "create table p as select generate_series(0, 9) as id; alter table p add primary key (id)");
    record Case(String constraint, String spoils, String mends, String state) {}
    String foreignKey = "add foreign key (parent) references p";
    for (Case each :
        List.of(
            new Case(
                "add unique (v)",
                "update t set v = 2 where id = 1",
                "update t set v = 1 where id = 1",
                "23505"),
            new Case(
                "add check (v > 0)",
                "update t set v = 0 where id = 1",
                "update t set v = 1 where id = 1",
                "23514"),
            new Case(
                "alter v set not null",
                "insert into t (id) values (0)",
                "delete from t where id = 0",
                "23502"),
            new Case(
                foreignKey,
                "update t set parent = 10 where id = 1",
                "update t set parent = 1 where id = 1",
                "23503"),
            new Case(
                foreignKey, "delete from p where id = 3", "insert into p values (3)", "23503"))) {
      try (Connection block = connect(CLUSTER.router())) {
        run(block, "begin; delete from t where id = -1; " + each.spoils());
        String before = lastJob("job_id");
        Future<?> change = later("alter table t " + each.constraint());
        Eventually.holds(
            "the job to wait",
            PATIENCE,
            () ->
                change.isDone()
                    || (!lastJob("job_id").equals(before)
                        && lastJob("fraction_completed > 0.98").equals("t")));
        assertThat(change).isNotDone();
        run(block, "commit");
        assertFails(each.state(), change);
        assertThat(lastJob("status")).isEqualTo("failed");
        run(other, each.mends());
      }
    }
    run(
        changer,
        "alter table t add unique (v), add check (v > 0), alter v set not null, " + foreignKey);
    assertThat(lastJob("rows_done")).isEqualTo("30000");
  }

  @Test
  void noWriteIsLostOrRefusedWhileKeysAndTypesChange() throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    List<Future<Map<Integer, Integer>>> writers =
        IntStream.range(0, 3)
            .mapToObj(number -> threads.submit(() -> write(number, over)))
            .toList();
    try {
      run(changer, "create unique index t_v on t (v)");
      run(changer, "create index t_terms on t using gin ((array[v, parent])) where id % 30 < 4");
      run(changer, "alter table t alter id type bigint, alter v type bigint");
      run(changer, "alter table t add tag uuid default gen_random_uuid() unique");
      run(changer, "begin; create index t_parent on t (parent) include (v); commit");
      run(
          changer,
          "alter table t drop constraint t_pkey, add primary key (parent, id), add unique (id)");
    } finally {
      over.set(true);
    }
    Map<Integer, Integer> expected = new TreeMap<>();
    IntStream.rangeClosed(1, ROWS).forEach(id -> expected.put(id, id));
    for (Future<Map<Integer, Integer>> writer : writers) {
      expected.putAll(writer.get());
    }
    assertThat(ask("select string_agg(id || '=' || v, ' ' order by id) from t").split(" "))
        .containsExactly(
            expected.entrySet().stream()
                .filter(row -> row.getValue() != 0)
                .map(Object::toString)
                .toArray(String[]::new));
    for (String index : List.of("t_v", "t_tag_key", "t_parent", "t_id_key", "t_terms")) {
      run(other, "select bt_index_check('%s')".formatted(index));
    }
  }

  /// Changes this writer's own rows and returns their last values, with 0 for deleted rows.
  private Map<Integer, Integer> write(int number, AtomicBoolean over) throws SQLException {
    Random random = new Random(number);
    Map<Integer, Integer> written = new HashMap<>();
    try (Connection connection = connect(CLUSTER.router())) {
      for (int step = 1; !over.get(); step++) {
        int id = 1 + number + 30 * random.nextInt(ROWS / 30);
        int value = ROWS + 3 * step + number;
        if (written.getOrDefault(id, id) == 0) {
          run(connection, "insert into t (id, v, parent) values (%d, %d, 1)".formatted(id, value));
        } else if (random.nextBoolean()) {
          run(connection, "update t set v = %d where id = %d".formatted(value, id));
        } else {
          run(connection, "delete from t where id = " + id);
          value = 0;
        }
        written.put(id, value);
      }
    }
    return written;
  }
}
