package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The work of DDL does not depend on the objects that it leaves alone.
@Tag("slow")
class DdlCostTest {
  /// Leaves nothing behind, so it can be repeated.
  private static final List<String> STATEMENTS =
      List.of(
          "create type mood as enum ('sad')",
          "create function twice(a int) returns int immutable return a * 2",
          "create table parent (id serial primary key, m mood, n int check (n > 0))",
          "create table child (id int primary key, p int references parent)",
          "create index on parent (twice(n))",
          "create index concurrently by_parent on child (p)",
          "create view recent as select id from parent",
          "create sequence counter",
          "alter sequence counter restart",
          "alter table parent add note text",
          "alter table parent rename note to remark",
          "alter table parent alter remark type varchar(9)",
          "alter table parent drop remark",
          "alter table child drop constraint child_pkey",
          "alter type mood add value 'glad'",
          "create policy own on child using (id > 0)",
          "grant insert on parent to clerk",
          "revoke insert on parent from clerk",
          "revoke select on recent from clerk",
          "alter table parent owner to clerk",
          "alter view recent owner to clerk",
          "alter sequence counter owner to clerk",
          "alter function twice owner to clerk",
          "comment on table parent is 'text'",
          "truncate parent, child",
          "create schema aside",
          "alter table child set schema aside",
          "alter table aside.child rename to kid",
          "drop index aside.by_parent",
          "drop schema aside cascade",
          "drop view recent",
          "drop sequence counter",
          "drop table parent",
          "drop function twice",
          "drop type mood",
          "create temporary table scratch (id serial) on commit drop",
          "create database extra",
          "drop database extra");

  private final EngineRunner admin = new EngineRunner();
  private final InMemoryStorage storage = admin.storage;

  private record Cost(long objectsVisited, long rowsRead, long rowsWritten, long bytesWritten) {}

  /// Whether a statement allocates ids would otherwise depend on the earlier ones.
  private static void discardSpareIds(EngineRunner router) {
    EngineTransaction transaction =
        router
            .transactions()
            .beginInternal(
                DatabaseDescriptor.FIRST_ID,
                new LockWaitTimeout(SystemClock.INSTANCE, () -> false, 0));
    var _ = transaction.ids();
    transaction.end();
  }

  private Cost cost(EngineRunner router, Runnable work) {
    CatalogSnapshot catalog = router.engine.catalog();
    long visited = catalog.objectsVisited();
    InMemoryStorage.Counts counts = storage.count();
    work.run();
    // A new database stores the number of its colocation group in one to three digits.
    DatabaseDescriptor extra = router.engine.catalog().whole().database("extra");
    int digits = extra == null ? 0 : Integer.toString(extra.colocationGroup()).length();
    return new Cost(
        catalog.objectsVisited() - visited,
        counts.rowsRead,
        counts.rowsWritten,
        counts.bytesWritten - digits);
  }

  private static List<String> migration(int from, int to) {
    List<String> statements = new ArrayList<>();
    for (int i = from; i < to; i++) {
      for (String each :
          List.of(
              "create type e# as enum ('a')",
              "create function f#(a int) returns int immutable return a + #",
              "create table t# (id serial primary key, e e#, n int)",
              "create index on t# (f#(n))",
              "create policy p on t# using (n > 0)",
              "create view v# as table t#")) {
        statements.add(each.replace("#", Integer.toString(i)));
      }
    }
    return statements;
  }

  private static void migrate(EngineRunner router, int from, int to) {
    router.block(migration(from, to).toArray(String[]::new));
  }

  private Map<String, Cost> costs(EngineRunner router) {
    Map<String, Cost> costs = new LinkedHashMap<>();
    for (String each : STATEMENTS) {
      discardSpareIds(router);
      costs.put(each, cost(router, () -> router.run(each)));
    }
    return costs;
  }

  @ParameterizedTest
  @ValueSource(strings = {"halcyon", "alice"})
  void aStatementCostsTheSameInALargerCatalog(String user) {
    admin.block("create user alice createdb", "create role clerk", "grant clerk to alice");
    admin.run("create database here owner alice");
    admin.run("create database there owner alice");
    EngineRunner here = admin.as(user).in("here");
    here.run("alter default privileges grant select on tables to clerk");
    here.run("grant create on schema public to clerk");
    migrate(here, 0, 1);
    var _ = costs(here);
    Map<String, Cost> small = costs(here);

    migrate(here, 1, 40);
    migrate(admin.as(user).in("there"), 0, 40);

    SoftAssertions softly = new SoftAssertions();
    costs(here)
        .forEach((statement, cost) ->
            softly.assertThat(cost).as(statement).isEqualTo(small.get(statement)));
    softly.assertAll();
  }

  @Test
  void anotherRouterReadsOnlyWhatHasChanged() {
    migrate(admin, 0, 40);
    EngineRunner other = new EngineRunner(storage);
    var _ = other.engine.catalog();
    for (int i = 0; i < 3; i++) {
      admin.run("alter table t%d add note text".formatted(i));
    }

    InMemoryStorage.Counts counts = storage.count();
    CatalogSnapshot refreshed = other.engine.catalog();

    assertThat(counts.rowsRead)
        .as("three log entries, and three tables with their references")
        .isEqualTo(9);
    assertThat(refreshed.all())
        .containsExactlyElementsOf(storage.readSnapshot(CatalogStore::load).all());
  }

  @Test
  void aMigrationIsLinearWhileOtherDdlCommits() {
    admin.run("create user alice");
    admin.run("create database here owner alice");
    EngineRunner here = admin.as("alice").in("here");

    Cost small = interleaved(here, 0, 10);
    Cost large = interleaved(here, 10, 50);

    assertThat(large.objectsVisited()).isLessThan(5 * small.objectsVisited());
    assertThat(large.rowsRead()).isLessThan(5 * small.rowsRead());
  }

  /// The migration reads each table that another router creates, so it must rebase each time.
  private Cost interleaved(EngineRunner router, int from, int to) {
    EngineRunner other = router.in("here");
    List<String> statements = new ArrayList<>();
    for (int i = from; i < to; i++) {
      statements.addAll(migration(i, i + 1));
      statements.addAll(List.of("meanwhile", "table other" + i));
    }
    int[] next = {from};
    Runnable meanwhile = () -> other.run("create table other%d ()".formatted(next[0]++));
    return cost(router, () -> router.block(meanwhile, statements.toArray(String[]::new)));
  }

  @Test
  void statisticsAreReadOnlyForTablesThatWereAnalyzed() {
    migrate(admin, 0, 20);
    admin.run("analyze");
    admin.run("insert into t3 (n) values (1)");

    assertThat(cost(admin, () -> admin.run("analyze t3")).rowsRead()).isLessThan(15);
    assertThat(admin.run("select reltuples from pg_class where relname = 't3'"))
        .containsExactly("1");
  }
}
