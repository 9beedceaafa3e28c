package io.halcyon.integration.replication;

import static io.halcyon.cli.migrate.database.Side.SOURCE;
import static io.halcyon.cli.migrate.database.Side.TARGET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.replication.Switchover;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What the commands of `halcyon migrate` prove before they exit with 0.
@Tag("environment")
@SuppressWarnings("NullAway.Init") // set before all tests
class CutoverIT {
  private static final String REPLICA = "set session_replication_role = replica; ";

  private static PrivatePostgres postgres;
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(1);

  @BeforeAll
  static void startServers() throws IOException {
    postgres = PrivatePostgres.start(PrivatePostgres.Version.NEWEST);
    postgres.execute(
        "postgres",
        "alter system set wal_retrieve_retry_interval = '50ms'",
        "select pg_reload_conf()");
  }

  @AfterAll
  static void stopServers() {
    postgres.close();
  }

  private static MigratedDatabase create(String name, String schema) {
    return new MigratedDatabase(postgres, CLUSTER.routerPostgresAddress(), name).create(schema);
  }

  @Test
  void aCutoverNeedsEqualCatalogsAndRows() {
    MigratedDatabase shop =
        create(
            "catalogs",
            """
            create role payroll; create role clerk login in role payroll;
            create role leaver login superuser password 'old';
            create table pay (id int primary key, n int); insert into pay values (1, 1);
            create view mine as select id from pay; grant select on pay to payroll
            """);
    shop.succeed("start");
    shop.succeed("verify");
    String ddl =
        """
        revoke payroll from clerk; alter role leaver nologin nosuperuser password null;
        revoke connect on database catalogs from public; alter role clerk set statement_timeout = '5s';
        alter default privileges for role clerk grant select on tables to payroll;
        create or replace view public.mine with (security_invoker) as select id from public.pay where n > 0;
        create unique index once on public.pay (n); revoke select on public.pay from payroll;
        create policy own on public.pay to clerk using (n = 1); create extension citext schema public;
        create table public.late (id serial primary key, name public.citext unique check (name::text > ''::text));
        create type public.mood as enum ('a'); create domain public.small as int check (value < 9);
        create function public.one(public.citext) returns int language sql as 'select 1';
        alter table public.pay add token uuid default gen_random_uuid()
        """;
    shop.execute(SOURCE, ddl);

    assertThat(shop.refuse("status"))
        .contains(
            "membership of clerk in payroll is missing in PostgreSQL", "role leaver is [NOLOGIN")
        .contains(
            "password of leaver", "grant to PUBLIC on the database", "statement_timeout of clerk")
        .contains("default privileges of clerk", "security_invoker", "query of public.mine")
        .contains(
            "index public.once", "grant to payroll on relation public.pay", "policy public.pay own")
        .containsOnlyOnce("public.late");
    assertThat(shop.refuse("start", "--accept-schema-changes")).contains("role leaver");
    assertThat(shop.refuse("cutover")).contains("role leaver", "still takes the writes");

    shop.execute(TARGET, ddl);
    shop.execute(SOURCE, "create role backup");
    shop.succeed("start", "--accept-difference", "role backup");
    assertThat(shop.refuse("cutover")).contains("public.pay (id)=(1)", "differs in token");
    assertThat(
            shop.query(
                TARGET,
                "select rolname from pg_roles where rolname ~ 'migration' and has_database_privilege(oid, 'catalogs', 'connect')"))
        .isEmpty();
    shop.succeed("cutover", "--skip-verify");

    shop.execute(TARGET, "alter role clerk nologin");
    assertThat(shop.refuse("rollback", "--skip-verify"))
        .contains("role clerk", "Halcyon still takes");
    shop.execute(SOURCE, "alter role clerk nologin; drop role backup");
    assertThat(shop.refuse("rollback")).contains("differs in token");
    shop.succeed("finish");
  }

  @Test
  @Tag("release")
  void aSwitchoverComparesAllRowsItself() {
    MigratedDatabase shop =
        create(
            "compared",
            "create table price (id serial primary key, v int); insert into price values (1, 5)");
    shop.succeed("start");
    shop.succeed("verify");
    shop.execute(TARGET, REPLICA + "update public.price set v = 6");
    shop.execute(
        SOURCE,
        """
        revoke execute on function pg_sleep from public; revoke select on pg_cast from public;
        revoke usage on language plpgsql from public; alter sequence public.price_id_seq owned by none
        """);
    assertThat(shop.refuse("status"))
        .contains("function pg_sleep", "catalog pg_cast", "language plpgsql", "price_id_seq");
    shop.execute(
        SOURCE,
        """
        grant execute on function pg_sleep to public; grant select on pg_cast to public;
        grant usage on language plpgsql to public;
        alter sequence public.price_id_seq owned by public.price.id
        """);
    assertThat(shop.refuse("cutover")).contains("public.price (id)=(1)", "differs in v");
    shop.execute(TARGET, REPLICA + "update public.price set v = 5");
    shop.succeed("cutover");

    String added =
        "create schema s; create table s.added (id int primary key);"
            + " alter table s.added enable row level security";
    shop.execute(TARGET, added + "; insert into s.added values (1)");
    shop.execute(SOURCE, REPLICA + added);
    shop.succeed("start", "--accept-schema-changes");
    assertThat(shop.query(SOURCE, "select id from s.added")).containsExactly("1");
    String name = shop.query(SOURCE, "select name from halcyon_migration.state").getFirst();
    assertThat(
            shop.query(
                TARGET, "select has_table_privilege('%s', 's.added', 'select')".formatted(name)))
        .containsExactly("f");

    try (Migration migration = Migration.lock(shop.addresses())) {
      Switchover.RowVerifier rewritesMeanwhile =
          _ -> {
            shop.execute(TARGET, "alter table public.price alter v type int using v * 10");
            return List.of();
          };
      var rollback =
          new Switchover(
              migration, SOURCE, Duration.ofMinutes(1), rewritesMeanwhile, MigratedDatabase.SILENT);
      assertThatThrownBy(rollback::run)
          .hasMessageContainingAll("[public.price]", "Halcyon still takes");
    }
    assertThat(shop.refuse("rollback")).contains("differs in v");
    shop.execute(
        SOURCE,
        REPLICA
            + "alter table public.price disable trigger halcyon_migration_fence;"
            + " update public.price set v = 500");
    shop.succeed("start", "--accept-schema-changes");
    // A restored copy of the database has such a grant.
    shop.execute(TARGET, "grant connect on database halcyon to " + name);
    shop.succeed("rollback");
    shop.succeed("abandon");
  }

  @Test
  @Tag("release")
  void copiesOfTheSourceAreRefusedAndTheOriginalKeepsWorking() {
    MigratedDatabase shop =
        create(
            "original",
            """
            create table t (id int primary key);
            create table places (id serial primary key, outline polygon); create sequence shared
            """);
    shop.succeed("start", "--exclude", "public.places");
    assertThat(
            shop.query(
                SOURCE,
                "select has_table_privilege('public', 'halcyon_migration.items', 'select')"))
        .containsExactly("t");
    String name = shop.query(SOURCE, "select name from halcyon_migration.state").getFirst();
    shop.execute(TARGET, "alter subscription " + name + " disable");
    postgres.execute(
        "postgres",
        "select pg_terminate_backend(pid, 60000) from pg_stat_activity where datname = 'original'",
        "create database staging template original");
    shop.execute(TARGET, "alter subscription " + name + " enable");
    String copy =
        new MigratedDatabase(postgres, CLUSTER.routerPostgresAddress(), "staging").uri(SOURCE);
    for (String command : List.of("start", "status", "verify", "cutover", "rollback", "abandon")) {
      assertThat(shop.refuse(command, "--source", copy)).contains("is a copy");
    }
    shop.succeed("abandon", "--without-target", "--source", copy);
    assertThat(shop.refuse("finish", "--without-source")).contains("was not cut over");
    shop.execute(TARGET, "alter table public.t disable trigger halcyon_migration_fence");
    assertThat(shop.refuse("cutover")).contains("public.t takes writes in Halcyon");
    shop.succeed("start", "--accept-schema-changes");

    shop.succeed("cutover");
    assertThat(
            shop.query(
                    SOURCE,
                    "select subconninfo from pg_subscription where subname = '" + name + "'")
                .getFirst())
        .contains(name)
        .doesNotContain("user='halcyon'");
    assertThat(shop.query(TARGET, "select rolsuper from pg_roles where rolname = '" + name + "'"))
        .containsExactly("f");
    shop.execute(
        SOURCE,
        "insert into public.places (outline) values (null); select setval('public.shared', 7)");
    shop.succeed("rollback");
    assertThat(
            shop.query(
                SOURCE,
                "select nextval('public.places_id_seq') || ' ' || nextval('public.shared')"))
        .containsExactly("2 8");

    // A copy on another server has beats that Halcyon got from the original.
    shop.execute(
        TARGET,
        "update halcyon_migration.heartbeat set beat = beat + 100; alter subscription "
            + name
            + " disable");
    assertThat(shop.refuse("cutover")).contains("does not connect");
    shop.execute(
        SOURCE,
        "select pg_terminate_backend(active_pid, 60000) from pg_replication_slots where slot_name = '"
            + name
            + "'");
    shop.execute(SOURCE, "select pg_drop_replication_slot('" + name + "')");
    assertThat(shop.refuse("start")).contains("has lost the slot");
    shop.execute(
        SOURCE,
        "insert into halcyon_migration.items values ('pairing', 'older', ''); delete from halcyon_migration.items where list = 'pairing' and name <> 'older'");
    assertThat(shop.refuse("abandon")).contains("is a copy from before");
    shop.succeed("abandon", "--without-target");
  }

  @Test
  @Tag("release")
  void aMigrationWithoutBaselinesCanBeContinued() throws IOException {
    MigratedDatabase shop =
        create("released", Files.readString(Path.of("src", "test", "resources", "migrated.sql")));
    shop.succeed("start");
    for (Side side : Side.values()) {
      // Release 0.3.0 stored none.
      shop.execute(side, REPLICA + "delete from halcyon_migration.items where list = 'baseline'");
    }

    shop.succeed("cutover");
    shop.execute(SOURCE, "update halcyon_migration.state set phase = 'ROLLBACK_DRAINING'");
    assertThat(shop.refuse("status")).contains("the rollback is not complete");
    shop.succeed("rollback");
    shop.succeed("abandon");
  }
}
