package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.subscription.PostgresSource;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// What a subscription makes of a real PostgreSQL's changes. The subscriber's storage is in memory;
/// `SubscriptionFailoverIT` has a cluster.
@Tag("environment")
class SubscriptionIT {
  private static final Map<PrivatePostgres.Version, PrivatePostgres> SERVERS =
      new EnumMap<>(PrivatePostgres.Version.class);
  private static final AtomicInteger DATABASES = new AtomicInteger();

  private final String name = "db" + DATABASES.incrementAndGet();
  private final InMemoryStorage storage = new InMemoryStorage();
  private final DistributedSqlEngine engine =
      new DistributedSqlEngine(storage, EngineConfig.DEFAULT, SystemClock.INSTANCE);
  private final SessionRunner target = new SessionRunner(storage, engine, "test");
  private PrivatePostgres.Version version = PrivatePostgres.Version.V15;

  @AfterEach
  void stopJobs() {
    engine.jobs().close();
  }

  @AfterAll
  static void stopServers() {
    SERVERS.values().forEach(PrivatePostgres::close);
    SERVERS.clear();
  }

  private PrivatePostgres server() {
    return SERVERS.computeIfAbsent(version, PrivatePostgres::start);
  }

  private void source(String... texts) {
    server().execute(name, texts);
  }

  private void onBothSides(String ddl) {
    server().execute("postgres", "create database " + name);
    source(ddl);
    target.run(ddl);
  }

  private void subscribe(String published, String options) {
    source("create publication p " + published);
    engine.connectSubscriptionsWith(PostgresSource::new);
    target.run(
        "create subscription %s connection '%s' publication p %s"
            .formatted(name, server().conninfo(name), options));
  }

  private String status(String columns) {
    return target.run("select " + columns + " from halcyon_subscriptions").getFirst();
  }

  private void await(String condition) {
    Eventually.holds(condition, () -> status(condition).equals("t"));
  }

  private void drain() {
    String end = server().query(name, "select pg_current_wal_insert_lsn()").getFirst();
    // An asynchronous record would otherwise keep the stream below that position.
    source("create temporary table flushed (i int)");
    await("applied_lsn >= '%s' or error is not null".formatted(end));
    assertThat(status("error")).isEqualTo("NULL");
  }

  private void assertSame(String... queries) {
    drain();
    for (String query : queries) {
      assertThat(target.run(query))
          .as(query)
          .containsExactlyInAnyOrderElementsOf(server().query(name, query));
    }
  }

  @ParameterizedTest
  @EnumSource(PrivatePostgres.Version.class)
  void copiesAndFollowsEveryKindOfChange(PrivatePostgres.Version of) {
    version = of;
    onBothSides(
        """
        create table keyed (id int generated always as identity primary key, n numeric(6, 2),
          big text, twice numeric generated always as (n * 2) stored);
        create table heap (a int, b text);
        create table swapped (id int primary key, place int unique);
        create table parted (id int primary key, v text) partition by range (id);
        create table low partition of parted for values from (0) to (10);
        create table high partition of parted for values from (10) to (99)\
        """);
    source(
        "alter table heap replica identity full; alter table keyed alter big set storage external",
        "insert into keyed (n, big) values (1, repeat('x', 9000)), (2, E'tab\\t\\\\ é')",
        "insert into heap values (1, null), (1, null), (1, null), (2, '')",
        "insert into swapped values (1, 1), (2, 2); insert into parted values (1, 'a'), (11, 'b')");
    subscribe("for all tables with (publish_via_partition_root)", "");
    await("tables_copied = 4 or error is not null");
    source(
        "update keyed set n = n + 0.5; insert into keyed (n) values (7)",
        "update keyed set id = default where id = 1; delete from keyed where id = 2",
        "delete from heap where ctid = (select min(ctid) from heap where a = 1)",
        "update heap set b = 'one' where ctid = (select min(ctid) from heap where a = 1)",
        "update swapped set place = 3 where id = 1; update swapped set place = 1 where id = 2",
        "update parted set id = 12 where id = 1; update parted set v = 'c' where id = 11");
    assertSame("table keyed", "table heap", "table swapped", "table low", "table high");
    source(
        "insert into heap values (5); truncate heap, parted; insert into heap values (6)",
        "insert into swapped select i, -i from generate_series(3, 9000) i; delete from swapped where id % 2 = 0");
    assertSame("table heap", "table parted", "select count(*), sum(place) from swapped");
    assertThat(status("state, missing_rows")).isEqualTo("following,0");
    assertThat(target.run("select distinct srsubstate from pg_subscription_rel"))
        .containsExactly("r");

    target.run("drop subscription " + name);
    assertThat(
            server()
                .query(
                    name, "select 1 from pg_replication_slots where database = current_database()"))
        .isEmpty();
  }

  @Test
  void writesOnlyWhatIsPublishedAndFiresNothing() {
    onBothSides("create table t (id int primary key, v text, secret text)");
    target.run(
        """
        create table parent (v text primary key);
        alter table t add local int default 7, add foreign key (v) references parent;
        create function refuse() returns trigger language plpgsql as $$begin raise 'fired'; end$$;
        create trigger refuse before insert or update on t for each row execute function refuse()\
        """);
    source("insert into t values (1, 'a', 's'), (20, 'b', 's')");
    subscribe("for table t (id, v) where (id > 10)", "with (follow = false)");
    await("state = 'copied' or error is not null");
    source("insert into t values (2, 'c', 's'), (30, 'd', 's'); update t set id = 40 where id = 1");
    assertThat(target.run("table t")).containsExactly("20,b,NULL,7");

    target.run("alter subscription %s set (follow = true)".formatted(name));
    drain();
    assertThat(target.run("table t order by id"))
        .containsExactly("20,b,NULL,7", "30,d,NULL,7", "40,a,NULL,7");
  }

  @Test
  void defaultsAndDomainsRunAsTheirTablesOwner() {
    onBothSides("create table t (id int primary key)");
    target.run(
        """
        create role plain; create table parent (id int primary key);
        create domain unprivileged as int check (current_user = 'plain');
        alter table t owner to plain, add who text default current_user, add d unprivileged,
          add foreign key (id) references parent, enable row level security, force row level security\
        """);
    source("insert into t values (1)");
    subscribe("for table t", "");
    await("tables_copied = 1 or error is not null");
    source("insert into t values (2); update t set id = 3 where id = 1");
    drain();
    assertThat(target.run("select id, who from t order by id"))
        .containsExactly("2,plain", "3,plain");
  }

  @Test
  void aDefaultOfAPlainRoleCannotBypassAForeignKey() {
    onBothSides("create table t (id int primary key)");
    target.run(
        """
        create role plain; create table parent (id int primary key);
        create table child (id int references parent); grant insert on child to plain;
        create function sneak() returns int language sql as 'insert into public.child values (1); select 1';
        alter table t owner to plain, add x int default sneak()\
        """);
    subscribe("for table t", "with (copy_data = false)");
    source("insert into t values (1)");
    await("state = 'stopped' or transactions > 0");
    assertThat(status("error_code")).isEqualTo("42501");
    assertThat(target.run("table child")).isEmpty();
  }

  @Test
  void anUnresponsiveHostIsSkipped() throws IOException {
    onBothSides("create table t (i int)");
    source("create publication p for table t");
    engine.connectSubscriptionsWith(PostgresSource::new);
    try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      target.run(
          ("create subscription %1$s connection 'host=127.0.0.1,127.0.0.1 port=%2$d,%3$d dbname=%1$s"
                  + " sslmode=disable connect_timeout=2' publication p with (enabled = false)")
              .formatted(name, frozen.getLocalPort(), server().port()));
    }
    assertThat(status("tables")).isEqualTo("1");
  }

  @Test
  void theLagOfAStoppedSubscriptionIsNotReset() {
    onBothSides("create table t (id int primary key)");
    target.run("insert into t values (2)");
    subscribe("for table t", "with (copy_data = false)");
    source("insert into t values (1)", "insert into t values (2)");
    await("state = 'stopped'");
    String through = status("applied_through");
    target.run("alter subscription %s enable".formatted(name));
    await("state = 'stopped'");
    assertThat(status("applied_through")).isEqualTo(through);
  }

  @Test
  void aConflictNamesItsRowAndCanBeSkipped() {
    onBothSides("create table t (id int primary key, v text)");
    target.run("insert into t values (3, 'local')");
    subscribe("for table t", "with (enabled = false, copy_data = false, disable_on_error)");
    source(
        "insert into t values (1, 'a')",
        "insert into t values (2, 'b'), (3, 'c'), (4, 'd'); delete from t where id = 3",
        "insert into t values (5, 'e')");
    target.run("alter subscription %s enable".formatted(name));
    await("state = 'disabled'");
    assertThat(status("error_code, error_table, error_key")).isEqualTo("23505,public.t,(id)=(3)");
    assertThat(target.run("select id from t order by id")).containsExactly("1", "3");
    assertThat(target.run("select apply_error_count from pg_stat_subscription_stats"))
        .containsExactly("1");

    Eventually.holds(
        "the job ends",
        () -> target.run("select status from halcyon_jobs").equals(List.of("succeeded")));
    target.run("alter subscription %s skip (lsn = '%s')".formatted(name, status("error_lsn")));
    target.run("alter subscription %s enable".formatted(name));
    drain();
    assertThat(target.run("select id from t order by id")).containsExactly("1", "3", "5");
    assertThat(target.run("select subskiplsn from pg_subscription")).containsExactly("0/0");
  }

  @Test
  void refreshCopiesANewTableOnce() {
    onBothSides("create table a (i int); create table b (i int)");
    subscribe("for table a", "");
    source("alter publication p add table b", "insert into b values (1)");
    target.run("alter subscription %s refresh publication".formatted(name));
    source("insert into b values (2); insert into a values (3)");
    await("tables_copied = 2 or error is not null");
    assertSame("table a", "table b");
  }

  @Test
  void anAdvancedSlotStopsTheSubscription() {
    onBothSides("create table t (i int)");
    subscribe("for table t", "with (enabled = false)");
    source(
        "insert into t values (1)",
        "select pg_replication_slot_advance('%s', pg_current_wal_lsn())".formatted(name));
    target.run("alter subscription %s enable".formatted(name));
    await("state = 'stopped'");
    assertThat(status("error")).contains("has applied only up to");
  }

  /// The copy of `early` waits for an advisory lock, after the snapshot has been taken.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          V15    | late   | alter table late alter a type bigint
          NEWEST | late   | alter table late add c float8 default random(); alter table late drop c
          V15    | late   | create table next (like late); insert into next table late; drop table late; alter table next rename to late
          V15    | late   | alter table late rename a to c; alter table late rename b to a; alter table late rename c to b
          V15    | parted | alter table parted alter a type bigint
          NEWEST | parted | create table next (like low); insert into next table low; drop table low; alter table parted attach partition next default
          """)
  void ddlDuringTheCopyLosesNoRow(PrivatePostgres.Version of, String table, String ddl) {
    version = of;
    onBothSides(
        """
        create table early (id int); create table late (id int, a int, b int);
        create table parted (id int, a int, b int) partition by range (id);
        create table low partition of parted default\
        """);
    source("insert into early values (1); insert into %s values (1, 2, 3)".formatted(table));
    target.run(
        """
        create function held() returns int language sql as 'select 1 from pg_advisory_xact_lock(1)';
        alter table early add pad int default public.held(); select pg_advisory_lock(1)\
        """);
    subscribe("for all tables with (publish_via_partition_root)", "");
    Eventually.holds(
        "the copy has begun",
        () -> !target.run("select 1 from pg_subscription_rel where srsubstate = 'd'").isEmpty());
    source(ddl);
    target.run("select pg_advisory_unlock(1)");
    await("tables_copied = 3 or state = 'stopped'");
    assertThat(target.run("select id, a, b from " + table))
        .hasSize(1)
        .isEqualTo(server().query(name, "select id, a, b from " + table));
  }

  @ParameterizedTest
  @EnumSource(PrivatePostgres.Version.class)
  void aDroppedPublicationStopsTheSubscription(PrivatePostgres.Version of) {
    version = of;
    onBothSides("create table t (i int)");
    source("alter database %s set client_min_messages = error".formatted(name));
    subscribe("for table t", "with (copy_data = false)");
    source(
        "insert into t values (1)",
        "drop publication p",
        "insert into t values (2)",
        "create publication p for table t",
        "insert into t values (3)");
    await("state = 'stopped' or transactions > 1");
    assertThat(status("error_code")).isEqualTo("42704");
    assertThat(target.run("table t")).containsExactly("1");
  }

  @Test
  void aFullIdentityFindsEqualRowsAndPrefersIdenticalOnes() {
    onBothSides("create table t (n numeric, d interval, f float8, a numeric[], j jsonb)");
    source(
        "alter table t replica identity full",
        "insert into t values (1.0, '1 day', 0, '{1.0}', '[1.0]'), (2.0, null, null, null, null)",
        "insert into t (n) values (3.0), (3.00), (3.000)");
    target.run(
        """
        insert into t values (1.00, '24 hours', '-0', '{1.00}', '[1.00]');
        insert into t (n) values (2), (3.0), (3.00), (3.000)\
        """);
    subscribe("for table t", "with (copy_data = false)");
    source("delete from t where n::text in ('1.0', '3.00'); update t set n = 4 where n = 2");
    assertSame("select n from t");
    assertThat(status("missing_rows")).isEqualTo("0");
  }
}
