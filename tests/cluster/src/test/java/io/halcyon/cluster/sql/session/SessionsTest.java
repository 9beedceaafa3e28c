package io.halcyon.cluster.sql.session;

import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Moments;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What two sessions have to do with each other.
@Tag("slow")
class SessionsTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static String ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? String.valueOf(row.getString(1)) : "none";
    }
  }

  private static void fails(Connection connection, String sql, String sqlState) {
    assertThatThrownBy(() -> run(connection, sql))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(sqlState));
  }

  @Test
  void readCommittedTakesASnapshotForEachStatement() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect()) {
      run(one, "create table committed (id int primary key, n int)");
      run(one, "insert into committed values (1, 1), (2, 1)");
      run(one, "begin isolation level read committed");
      assertThat(ask(one, "select sum(n) from committed")).isEqualTo("2");
      run(other, "update committed set n = 10 where id = 1");
      assertThat(ask(one, "select sum(n) from committed")).isEqualTo("11");
      run(one, "update committed set n = n + 1 where n = 10");
      run(one, "commit");
      assertThat(ask(other, "select n from committed where id = 1")).isEqualTo("11");

      run(one, "begin isolation level repeatable read");
      assertThat(ask(one, "select sum(n) from committed")).isEqualTo("12");
      run(other, "update committed set n = 0");
      assertThat(ask(one, "select sum(n) from committed")).isEqualTo("12");
      run(one, "commit");
    }
  }

  @Test
  void readersSeeTheOldRowsUntilARefreshCommits() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect()) {
      run(one, "create table source (id int primary key)");
      run(one, "create materialized view seen as select count(*) as n from source");
      run(one, "insert into source values (1)");
      run(one, "begin");
      run(one, "refresh materialized view seen");
      assertThat(ask(one, "select n from seen")).isEqualTo("1");
      assertThat(ask(other, "select n from seen")).isEqualTo("0");
      run(one, "commit");
      assertThat(ask(other, "select n from seen")).isEqualTo("1");
    }
  }

  @Test
  void aRefreshDoesNotFailBecauseOfWriters() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect();
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      run(one, "create table busy (id int primary key)");
      run(one, "create materialized view counted as select count(*) as n from busy");
      AtomicBoolean enough = new AtomicBoolean();
      Future<Integer> writer =
          thread.submit(() -> {
            int rows = 0;
            while (!enough.get()) {
              run(other, "insert into busy values (" + rows++ + ")");
            }
            return rows;
          });
      try {
        for (int i = 0; i < 5; i++) {
          run(one, "refresh materialized view counted");
        }
      } finally {
        enough.set(true);
      }
      int rows = writer.get();
      run(one, "refresh materialized view counted");
      assertThat(ask(one, "select n from counted")).isEqualTo(String.valueOf(rows));
    }
  }

  @Test
  void temporaryTablesArePrivateToTheirSession() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect()) {
      run(one, "create table shared (id int primary key)");
      run(one, "create temporary table own (id int primary key, text text)");
      run(one, "insert into own values (1, 'one')");
      run(other, "create temporary table own (id int)");
      assertThat(ask(one, "select count(id) from own left join shared using (id)")).isEqualTo("1");
      assertThat(ask(other, "select count(*) from own")).isEqualTo("0");
      run(one, "begin");
      run(one, "insert into own values (2, 'two')");
      run(one, "insert into shared select id from own");
      run(one, "rollback");
      assertThat(ask(one, "select count(*) from own")).isEqualTo("1");
    }
    try (Connection later = CLUSTER.connect()) {
      fails(later, "select * from own", "42P01");
      assertThat(ask(later, "select count(*) from pg_class where relname = 'own'")).isEqualTo("0");
    }
  }

  @Test
  void aLockWaitTimesOutAndTheSessionContinues() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect()) {
      run(one, "create table locked (id int primary key)");
      run(one, "insert into locked values (1)");
      run(one, "begin");
      run(one, "select * from locked where id = 1 for update");
      run(other, "begin");
      run(other, "set local lock_timeout = '200ms'");
      fails(other, "select * from locked where id = 1 for update", "55P03");
      run(other, "rollback");
      run(one, "commit");
    }
  }

  @Test
  void advisoryLocksAreForOneSessionAtATime() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect();
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      run(one, "select pg_advisory_lock(7)");
      assertThat(ask(one, "select pg_try_advisory_lock(7)")).isEqualTo("t");
      assertThat(ask(other, "select pg_try_advisory_lock(7)")).isEqualTo("f");
      assertThat(ask(other, "select pg_try_advisory_lock(0, 7)")).isEqualTo("t");
      run(other, "set lock_timeout = '100ms'");
      fails(other, "select pg_advisory_lock_shared(7)", "55P03");
      run(other, "set lock_timeout = 0");
      Future<String> waiting =
          thread.submit(() -> ask(other, "select 'mine' from pg_advisory_lock(7)"));
      assertThat(ask(one, "select pg_advisory_unlock(7)")).isEqualTo("t");
      assertThat(waiting.isDone()).as("it was locked twice").isFalse();
      run(one, "select pg_advisory_unlock_all()");
      assertThat(waiting.get()).isEqualTo("mine");
    }
  }

  /// Object mappers send `INSERT ... RETURNING` so.
  @Test
  void anAutocommitStatementThatReturnsRowsIsRetriedAfterAConflict() throws Exception {
    int each = 30;
    try (Connection connection = CLUSTER.connect();
        ExecutorService threads = Executors.newFixedThreadPool(2)) {
      run(connection, "create table numbered (id int primary key)");
      run(connection, "insert into numbered values (0)");
      Callable<Set<String>> numbering =
          () -> {
            Set<String> ids = new HashSet<>();
            try (Connection own = CLUSTER.connect()) {
              while (ids.size() < each) {
                ids.add(
                    ask(own, "insert into numbered select max(id) + 1 from numbered returning id"));
              }
            }
            return ids;
          };
      Future<Set<String>> other = threads.submit(numbering);
      Set<String> ids = new HashSet<>(threads.submit(numbering).get());
      ids.addAll(other.get());
      assertThat(ids).hasSize(2 * each);
      assertThat(ask(connection, "select max(id) from numbered")).isEqualTo("" + 2 * each);
    }
  }

  @Test
  void noWriterStarvesOnAContendedRow() throws Exception {
    int clients = 16;
    int each = 25;
    try (Connection connection = CLUSTER.connect();
        ExecutorService threads = Executors.newFixedThreadPool(clients)) {
      run(connection, "create table wanted (id int primary key, n int not null)");
      Callable<Boolean> counting =
          () -> {
            try (Connection own = CLUSTER.connect()) {
              for (int i = 0; i < each; i++) {
                run(
                    own,
                    "insert into wanted values (1, 1) on conflict (id) do update set n = wanted.n + 1");
              }
            }
            return true;
          };
      for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(clients, counting))) {
        assertThat(done.get()).isTrue();
      }
      assertThat(ask(connection, "select n from wanted")).isEqualTo("" + clients * each);
    }
  }

  @Test
  void anIdleTransactionEndsWithItsConnection() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect()) {
      run(one, "create table idle (id int primary key)");
      run(one, "insert into idle values (1)");
      run(one, "set idle_in_transaction_session_timeout = '300ms'");
      run(one, "begin");
      run(one, "select * from idle where id = 1 for update");
      // Waits until the other one is ended.
      assertThat(ask(other, "select id from idle where id = 1 for update")).isEqualTo("1");
      assertThatThrownBy(() -> run(one, "commit")).isInstanceOf(SQLException.class);
    }
  }

  @Test
  void sleepingEndsWithItsTimeout() throws Exception {
    try (Connection one = CLUSTER.connect()) {
      run(one, "select pg_sleep(0.01)");
      run(one, "set statement_timeout = '200ms'");
      fails(one, "select pg_sleep(600)", "57014");
    }
  }

  @Test
  void everyKindOfStatementEndsWithItsTimeout() throws Exception {
    try (Connection one = CLUSTER.connect()) {
      run(one, "prepare nap as select pg_sleep(600)");
      run(one, "set statement_timeout = '200ms'");
      fails(one, "execute nap", "57014");
      fails(one, "begin; declare c cursor for select pg_sleep(600); fetch c", "57014");
    }
  }

  @Test
  void aTransactionContinuesFromItsSavepointAfterATimeout() throws Exception {
    try (Connection one = CLUSTER.connect()) {
      run(one, "create table timed (a int primary key)");
      run(one, "begin; insert into timed values (1)");
      // The second keeps asking the shards.
      for (String slow :
          new String[] {
            "select pg_sleep(600)",
            "select count(*) from generate_series(1, 100000000) i,"
                + " lateral (select a from timed where a < i limit 1) s"
          }) {
        run(one, "savepoint s; insert into timed values (2); set local statement_timeout = 200");
        fails(one, slow, "57014");
        run(one, "rollback to s");
      }
      run(one, "commit");
      assertThat(ask(one, "select sum(a) from timed")).isEqualTo("1");
    }
  }

  @Test
  void incrementalFetchesReadTheirStatementsSnapshot() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect();
        Statement query = one.createStatement()) {
      run(one, "create table fetched (a int primary key, b int)");
      run(one, "insert into fetched select i, 0 from generate_series(1, 3000) i");
      one.setAutoCommit(false);
      one.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      query.setFetchSize(100);
      int sum = 0;
      try (ResultSet rows = query.executeQuery("select b from fetched order by a")) {
        run(other, "update fetched set b = 1 where a = 2999");
        assertThat(ask(one, "select b from fetched where a = 2999")).isEqualTo("1");
        run(one, "update fetched set b = 1 where a = 3000");
        while (rows.next()) {
          sum += rows.getInt(1);
        }
      }
      assertThat(sum).isZero();
    }
  }

  /// Pools say so between two clients, and psycopg 3 names the protocol's statements in SQL.
  @Test
  void deallocateRemovesProtocolLevelPreparedStatements() throws Exception {

    try (Connection one = CLUSTER.connect("prepareThreshold=1");
        PreparedStatement prepared = one.prepareStatement("select 1")) {
      prepared.execute();
      fails(one, "prepare \"S_1\" as select 2", "42P05");
      run(one, "discard all");
      run(one, "prepare \"S_1\" as select 2");
    }
  }

  @Test
  void aSnapshotIsSharedWithOtherSessions() throws Exception {
    try (Connection one = CLUSTER.connect();
        Connection other = CLUSTER.connect()) {
      run(one, "create table dumped (id int primary key, n int)");
      run(one, "insert into dumped values (1, 1)");
      run(one, "begin isolation level repeatable read");
      String take = "set transaction snapshot '" + ask(one, "select pg_export_snapshot()") + "'";
      run(other, "update dumped set n = 2");
      assertThat(ask(one, "select n from dumped")).isEqualTo("1");

      run(other, "begin; " + take + "; lock table dumped in access share mode nowait");
      assertThat(ask(other, "select n from dumped")).isEqualTo("1");
      fails(other, "update dumped set n = 3", "25006");
      run(other, "rollback");

      run(one, "commit");
      fails(other, "begin; table dumped; " + take, "25001");
      fails(other, "rollback; begin isolation level read committed; " + take, "0A000");
      fails(other, "rollback; begin; set transaction snapshot '0000000000000000'", "22023");
      fails(
          other,
          "rollback; begin; set transaction snapshot '7FFFFFFFFFFFFFFF'; table dumped",
          "22023");
      run(other, "rollback");
      assertThat(ask(other, "select n from dumped")).isEqualTo("2");
    }
  }

  @Test
  void asOfSystemTimeReadsHistoricalData() throws Exception {
    try (Connection one = CLUSTER.connect()) {
      run(one, "create table past (id int primary key, n int)");
      run(one, "insert into past values (1, 1)");
      Instant before = Moments.betweenCommits(one);
      run(one, "update past set n = 2");
      assertThat(ask(one, "select n from past as of system time '" + before + "'")).isEqualTo("1");
      run(one, "begin as of system time '" + before + "'");
      assertThat(ask(one, "select n from past")).isEqualTo("1");
      fails(one, "update past set n = 3", "25006");
      run(one, "rollback");
      assertThat(ask(one, "select n from past")).isEqualTo("2");
      fails(one, "select n from past as of system time '2100-01-01'", "22023");
    }
  }

  @Test
  void historicalPrivilegesGiveNoAccessToCurrentState() throws Exception {
    try (Connection one = CLUSTER.connect()) {
      run(one, "create role former superuser", "create table later (v text)");
      Instant before = Moments.betweenCommits(one);
      run(one, "alter role former nosuperuser", "insert into later values ('new'), ('new')");
      run(one, "analyze later", "set role former");
      String past = " as of system time '" + before + "'";

      assertThat(ask(one, "select count(*) from pg_stats" + past)).isEqualTo("0");
      fails(one, "select query from pg_stat_activity" + past, "0A000");
      run(one, "begin" + past);
      fails(one, "cancel job 1", "0A000");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | select n from t | revoke select on t from $r | 42501
          2 | select n from t | revoke select on t from $r; grant select (id) on t to $r | 42501
          3 | select id from t | revoke select on t from $r; grant select (id) on t to $r | 1
          4 | select n from $r.t | revoke usage on schema $r from $r | 42501
          5 | select n from t | alter table t enable row level security | 42501
          6 | select n from secured | alter policy p on secured using (n > 1) | 42501
          7 | select n from secured | create policy q on secured as restrictive using (false) | 42501
          8 | select n from secured | create policy q on secured using (n > 1) | 1
          9 | select n from v | create or replace view v as select n from t where n > 1 | 42501
          10 | select f() | revoke execute on function f from public | 42501
          11 | select n from t | drop table t cascade | 42501
          12 | select n from t | alter table t rename to u; alter table u add c int; update u set n = 2 | 1
          13 | select n from owned | drop table owned | 1
          14 | select n from owned | alter table owned owner to halcyon | 42501
          """)
  void aReadOfThePastNeedsTodaysPrivilegesToo(int n, String query, String change, String expected)
      throws Exception {
    String role = "past" + n;
    try (Connection admin = CLUSTER.connect();
        Connection reader = CLUSTER.connect()) {
      run(
          admin,
          """
          create role $r; create schema $r; grant usage on schema $r to $r; set search_path = $r;
          create table t (id int, n int); insert into t values (1, 1); create view v as select n from t;
          create table secured as table t; alter table secured enable row level security;
          create policy p on secured using (true); grant select on t, v, secured to $r;
          create table owned as table t; alter table owned owner to $r;
          create function f() returns int language sql as 'select n from $r.t'\
          """
              .replace("$r", role));
      run(admin, "begin isolation level repeatable read");
      String take =
          "begin; set transaction snapshot '%s'"
              .formatted(ask(admin, "select pg_export_snapshot()"));
      run(admin, "commit");
      String read = query.replace("$r", role);
      run(
          reader,
          "set search_path = %1$s; set role %1$s".formatted(role),
          "prepare q as " + read,
          take);
      assertThat(ask(reader, "execute q")).isEqualTo("1");

      run(admin, change.replace("$r", role));
      for (String each : List.of("execute q", read)) {
        if (expected.equals("1")) {
          assertThat(ask(reader, each)).isEqualTo("1");
        } else {
          fails(reader, each, expected);
        }
        run(reader, "rollback", take);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          1 | tenant in (select tenant from members) | 42501
          2 | exists (select from member_view m where m.tenant = docs.tenant) | 42501
          3 | is_member(tenant) | 42501
          4 | calls_is_member(tenant) | 42501
          5 | @@@ tenant | 42501
          6 | tenant = (select from_setting()) | 1
          """)
  void aPolicyDoesNotDecideByRowsOfThePast(int n, String policy, String expected) throws Exception {
    String role = "member" + n;
    try (Connection admin = CLUSTER.connect();
        Connection reader = CLUSTER.connect()) {
      run(
          admin,
          """
          create role $r; create schema $r; grant usage on schema $r to $r; set search_path = $r;
          create table docs as select 1 as tenant; create table members as table docs;
          create view member_view as table members; grant select on docs, members, member_view to $r;
          create function is_member(t int) returns boolean stable language sql
            as 'select t in (table members)';
          create function calls_is_member(t int) returns boolean language plpgsql
            as 'begin return is_member(t); end';
          create operator @@@ (rightarg = int, function = is_member);
          create function from_setting() returns int stable language sql
            as $$ select current_setting('app.tenant')::int $$;
          alter table docs enable row level security; create policy p on docs using ($p)\
          """
              .replace("$r", role)
              .replace("$p", policy));
      run(admin, "insert into members values (2)");
      String past = " as of system time '" + Moments.betweenCommits(admin) + "'";
      String read = "select count(*) from docs";
      run(reader, "set search_path = %1$s; set role %1$s; set app.tenant = 1".formatted(role));
      run(reader, "prepare q as " + read);
      assertThat(ask(reader, "execute q")).isEqualTo("1");

      run(admin, "delete from members");
      assertThat(ask(admin, read + past)).isEqualTo("1");
      for (String each : List.of(read + past, "execute q")) {
        if (expected.equals("1")) {
          assertThat(ask(reader, each)).isEqualTo("1");
        } else {
          fails(reader, each, expected);
        }
        run(reader, "rollback", "begin" + past);
      }
    }
  }

  @Test
  void viewsAndFunctionsThatGuardRowsDoNotDecideByRowsOfThePast() throws Exception {
    try (Connection one = CLUSTER.connect()) {
      run(
          one,
          """
          create role removed; create table guarded as select 1 as tenant; create table admitted (tenant int);
          create view guard with (security_barrier) as select * from guarded natural join admitted;
          create function guard() returns bigint security definer language sql as 'select count(*) from guard';
          grant select on guard to removed; insert into admitted values (1)\
          """);
      String past = " as of system time '" + Moments.betweenCommits(one) + "'";
      run(one, "delete from admitted", "set role removed");

      assertThat(ask(one, "select guard()")).isEqualTo("0");
      fails(one, "select count(*) from guard" + past, "42501");
      run(one, "begin" + past);
      fails(one, "select guard()", "42501");
    }
  }

  @Test
  void aFormerSuperuserGainsNothingFromThePast() throws Exception {
    try (Connection one = CLUSTER.connect()) {
      run(one, "create role demoted superuser replication", "create table kept (v text)");
      String past = " as of system time '" + Moments.betweenCommits(one) + "'";
      run(one, "alter role demoted nosuperuser noreplication", "set role demoted");

      fails(one, "select v from kept" + past, "42501");
      fails(one, "select rolpassword from pg_authid" + past, "42501");
      run(one, "begin" + past);
      fails(one, "select pg_drop_replication_slot('none')", "42501");
    }
  }
}
