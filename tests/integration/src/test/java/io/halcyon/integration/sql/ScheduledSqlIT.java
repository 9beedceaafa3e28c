package io.halcyon.integration.sql;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Erasures;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pg_cron` on a cluster with two routers. `CronSchedulerTest` has the rules of a single run.
class ScheduledSqlIT {
  private static EmbeddedCluster cluster;
  private static Router second;
  private static int databases;

  private final String database = "d" + databases++;
  private Connection sql;

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(1).start();
    second =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(List.of("127.0.0.1:" + cluster.ports().nodes().getFirst().rpc()))
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
  }

  @AfterAll
  static void stop() {
    second.close();
    cluster.close();
  }

  @BeforeEach
  void install() throws SQLException {
    admin("create database " + database);
    sql = connect(cluster, database);
    run(sql, "create extension pg_cron", "create table t (job int, pid int)");
    // A router with clients learns of the extension at once.
    Jdbc.connectToDatabase(second.postgresAddress(), database).close();
  }

  @AfterEach
  void uninstall() throws SQLException {
    run(sql, "delete from cron.job");
    sql.close();
  }

  private static Connection connect(EmbeddedCluster to, String name) throws SQLException {
    return Jdbc.connectToDatabase(to.routerPostgresAddress(), name);
  }

  private static void admin(String statement) throws SQLException {
    try (Connection first = Jdbc.connect(cluster)) {
      run(first, statement);
    }
  }

  private static void await(Connection connection, String condition) throws SQLException {
    Eventually.isEqualTo(condition, () -> rows(connection, "select " + condition), List.of("t"));
  }

  @Test
  void routersShareTheRunsAndRepeatNone() throws SQLException {
    run(
        sql,
        """
        select cron.schedule('1 second', format('insert into t values (%s, pg_backend_pid())', i))
        from generate_series(1, 6) i
        """);

    await(sql, "count(*) >= 30 from cron.job_run_details where status = 'succeeded'");
    run(sql, "update cron.job set active = false");
    await(sql, "count(*) = 0 from cron.job_run_details where status = 'running'");

    assertThat(rows(sql, "select job, pid from t order by 1, 2"))
        .isEqualTo(
            rows(
                sql,
                "select jobid, job_pid from cron.job_run_details where status = 'succeeded' order by 1, 2"));
    assertThat(
            rows(
                sql,
                """
                select jobid from cron.job_run_details group by jobid
                having count(*) > 2 + extract(epoch from max(start_time) - min(start_time))
                """))
        .as("jobs that ran more often than they were due")
        .isEmpty();
    assertThat(rows(sql, "select * from halcyon_jobs where kind = 'schedule'")).isEmpty();
  }

  @Test
  void aRunIsASessionThatCanBeStopped() throws SQLException {
    run(sql, "select cron.schedule('1 second', 'select pg_sleep(600)')");
    String sleeping =
        """
        exists (select from pg_stat_activity a join cron.job_run_details on job_pid = pid
          where application_name = 'pg_cron' and state = 'active' and status = 'running')
        """;
    await(sql, sleeping);

    run(sql, "select pg_terminate_backend(job_pid) from cron.job_run_details");
    await(sql, "count(*) = 2 from cron.job_run_details");
    await(sql, sleeping);
    run(sql, "alter database %s set statement_timeout = '3s'".formatted(database));
    run(sql, "cancel job " + rows(sql, "select job from cron.job_state").getFirst());
    await(sql, "count(end_time) >= 3 from cron.job_run_details");

    assertThat(rows(sql, "select return_message from cron.job_run_details order by runid limit 3"))
        .containsExactly(
            "ERROR:  canceling statement due to user request",
            "job canceled",
            "ERROR:  canceling statement due to statement timeout");
  }

  @Test
  void aCopyStartsWithItsSchedulesOffAndARenameKeepsThem() throws SQLException {
    run(sql, "select cron.schedule('1 second', 'insert into t values (1)')");
    await(sql, "count(*) > 0 from t");

    admin("create database copied template " + database);

    try (Connection copy = connect(cluster, "copied")) {
      assertOffUntilActivated(copy, "copied");
      run(copy, "select cron.alter_job(1, command := 'insert into t values (2)')");
    }
    Eventually.holds(
        "no run is connected", () -> tryAdmin("alter database copied rename to moved"));
    try (Connection moved = connect(cluster, "moved")) {
      await(
          moved,
          "count(*) > 0 from cron.job_run_details where database = 'moved' and status = 'succeeded'");
      await(moved, "database = 'moved' from cron.job");
      run(moved, "drop extension pg_cron");
    }
    assertThat(rows(sql, "select distinct job from t")).containsExactly("1");
  }

  private static boolean tryAdmin(String statement) throws SQLException {
    try {
      admin(statement);
      return true;
    } catch (SQLException e) {
      if (!"55006".equals(e.getSQLState())) {
        throw e;
      }
      return false;
    }
  }

  private static void assertOffUntilActivated(Connection copy, String name) throws SQLException {
    String last = rows(copy, "select max(runid) from cron.job_run_details").getFirst();
    await(copy, "not active and database = '%s' from cron.job".formatted(name));
    run(copy, "select cron.schedule('probe', '1 second', '')");
    String later = "from cron.job_run_details where runid > " + last;
    await(copy, "count(*) >= 2 " + later);
    assertThat(rows(copy, "select * %s and jobid = 1".formatted(later))).isEmpty();

    run(copy, "select cron.unschedule('probe'), cron.alter_job(1, active := true)");

    await(copy, "count(*) > 0 %s and jobid = 1 and status = 'succeeded'".formatted(later));
  }

  @Test
  @Tag("release")
  void aRestoredClusterStartsWithItsSchedulesOff(@TempDir Path directory) throws Exception {
    run(sql, "select cron.schedule('1 second', 'insert into t values (1)')");
    await(sql, "count(*) > 0 from t");
    halcyon(cluster, "backup", "create", "--to=" + directory.resolve("backup"));

    try (EmbeddedCluster target = Halcyon.cluster(1).start()) {
      halcyon(target, "restore", "--from=" + directory.resolve("backup"));

      try (Connection copy = connect(target, database)) {
        assertOffUntilActivated(copy, database);
      }
    }
  }

  private static void halcyon(EmbeddedCluster on, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--router=" + on.routerAddress());
    Run run = Run.halcyon(all);
    assertThat(run.code()).as(run.err()).isZero();
  }

  @Test
  @Tag("release")
  void anErasureRemovesTheTextsOfErrors() throws SQLException {
    run(sql, "select cron.schedule('1 second', $$select ('sec' || 'ret')::int$$)");
    await(sql, "count(*) > 0 from cron.job_run_details where return_message ~ 'secret'");
    run(sql, "select cron.unschedule(1)");
    await(sql, "count(*) = count(end_time) from cron.job_run_details");

    var _ = Erasures.erase(cluster);

    assertThat(rows(sql, "select distinct return_message from cron.job_run_details"))
        .containsExactly("the error message was erased");
  }

  @Test
  void runsCountTowardsTheCurrentConnectionLimit() throws SQLException {
    run(
        sql,
        "create user bounded",
        "select cron.schedule_in_database('j', '1 second', 'select 1', current_database(), 'bounded')");
    await(sql, "count(*) >= 2 from cron.job_run_details where status = 'succeeded'");

    run(sql, "alter role bounded connection limit 0", "delete from cron.job_run_details");

    await(
        sql,
        "count(*) >= 2 from cron.job_run_details where return_message ~ 'too many connections'");
  }
}
