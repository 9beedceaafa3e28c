package io.halcyon.cluster.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.activity.StatementLog;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.testkit.LogLines;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `pg_locks`, the keys in conflicts, and `ALTER SYSTEM`, over two routers.
@Timeout(300)
@Tag("slow")
class LocksAndSettingsOfAllRoutersTest {
  /// Matches waiters to holders by PostgreSQL's columns alone.
  private static final String CHAINS =
      """
      select w.pid, h.pid, pg_blocking_pids(w.pid), wait_event, w.locked_object, w.mode
      from pg_locks w join pg_stat_activity a using (pid) join pg_locks h
        on (h.locktype, h.database, h.relation, h.page, h.tuple, h.transactionid, h.classid, h.objid)
        is not distinct from
        (w.locktype, w.database, w.relation, w.page, w.tuple, w.transactionid, w.classid, w.objid)
      where not w.granted and h.granted and h.pid <> w.pid and w.waitstart is not null
        and wait_event_type = 'Lock'
      """;

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2);

  private static TestRouter far;

  private final List<JdbcSession> sessions = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    far = CLUSTER.addRouter();
    try (JdbcSession session = new JdbcSession(far.jdbcUrl("halcyon"))) {
      session.ok(
          """
          create table accounts (id int primary key, n int);
          insert into accounts select generate_series(1, 300), 0;
          create table secrets (name text primary key, n int);
          insert into secrets values ('it''s', 0);
          alter table secrets enable row level security;
          create policy everything on secrets using (true);
          create role reader login bypassrls; create role of_key login bypassrls;
          create role of_other login bypassrls; create role writer login bypassrls;
          create role tenant login;
          grant update on secrets to public; grant select on secrets to reader, tenant;
          grant select (name) on secrets to of_key; grant select (n) on secrets to of_other;
          create function touch() returns void language sql security definer
            as 'update secrets set n = 3'
          """);
    }
  }

  @AfterEach
  void disconnect() throws SQLException {
    for (JdbcSession session : sessions) {
      session.close();
    }
    try (JdbcSession last = new JdbcSession(far.jdbcUrl("halcyon"))) {
      last.ok("alter system reset all");
      await(last, "select pg_reload_conf(), count(*) from pg_locks", "t|0");
    }
  }

  private JdbcSession at(TestRouter router, String user) throws SQLException {
    sessions.add(new JdbcSession(router.jdbcUrl(user)));
    return sessions.getLast();
  }

  private JdbcSession near() throws SQLException {
    return at(CLUSTER.router(), "halcyon");
  }

  private static void await(JdbcSession session, String sql, String wanted) {
    Eventually.isEqualTo(sql, () -> session.run(sql), wanted);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '@',
      textBlock =
          """
          update accounts set n = 1 where id = 7 @ update accounts set n = n + 1 where id = 7 @ tuple|accounts(id=7)|ExclusiveLock
          table accounts order by id for update @ select from accounts where id = 300 for share @ tuple|accounts(id=300)|RowShareLock
          lock table accounts @ update accounts set n = 0 where id = 1 @ relation|accounts|RowExclusiveLock
          table accounts @ begin; lock table accounts; commit @ relation|accounts|AccessExclusiveLock
          select pg_advisory_xact_lock(1, -2) @ select pg_advisory_xact_lock_shared(1, -2) @ advisory|advisory lock (1, -2)|ShareLock
          """)
  void aWaiterIsMatchedToItsHolder(String held, String wanted, String shown) throws Exception {
    JdbcSession holder = at(far, "halcyon");
    JdbcSession waiter = near();
    String holderPid = holder.run("select pg_backend_pid()");
    String waiterPid = waiter.run("select pg_backend_pid()");
    holder.ok("begin; " + held);
    CompletableFuture<String> answer = waiter.start(wanted);

    await(
        at(far, "halcyon"),
        CHAINS,
        "%s|%s|{%s}|%s".formatted(waiterPid, holderPid, holderPid, shown));

    holder.ok("commit");
    assertThat(answer.get()).doesNotStartWith("!");
  }

  @Test
  void aLargeTransactionListsOnlyItsFirstRowLocks() throws Exception {
    at(far, "halcyon").ok("begin; table accounts for update");

    await(near(), "select count(*) from pg_locks where locktype = 'tuple'", "100");
  }

  @ParameterizedTest
  @CsvSource({
    "halcyon, true",
    "reader, true",
    "of_key, true",
    "of_other, false",
    "writer, false",
    "tenant, false"
  })
  void aLockedKeyIsShownOnlyToRolesThatMayReadIt(String user, boolean sees) throws Exception {
    at(far, "halcyon").ok("begin; update secrets set n = 1");
    String name = sees ? "secrets(name='it''s')" : "secrets";

    await(
        at(CLUSTER.router(), user),
        "select locked_object from pg_locks where locktype = 'tuple'",
        name);
    try (Connection loser = DriverManager.getConnection(far.jdbcUrl(user))) {
      Jdbc.run(loser, "set lock_timeout = 20", "begin");
      assertThatThrownBy(() -> Jdbc.run(loser, "update secrets set n = 2"))
          .hasMessageContaining("the lock on " + name + " for too long");
      Jdbc.run(loser, "rollback", "begin");
      assertThatThrownBy(() -> Jdbc.run(loser, "select touch()"))
          .hasMessageContaining("the lock on secrets for too long");
    }
  }

  @Test
  void aDeadlockNamesItsRow() throws Exception {
    JdbcSession older = near();
    older.ok("begin; update accounts set n = 1 where id = 1");
    try (Connection younger = DriverManager.getConnection(far.jdbcUrl("halcyon"))) {
      Jdbc.run(younger, "begin", "update accounts set n = 1 where id = 2");
      CompletableFuture<String> answer =
          older.startWaiting("update accounts set n = 2 where id = 2");

      assertThatThrownBy(() -> Jdbc.run(younger, "update accounts set n = 2 where id = 1"))
          .hasMessageContainingAll("deadlock", "on accounts(id=1)");
      assertThat(answer.get()).isEqualTo("1");
    }
  }

  @Test
  void aChangedRangeIsNotBlamedOnItsFirstRow() throws Exception {
    try (Connection loser = DriverManager.getConnection(far.jdbcUrl("halcyon"))) {
      Jdbc.run(loser, "begin", "select n from accounts where id >= 290");
      near().ok("update accounts set n = n + 1 where id = 295");
      near().ok("select n from accounts where id = 1");

      assertThatThrownBy(() -> Jdbc.run(loser, "update accounts set n = 9 where id = 1", "commit"))
          .hasMessageContaining("had read on accounts")
          .hasMessageNotContaining("id=290");
    }
  }

  @Test
  void keysOfAllKindsAreNamed() throws Exception {
    JdbcSession session = near();
    session.ok(
        """
        create schema shop; create type mood as enum ('ok');
        create table shop."Mixed" (d date, m mood, p numeric, b bool, c text collate "en-x-icu",
          primary key (d, m, p, b, c));
        create table parts (id int primary key) partition by range (id);
        create table part partition of parts default; grant select on parts to reader;
        create table users (id int primary key, mail text); create unique index by_mail on users (lower(mail))
        """);
    session.ok(
        """
        begin isolation level read committed;
        insert into shop."Mixed" values ('2024-02-29', 'ok', 1.5, true, 'x');
        insert into parts values (5); insert into users values (1, 'Ann')
        """);
    String names = "select locked_object from pg_locks where locktype = 'tuple' order by 1";

    await(
        near(),
        names,
        "part(id=5) shop.\"Mixed\"(d='2024-02-29', m='ok', p=1.5, b=true, c=?) users(id=1) users(lower(mail)='ann') in index by_mail");
    await(at(far, "reader"), names, "part(id=5) shop.\"Mixed\" users users in index by_mail");
  }

  @Test
  void theSlowStatementThresholdChangesAtPresentAndLaterRouters() throws Exception {
    String shown =
        "select setting, source from pg_settings where name = 'log_min_duration_statement'";
    JdbcSession admin = near();
    JdbcSession open = at(far, "halcyon");
    try (LogLines slow = new LogLines(StatementLog.class.getName());
        LogLines audit = new LogLines("halcyon.audit")) {
      admin.ok("alter system set log_min_duration_statement = '0ms'");
      await(admin, "select pg_reload_conf()", "t");

      assertThat(open.run(shown)).isEqualTo("0|configuration file");
      open.ok("select 1 as quick");
      assertThat(slow.with("sql", "select ? as quick")).hasSize(1);
      assertThat(at(far, "reader").run("alter system set lock_timeout = 1")).isEqualTo("!42501");
      Eventually.isEqualTo(
          "the attempts and their outcomes",
          () ->
              audit.with("did", "ALTER SYSTEM SET").stream()
                  .map(line -> line.get("user") + " " + line.getOrDefault("sqlstate", "tries"))
                  .sorted()
                  .toList(),
          List.of("halcyon 00000", "halcyon tries", "reader 42501", "reader tries"));
    }
    try (TestRouter later = CLUSTER.addRouter();
        Connection session = DriverManager.getConnection(later.jdbcUrl("halcyon"))) {
      assertThat(Jdbc.rows(session, shown)).containsExactly("0|configuration file");
      Jdbc.run(session, "alter system reset log_min_duration_statement");
    }
    await(open, shown, "1000|default");
  }

  @Test
  void aSystemDefaultYieldsToRolesAndSet() throws Exception {
    JdbcSession admin = near();
    admin.ok("create role patient login; alter role patient set lock_timeout = 0");
    JdbcSession ofRole = at(CLUSTER.router(), "patient");
    JdbcSession set = near();
    JdbcSession undone = near();
    set.ok("set lock_timeout = 0");
    undone.ok("begin; set lock_timeout = 5; rollback; begin");

    admin.ok("alter system set lock_timeout = '2min'");

    assertThat(List.of(admin, near(), ofRole, set, undone))
        .map(each -> each.run("show lock_timeout"))
        .containsExactly("2min", "2min", "0", "0", "0");
    set.ok("reset lock_timeout");
    undone.ok("commit");
    assertThat(List.of(set, undone))
        .map(each -> each.run("show lock_timeout"))
        .containsOnly("2min");
    admin.ok("alter system set lock_timeout to default");
    assertThat(set.run("show lock_timeout")).isEqualTo("0");
  }

  @Test
  void invalidSystemSettingsAreRefused() throws Exception {
    JdbcSession admin = near();
    Map.of(
            "log_min_duration_statement = -2",
            "!22023",
            "timezone = 'Mars'",
            "!22023",
            "application_name = '" + "x".repeat(2_000) + "'",
            "!22023",
            "nonsense = 1",
            "!42704",
            "max_connections = 9",
            "!55P02",
            "router.contacts = 'a'",
            "!55P02",
            "role = reader",
            "!55P02",
            "work_mem = '1GB'",
            "!0A000")
        .forEach((change, state) ->
            assertThat(admin.run("alter system set " + change)).as(change).isEqualTo(state));

    assertThat(admin.run("do $$ begin alter system reset all; end $$")).isEqualTo("!0A000");
    assertThat(admin.run("begin; alter system reset all")).isEqualTo("!25001");
    assertThat(at(far, "reader").run("select pg_reload_conf()")).isEqualTo("!42501");
  }
}
