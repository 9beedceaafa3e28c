package io.halcyon.cluster.sql.ddl;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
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
import org.junit.jupiter.params.provider.ValueSource;

/// Open transactions and unrelated DDL neither wait for each other nor fail
/// (docs/internals/catalog-and-ddl.md#concurrent-ddl). All transactions of a test are open at once
/// and run on one thread, so each meets every kind of DDL, and any wait ends in a lock timeout.
@Tag("slow")
class UnrelatedDdlTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1);

  /// Setup | before the others' DDL | after it | a condition that holds in the end. `#` is a number
  /// of its own. These run as a plain role.
  private static final String TRANSACTIONS =
      """
      create table w# as select 1 id | table w# | table w#; table pg_class | count(*) = 1 from w#
      create table w# (id serial primary key) | insert into w# default values | insert into w# default values | count(*) = 2 from w#
      create table w# (id int) | insert into w# values (1) | select count(*) from pg_class | count(*) = 1 from w#
      create table w# as select 1 id | update w# set id = 2 | update w# set id = id + 1 | id = 3 from w#
      select 1 | create table w# (id int) | create index on w# (id) | count(*) = 0 from w#
      create table w# (id int primary key) | insert into w# values (1); alter table w# add n int | insert into w# values (2, 2) | sum(id) = 3 from w#
      create table w# (id int) | create temp table t (id int); insert into t values (1) | insert into w# table t | count(*) = 1 from w#
      create table w# (id int primary key) | table information_schema.columns; table pg_roles; table w# | create table n# (id serial); insert into w# values (1) | count(*) = 1 from w# left join n# using (id)
      """;

  /// Setup | DDL | a condition that holds in the end. `udi_app` is the role of the transactions.
  /// `@` is a semicolon within a statement.
  private static final String DDL =
      """
      create table x# (id int) | create table t# (id serial primary key); drop table x# | to_regclass('x#') is null and to_regclass('t#') is not null
      create table t# as select 1 id | create index i# on t# (id); alter table t# add n int | to_regclass('i#') is not null from t# where n is null
      create table t# as select 1 id | create view v# as table t#; create materialized view m# as table t# | count(*) = 1 from v#, m#
      create table t# as select 1 id | truncate t#; analyze t#; comment on table t# is 'c' | count(*) = 0 and obj_description('t#'::regclass) = 'c' from t#
      create sequence q# | alter sequence q# restart 7; create schema s#; create type s#.e as enum ('a') | nextval('q#') = 7 and 'a'::s#.e = 'a'
      create table t# (id int) | create function f#() returns trigger language plpgsql as 'begin return null@ end'; create trigger g before insert on t# for each row execute function f#(); create policy p on t# using (true) | count(*) = 1 from pg_trigger, pg_policy where tgrelid = 't#'::regclass and polrelid = tgrelid
      create role udi_r#; create table t# (id serial); grant all on t#, t#_id_seq to udi_r# | revoke all on t#, t#_id_seq from udi_r#; grant usage on schema public to udi_r# | not has_table_privilege('udi_r#', 't#', 'select')
      create table t# (id int); grant all on t# to udi_app | revoke all on t# from udi_app | not has_table_privilege('udi_app', 't#', 'select')
      create role udi_r# | alter default privileges for role udi_app grant select on tables to udi_r# | count(*) = 1 from pg_default_acl where defaclacl::text like '%udi_r#=%'
      create role udi_r# login superuser; create role udi_m# login in role udi_app | drop role udi_r#, udi_m#; create role udi_n# | count(*) = 1 from pg_roles where rolname like 'udi\\__#'
      create role udi_g# role udi_app; create role udi_r# login | drop role udi_g#; grant udi_r# to udi_app; alter role udi_r# nologin password 'p' | pg_has_role('udi_app', 'udi_r#', 'member')
      create role udi_r# | alter role udi_r# set work_mem = '9MB'; alter role udi_r# in database udi_one set work_mem = '8MB' | count(*) = 2 from pg_db_role_setting where setrole = 'udi_r#'::regrole
      create role udi_r#; create table t# (id serial); alter table t# owner to udi_r#; grant all on schema public to udi_r# | drop owned by udi_r#; drop role udi_r# | to_regclass('t#') is null
      create role udi_r#; create table t# (id serial); create view v# as table t#; alter table t# owner to udi_r#; alter view v# owner to udi_r# | reassign owned by udi_r# to udi_app | tableowner = 'udi_app' from pg_tables where tablename = 't#'
      """;

  /// Likewise, for what a database has only once.
  private static final String DDL_OF_DATABASE =
      """
      select 1 | create extension citext | count(*) = 1 from pg_extension where extname = 'citext'
      select 1 | create extension pgcrypto; comment on schema public is 'c' | count(*) = 1 from pg_extension where extname = 'pgcrypto'
      select 1 | alter database udi_one set lock_timeout = '1min' | count(*) = 1 from pg_db_role_setting where setconfig::text like '%lock_timeout%'
      """;

  private final List<Connection> connections = new ArrayList<>();
  private int numbers = 100;

  /// A line of a table above, with its own session.
  private record Script(Connection session, List<String> steps) {
    /// Sends each statement of a step on its own.
    void run(int step) throws SQLException {
      for (String sql : steps.get(step).split(";", -1)) {
        send(session, sql.replace('@', ';'));
      }
    }

    void check() throws SQLException {
      assertThat(rows(session, "select " + steps.getLast())).as("%s", steps).containsExactly("t");
    }
  }

  private static void send(Connection session, String sql) {
    try {
      run(session, sql);
    } catch (SQLException e) {
      throw new AssertionError(sql, e);
    }
  }

  private Connection connect(String database, String user) throws SQLException {
    Connection connection =
        DriverManager.getConnection(CLUSTER.router().databaseUrl(database, "user=" + user));
    connections.add(connection);
    run(connection, "set lock_timeout = '20s'");
    return connection;
  }

  private static void administer(String... statements) throws SQLException {
    try (Connection admin = CLUSTER.connect()) {
      run(admin, statements);
    }
  }

  @BeforeEach
  void createDatabases() throws SQLException {
    administer(
        "create user udi_app createdb createrole",
        "create database udi_one owner udi_app",
        "create database udi_two");
    run(connect("udi_one", "halcyon"), "create schema aside");
  }

  @AfterEach
  void dropDatabases() throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
    administer("drop database udi_one with (force)", "drop database udi_two with (force)");
    try (Connection admin = CLUSTER.connect()) {
      List<String> roles = rows(admin, "select rolname from pg_roles where rolname like 'udi\\_%'");
      run(admin, "drop role " + String.join(", ", roles));
    }
  }

  /// Runs the setup of a table's lines in one transaction, and returns their scripts.
  private List<Script> scripts(String table, String database, String schema, String user)
      throws SQLException {
    Connection setup = connect(database, user);
    run(setup, "set search_path = " + schema, "begin");
    List<Script> scripts = new ArrayList<>();
    for (String line : table.lines().toList()) {
      List<String> steps = List.of(line.replace("#", Integer.toString(numbers++)).split(" \\| "));
      new Script(setup, steps).run(0);
      Connection session = connect(database, user);
      run(session, "set search_path = " + schema);
      scripts.add(new Script(session, steps));
    }
    run(setup, "commit");
    return scripts;
  }

  /// Returns DDL in the transactions' schema, in another schema and in another database.
  private List<Script> ddl() throws SQLException {
    List<Script> ddl =
        new ArrayList<>(scripts(DDL + DDL_OF_DATABASE, "udi_one", "public", "halcyon"));
    ddl.addAll(scripts(DDL, "udi_one", "aside", "halcyon"));
    ddl.addAll(scripts(DDL, "udi_two", "public", "halcyon"));
    return ddl;
  }

  private static void begin(String isolation, List<Script> scripts) throws SQLException {
    for (Script script : scripts) {
      run(script.session(), "begin isolation level " + isolation);
      script.run(1);
    }
  }

  private static void finish(List<Script> transactions) throws SQLException {
    for (Script transaction : transactions) {
      transaction.run(2);
      send(transaction.session(), "commit");
    }
  }

  private void check(List<Script> transactions, List<Script> ddl) throws SQLException {
    for (Script script : transactions) {
      script.check();
    }
    for (Script script : ddl) {
      script.check();
    }
    assertNothingWasRepeated();
  }

  /// Autocommit retries and replays would hide conflicts.
  private void assertNothingWasRepeated() throws SQLException {
    assertThat(
            rows(
                connect("udi_one", "halcyon"),
                """
                select sum(xact_rollback + replays)
                from pg_stat_database join halcyon_stat_replays using (datname)
                where datname like 'udi\\_%'
                """))
        .containsExactly("0");
  }

  @Test
  void autocommitDdlCommitsWhileTransactionsAreOpen() throws SQLException {
    List<Script> ddl = ddl();
    List<Script> transactions = new ArrayList<>();
    for (String isolation : List.of("serializable", "repeatable read", "read committed")) {
      List<Script> some = scripts(TRANSACTIONS, "udi_one", "public", "udi_app");
      begin(isolation, some);
      transactions.addAll(some);
    }

    for (Script script : ddl) {
      script.run(1);
    }
    run(connect("udi_one", "udi_app"), "create database udi_extra", "drop database udi_extra");
    finish(transactions);

    check(transactions, ddl);
  }

  /// One set of transactions commits before the DDL, and another after it.
  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void ddlTransactionsCommitInEitherOrder(String isolation) throws SQLException {
    List<Script> ddl = ddl();
    List<Script> earlier = scripts(TRANSACTIONS, "udi_one", "public", "udi_app");
    List<Script> later = scripts(TRANSACTIONS, "udi_one", "public", "udi_app");

    begin(isolation, later);
    begin(isolation, ddl);
    begin(isolation, earlier);
    finish(earlier);
    for (Script script : isolation.equals("serializable") ? ddl : ddl.reversed()) {
      send(script.session(), "commit");
    }
    finish(later);

    later.addAll(earlier);
    check(later, ddl);
  }

  @Test
  void parallelTestSuitesCreateAndDropTheirOwnObjects() throws Exception {
    List<String> begins =
        List.of(
            "select 1",
            "begin isolation level serializable",
            "begin isolation level repeatable read",
            "begin isolation level read committed");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> suites = new ArrayList<>();
      for (int suite = 0; suite < 8; suite++) {
        Connection session = connect("udi_one", "udi_app");
        String begin = begins.get(suite % begins.size());
        String name = "udi_suite" + suite;
        suites.add(threads.submit(() -> runSuite(session, begin, name)));
      }
      for (Future<?> suite : suites) {
        suite.get();
      }
    }

    assertThat(
            rows(
                connect("udi_one", "halcyon"),
                "select relname from pg_class where relname like 'udi\\_suite%'"))
        .isEmpty();
    assertNothingWasRepeated();
  }

  private static void runSuite(Connection session, String begin, String name) {
    String script =
        """
        create database #
        BEGIN
        create schema #
        create role #
        grant # to udi_app
        create table # (id serial primary key)
        create table #.child (id int references #)
        insert into # default values
        create table #.copy as table #
        grant select on # to #
        commit
        BEGIN
        insert into #.child values (1)
        create index on #.child (id)
        drop schema # cascade
        drop table #
        drop role #
        commit
        drop database #
        """;
    for (int round = 0; round < 3; round++) {
      script.replace("#", name).replace("BEGIN", begin).lines().forEach(sql -> send(session, sql));
    }
  }
}
