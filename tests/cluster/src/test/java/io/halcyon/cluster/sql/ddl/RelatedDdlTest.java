package io.halcyon.cluster.sql.ddl;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.DeadlockedDdl;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// DDL waits for related DDL, and then sees its result
/// (docs/internals/catalog-and-ddl.md#concurrent-ddl). A revocation waits for the role that loses.
@Tag("slow")
class RelatedDdlTest {
  private static final String READ_COMMITTED = "begin isolation level read committed";
  private static final String SUCCESS = "00000";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1);

  private static int tests;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final String name = "rdi" + tests++;
  private Connection first;
  private Connection second;
  private Connection observer;

  @BeforeEach
  void connect() throws SQLException {
    first = open();
    second = open();
    observer = open();
    send(
        observer,
        """
        create schema #; create role #_idle; create role #_group; create role #_user in role #_group;
        create table t (id int primary key, n int); insert into t values (1, 1);
        create table u (id int primary key); create type e as enum ('a'); create sequence q;
        create materialized view m as select 1 as id;
        grant all on schema # to #_group; grant all on t, q to #_group
        """);
  }

  private Connection open() throws SQLException {
    return CLUSTER.connect("currentSchema=" + name);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.close();
    second.close();
    threads.close();
    List<String> roles =
        rows(observer, "select rolname from pg_roles where rolname like '" + name + "\\_%'");
    send(observer, "drop schema if exists # cascade; drop role " + String.join(", ", roles));
    observer.close();
  }

  private void send(Connection connection, String sql) throws SQLException {
    run(connection, sql.replace("#", name));
  }

  /// Returns the SQLSTATE of statements that must first wait for another session.
  private Future<String> waiting(Connection connection, String sql) throws SQLException {
    String pid = rows(connection, "select pg_backend_pid()").getFirst();
    Future<String> outcome = later(connection, sql);
    Eventually.holds("the session is blocked", () -> outcome.isDone() || isBlocked(pid));
    assertThat(outcome).isNotDone();
    return outcome;
  }

  private boolean isBlocked(String pid) {
    try {
      return !rows(observer, "select unnest(pg_blocking_pids(" + pid + "))").isEmpty();
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  private Future<String> later(Connection connection, String sql) {
    return threads.submit(() -> {
      try {
        send(connection, sql);
        return SUCCESS;
      } catch (SQLException e) {
        run(connection, "rollback");
        return e.getSQLState();
      }
    });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          create table n ()                     | create table n ()                       | 42P07
          create table n ()                     | create table if not exists n ()         | 00000
          create table n ()                     | create table n as select 1              | 42P07
          create role #_new                     | create role #_new                       | 42710
          alter table t add a int               | alter table t add b int                 | 00000
          alter table t add a int               | alter table t add a int                 | 42701
          drop table u                          | drop table u                            | 42P01
          drop table u                          | alter table u add a int                 | 42P01
          drop table u                          | create view v as table u                | 42P01
          create view v as table u              | drop table u                            | 2BP01
          create table n (e e)                  | drop type e                             | 2BP01
          drop type e                           | create table n (e e)                    | 42704
          create table n ()                     | drop schema # cascade                   | 00000
          alter type e add value 'b'            | alter type e add value 'c'              | 00000
          refresh materialized view m           | refresh materialized view m             | 00000
          create table a (t int references t); insert into a values (1) | create table b (t int references t); insert into b values (1) | 00000
          create table n (); insert into u values (1) | alter table u add a int           | 00000
          grant select on u to #_idle           | drop role #_idle                        | 2BP01
          drop role #_idle                      | grant select on u to #_idle             | 42704
          create table n (); alter table n owner to #_idle | drop role #_idle             | 2BP01
          drop role #_idle                      | create policy p on u to #_idle          | 42704
          grant #_idle to #_user                | grant #_user to #_idle                  | 0LP01
          set role #_user; create table n ()    | revoke create on schema # from #_group  | 00000
          revoke create on schema # from #_group | set role #_user; create table n ()     | 42501
          set role #_user; update t set n = 2   | revoke update on t from #_group         | 00000
          set role #_user; update t set n = 2   | revoke #_group from #_user              | 00000
          set role #_user; update t set n = 2   | revoke usage on sequence q from #_group | 00000
          set role #_user; update t set n = 2   | drop role #_user                        | 00000
          set role #_user; update t set n = 2   | create policy p on t using (false)      | 00000
          """)
  void ddlWaitsForEarlierRelatedDdl(String open, String related, String state) throws Exception {
    send(first, READ_COMMITTED + ";" + open);

    Future<String> outcome = waiting(second, READ_COMMITTED + ";" + related + "; commit");
    send(first, "commit");

    assertThat(outcome.get()).isEqualTo(state);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rollback", "rollback to s"})
  void aNameIsFreeAgainAfterARollback(String rollback) throws Exception {
    send(first, "begin; create table kept (); savepoint s; create table n ()");

    Future<String> outcome = waiting(second, "create table n ()");
    send(first, rollback);

    assertThat(outcome.get()).isEqualTo(SUCCESS);
  }

  @Test
  void aFixedSnapshotFailsAfterRelatedDdl() throws Exception {
    send(first, "begin; create table n ()");

    Future<String> outcome =
        waiting(second, "begin isolation level repeatable read; table u; create table n ()");
    send(first, "commit");

    assertThat(outcome.get()).isEqualTo("40001");
  }

  @Test
  void aUserOfATableMayChangeItBeforeDdlThatWaitsForIt() throws Exception {
    send(first, READ_COMMITTED + "; table u");

    Future<String> outcome = waiting(second, READ_COMMITTED + "; alter table u add a int; commit");
    send(first, "alter table u add b int; commit");

    assertThat(outcome.get()).isEqualTo(SUCCESS);
  }

  @ParameterizedTest
  @CsvSource({
    "read committed, revoke #_group from #_user",
    "repeatable read, revoke insert on t from #_group",
    "repeatable read, alter role #_user noinherit"
  })
  void aRevocationThatStopsWaitingFailsTheRolesCommit(String isolation, String revocation)
      throws SQLException {
    send(observer, "insert into u values (1); grant all on u to public");
    send(first, "set role #_user");
    send(first, "begin isolation level " + isolation + "; insert into t values (2, 2)");
    DeadlockedDdl.commit(second, revocation.replace("#", name), first, "select from u for update");
    // Without this read, the insert could be serialized before the revocation.
    assertThat(rows(observer, "select id from t")).containsExactly("1");

    failsWith("40001", () -> run(first, "commit"));
  }

  @Test
  void revokingAPredefinedRoleWaitsForTheMembersWrites() throws Exception {
    send(observer, "grant pg_write_all_data to #_idle");
    send(first, READ_COMMITTED + "; set role #_idle; insert into u values (1)");

    Future<String> outcome =
        waiting(second, READ_COMMITTED + "; revoke pg_write_all_data from #_idle; commit");
    send(first, "commit");

    assertThat(outcome.get()).isEqualTo(SUCCESS);
    failsWith("42501", () -> send(first, "insert into #.u values (2)"));
  }

  @Test
  void aRevocationOfAPredefinedRoleThatStopsWaitingFailsTheMembersCommit() throws SQLException {
    send(observer, "insert into u values (1); grant all on u to public");
    send(observer, "grant pg_write_all_data to #_idle");
    send(first, "set role #_idle");
    send(first, READ_COMMITTED + "; insert into t values (2, 2)");
    String revocation = "revoke pg_write_all_data from " + name + "_idle";
    DeadlockedDdl.commit(second, revocation, first, "select from u for update");
    assertThat(rows(observer, "select id from t")).containsExactly("1");

    failsWith("40001", () -> run(first, "commit"));
  }

  @Test
  void atReadCommittedDdlThatHoldsARowLockKeepsWaiting() throws SQLException {
    send(first, READ_COMMITTED + "; insert into u values (1)");
    send(second, READ_COMMITTED + "; update t set n = 2; set lock_timeout = 1500");

    failsWith("55P03", () -> run(second, "alter table u add a int"));
    run(first, "commit");
  }

  @Tag("release")
  @ParameterizedTest
  @ValueSource(strings = {"create table b ()", "update t set n = 2"})
  void oneSideOfADeadlockFails(String other) throws Exception {
    send(first, READ_COMMITTED + "; create table a ()");
    send(second, READ_COMMITTED + ";" + other);

    Future<String> one = waiting(second, "create table a (); commit");
    Future<String> another = later(first, other + "; commit");

    assertThat(List.of(one.get(), another.get())).containsExactlyInAnyOrder(SUCCESS, "40P01");
  }
}
