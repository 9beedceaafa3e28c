package io.halcyon.sql.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Statements that begin under a lease whose catalog lacks the changes of another database.
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OtherClassesTest {
  private final LeasingRouter router = new LeasingRouter();
  private final SessionRunner sql = router.session;

  @AfterEach
  void close() {
    router.close();
  }

  @Test
  void changesOfTheCatalogKeepThoseOfTheOtherDatabase() {
    sql.run("create role reader; create table t (id int primary key, v int)");
    sql.run("create table c (id int primary key) with (cached)");
    sql.run(
        """
        create function copied() returns trigger language plpgsql
        as 'begin insert into c values (new.id); return new; end';
        create trigger copied after insert on t for each row execute function copied()
        """);
    List<String> texts =
        List.of(
            "insert into t values (1, 1)",
            "insert into c values (2)",
            "create table u as table t",
            "create index on t (v)",
            "grant select on t to reader",
            "create temporary table mine (id int); insert into mine values (3)",
            "begin; lock table t; insert into mine table c; commit",
            "begin isolation level repeatable read; table t; alter table u add w int; commit",
            "begin; table t; savepoint s; drop table u; rollback to s; truncate c; commit");

    for (int i = 0; i < texts.size(); i++) {
      router.fallBehind("create table b%d (); grant select on b%1$d to reader".formatted(i));
      assertThat(sql.ask(texts.get(i)).error()).as(texts.get(i)).isNull();
    }

    assertThat(sql.run("table u")).containsExactly("1,1,NULL");
    assertThat(sql.run("table c")).isEmpty();
    assertThat(sql.run("select id from mine order by 1")).containsExactly("1", "2", "3");
    assertThat(
            router.busy.run(
                "select count(*) from pg_class where relname ~ '^b\\d$' and relacl::text ~ 'reader'"))
        .containsExactly(Integer.toString(texts.size()));
  }

  @Test
  void aRoleCannotBeDroppedWhileTheOtherDatabaseNeedsIt() {
    sql.run("create role passing");

    router.fallBehind("create table held (); alter table held owner to passing");
    assertThat(sql.sqlState("drop role passing")).isEqualTo("2BP01");
    router.fallBehind("drop table held");
    assertThat(sql.sqlState("drop role passing")).isNull();
  }

  @Test
  void aTablespaceCannotBeDroppedWhileTheOtherDatabaseUsesIt() {
    sql.run("create tablespace eu with (labels = 'region=eu')");

    router.fallBehind("create table held () tablespace eu");

    assertThat(sql.sqlState("drop tablespace eu")).isEqualTo("55000");
  }

  @Test
  void droppingTheOtherDatabaseRemovesItsNewestTables() {
    router.fallBehind("create table last (id int)");
    int table = Integer.parseInt(router.busy.run("select 'last'::regclass::oid").getFirst());

    sql.run("drop database busy");

    assertThat(router.engine.catalog().whole().find(table)).isNull();
  }

  /// A transaction in memory always has a timestamp, like one that has already read a table.
  @Test
  void reportsShowTheOtherDatabaseAsOfTheLastRenewal() {
    String subscriptions = "select datname, subname from halcyon_subscriptions";

    router.fallBehind("create subscription s connection '' publication p with (connect = false)");
    Eventually.isEqualTo("the subscriptions", () -> sql.run(subscriptions), List.of("busy,s"));

    int id = Integer.parseInt(sql.run("select oid from pg_subscription").getFirst());
    var failing = SubscriptionProgress.NONE.with(new SubscriptionProgress.Errors(null, 3, 0, 0));
    router.storage.update(transaction -> SubscriptionStore.putProgress(transaction, id, failing));
    String errors = "select apply_error_count from pg_stat_subscription_stats";
    assertThat(sql.run(errors)).containsExactly("3");
    sql.run("select pg_stat_reset_subscription_stats(null)");
    assertThat(sql.run(errors)).containsExactly("0");

    router.fallBehind("create table big as select generate_series(1, 100) n");
    String size = "select pg_database_size('busy')";
    List<String> bytes = router.busy.run(size);
    assertThat(bytes).doesNotContain("0");
    Eventually.isEqualTo("the size", () -> sql.run(size), bytes);
  }
}
