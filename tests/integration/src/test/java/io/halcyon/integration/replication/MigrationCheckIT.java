package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import io.halcyon.integration.replication.PrivatePostgres.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What `halcyon migrate check` finds, and that what it accepts arrives unchanged.
@Tag("environment")
class MigrationCheckIT {
  private static final String OPTIONS =
      "-c timezone=Asia/Tokyo -c datestyle=ISO,DMY -c intervalstyle=iso_8601";

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static PrivatePostgres postgres;

  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(3);

  private String name = "";

  @BeforeAll
  static void startServers() throws IOException {
    postgres = PrivatePostgres.start(Version.V15);
    postgres.restart(OPTIONS);
  }

  @AfterAll
  static void stopServers() {
    postgres.close();
  }

  @Test
  void eachCauseIsOneError() {
    // The machine may have no other locales, so the catalog only names them.
    create(
        "causes",
        "encoding 'SQL_ASCII' locale 'C'",
        """
        alter database causes set datestyle = German; alter database causes set array_nulls = off;
        alter database causes set lc_monetary = 'C';
        update pg_db_role_setting set setconfig = array_replace(setconfig, 'lc_monetary=C', 'lc_monetary=es_AR');
        create type price as (amounts money[]); create table prices (id int primary key, p price);
        create table users (id int primary key, name text, login text generated always as (lower(name)) stored,
          initial text generated always as (left(name, 1)) stored);
        create index on users (upper(name)); insert into users values (1, E'caf\\351');
        create collation glibc from "C";
        create table names (name text collate glibc primary key) partition by range (name);
        update pg_collation set collcollate = 'en_US.utf8', collctype = 'en_US.utf8' where collname = 'glibc';
        create function tidy(text) returns text immutable language sql as 'select btrim($1)';
        create function is_tidy(text) returns bool immutable language sql as 'select tidy($1) = $1';
        create function valid(text) returns bool immutable language sql as 'select public.is_tidy($1)';
        create table tags (name text primary key check (valid(name)), history text[]);
        create index long_keys on tags using hash (history);
        insert into tags values ('a', array[repeat('x', 9000)]);
        create table shapes (id int primary key, outline polygon) partition by range (id);
        create table shapes_all partition of shapes default; create index on shapes_all (id, id);
        create view outlines as select outline from shapes; grant select on outlines to public;
        create table posts (id int primary key, words tsvector, computed tsvector
          generated always as (to_tsvector('english', id::text)) stored);
        create table log (day int) partition by list (day);
        create table log1 partition of log for values in (1); create table log2 partition of log default
        """);

    postgres.execute(name, "alter database causes set pgaudit.log_catalog = off");
    postgres.restart(
        OPTIONS + " -c pgaudit.log=write -c pgaudit.log_catalog=off -c cron.timezone=CET");
    Run check;
    try {
      check = migrate("check", "--exclude", "prices");
    } finally {
      postgres.restart(OPTIONS);
    }

    assertThat(errors(check))
        .as("%s", check)
        .containsExactlyInAnyOrder(
            "date output style",
            "array_nulls",
            "the server's pgaudit.log",
            "money in es_AR",
            "LC_CTYPE C",
            "encoding SQL_ASCII",
            "public.users.name",
            "public.users.login",
            "libc collations",
            "search path of public.is_tidy(text)",
            "public.long_keys",
            "public.shapes.outline",
            "public.log1");
    assertThat(check.out())
        .contains("that changes public.users.login\n", "that changes public.users.initial\n")
        .contains("the server's cron.timezone", "may miss them in public.posts.words\n")
        .contains("cannot replicate public.prices.p", "the partition key of public.names")
        .contains("other partitions of public.log: public.log2", "--exclude prices: nothing");
    assertThat(check.code()).isEqualTo(1);
  }

  @Test
  void whatTheCheckAcceptsArrives() {
    create(
        "accepted",
        "encoding 'SQL_ASCII' locale 'C'",
        """
        alter database accepted set datestyle = 'SQL';
        create table accounts (id int primary key, balance int, code char(4), url text);
        create index on accounts using hash (url);
        insert into accounts values (1, -5, 'é', repeat('x', 20000));
        alter table accounts add check (balance >= 0) not valid;
        create materialized view late as select id, code, count(*) from accounts group by id;
        grant select on late to public;
        create unlogged table cache (id serial, n int generated always as identity); insert into cache default values;
        create index on cache (id);
        create schema sync; create table sync.queue (id int primary key);
        create function sync.note() returns trigger language plpgsql as 'begin return null; end';
        create trigger noted after insert on sync.queue for each row execute function sync.note();
        alter table sync.queue enable always trigger noted;
        create table events (day date) partition by range (day);
        create table events_old partition of events default;
        create function unwanted(named int) returns int language sql as 'select 1';
        revoke all on function unwanted from public
        """);

    Run start =
        migrate(
            "start",
            "--exclude=sync",
            "--exclude=public.events",
            "--exclude=public.unwanted(integer)",
            "--exclude=rows of public.cache",
            "--exclude=date output style");

    assertThat(start.code()).as("%s", start).isZero();
    assertThat(start.out()).contains("LC_CTYPE C").doesNotContain("sync", "events", "nothing");
    try (Database target = Database.open(Address.parse(Side.TARGET, target()))) {
      assertThat(target.texts("select unnest(setconfig) from pg_db_role_setting"))
          .contains("TimeZone=Asia/Tokyo", "DateStyle=ISO, DMY", "IntervalStyle=iso_8601");
      assertThat(target.texts("select has_table_privilege('public', 'public.late', 'select')"))
          .containsExactly("t");
      assertThat(target.texts("select tablename from pg_tables where schemaname = 'public'"))
          .containsExactlyInAnyOrder("accounts", "cache");
      assertThat(target.texts("select id from public.cache")).isEmpty();
    }
    for (String command : List.of("verify", "cutover", "finish")) {
      Run run = migrate(command);
      assertThat(run.code()).as("%s", run).isZero();
    }
  }

  @Test
  void whatTheCopyWouldLoseIsAnErrorUntilItIsAccepted() {
    create(
        "losses",
        "connection limit 50",
        """
        create role helpdesk createrole; create role service;
        grant set on parameter session_replication_role to service;
        grant all on function pg_replication_origin_create(text) to service;
        grant select (name) on pg_config to service;
        alter schema public owner to postgres; grant create on schema public to public;
        create domain payload as json; create table inbox (n int, bodies payload[]);
        alter table inbox replica identity full;
        create schema app; alter database losses set search_path = app, public;
        create table app.words (id int primary key); insert into app.words values (1), (2);
        set search_path = app, public;
        create function how_many() returns bigint language sql stable as 'select count(*) from words';
        create materialized view public.summary as select how_many()
        """);
    List<String> losses =
        List.of("CREATEROLE of helpdesk", "pg_database.datconnlimit", "pg_parameter_acl");
    try {
      Run check = migrate("check");
      assertThat(errors(check)).as("%s", check).containsExactlyInAnyOrderElementsOf(losses);
      assertThat(check.out())
          .contains("grants on built-in objects", "public.inbox: it has no key and a column");

      // The real copy differs from that of the check if its database has existed before.
      try (Database first = Database.openDefault(Address.parse(Side.TARGET, target()))) {
        first.execute("create database losses template template0 locale 'C.UTF-8'");
      }
      try (Database target = Database.open(Address.parse(Side.TARGET, target()))) {
        target.execute("alter default privileges grant select on tables to public");
        List<String> start = new ArrayList<>(List.of("start"));
        losses.forEach(name -> start.add("--exclude=" + name));
        Run widened = migrate(start.toArray(String[]::new));
        assertThat(widened.err()).contains("grant to PUBLIC on relation app.words: only Halcyon");
        assertThat(widened.code()).isEqualTo(1);

        target.execute(
            "alter default privileges revoke select on tables from public;"
                + " revoke all on app.words, public.inbox, public.summary from public");
        Run resumed = migrate(start.toArray(String[]::new));
        assertThat(resumed.code()).as("%s", resumed).isZero();
        assertThat(target.texts("table public.summary")).containsExactly("2");
        assertThat(target.texts("select has_schema_privilege('service', 'public', 'create')"))
            .containsExactly("t");
      }
      assertThat(migrate("abandon").code()).isZero();
    } finally {
      postgres.execute(
          name,
          "drop role helpdesk; revoke all on parameter session_replication_role from service");
    }
  }

  @Test
  void disabledForeignKeysAndLostRestrictionsStopTheMigration() {
    create(
        "restricted",
        "",
        """
        create table parent (id int primary key);
        create table child (id int primary key, p int references parent on delete cascade);
        alter table parent disable trigger all;
        create table log (id int primary key) partition by range (id);
        create table log1 partition of log for values from (0) to (9); create table log2 partition of log default;
        create function note() returns trigger language plpgsql as 'begin return null; end';
        create trigger noted after insert on log for each row execute function note();
        alter table log1 disable trigger noted;
        create materialized view day as select timestamptz '2020-01-01 20:00+00'::date::text;
        revoke usage on schema information_schema from public;
        revoke select on information_schema.tables from public;
        revoke execute on function information_schema._pg_truetypid from public;
        revoke execute on function pg_ls_waldir from pg_monitor;
        create role app; create role limited; grant limited to app; create role known;
        grant select on information_schema.sql_parts to app;
        alter role app set role limited; alter role known set role limited;
        alter role app in database restricted set session_authorization = limited
        """);
    try (Database first = Database.openDefault(Address.parse(Side.TARGET, target()))) {
      first.execute("create role known");
      List<String> losses =
          List.of(
              "disabled constraint triggers of public.parent",
              "revocation from PUBLIC on built-in schema information_schema",
              "revocation from PUBLIC on catalog information_schema.tables",
              "revocation from PUBLIC on built-in function"
                  + " information_schema._pg_truetypid(pg_attribute,pg_type)",
              "revocation from pg_monitor on built-in function pg_ls_waldir()",
              "role of app",
              "session_authorization of app");
      Run check = migrate("check");
      assertThat(errors(check)).as("%s", check).containsExactlyInAnyOrderElementsOf(losses);
      assertThat(check.out()).contains("grant to app on catalog information_schema.sql_parts");

      List<String> start = new ArrayList<>(List.of("start"));
      losses.forEach(name -> start.add("--exclude=" + name));
      Run started = migrate(start.toArray(String[]::new));
      assertThat(started.out()).doesNotContain("nothing that would be copied");
      try (Database target = Database.open(Address.parse(Side.TARGET, target()))) {
        // The source's server is in Tokyo.
        assertThat(target.texts("table public.day"))
            .as("%s", started)
            .containsExactly("2020-01-02");
      }

      postgres.execute(
          name,
          """
          alter table log2 disable trigger noted;
          alter table child disable trigger all; revoke update on pg_settings from public;
          revoke select (subname) on pg_subscription from public; grant select on pg_authid to app
          """);
      Run cutover = migrate("cutover");
      assertThat(cutover.err())
          .as("%s", started)
          .contains("constraint triggers of public.child", "setting role of known")
          .contains("PUBLIC on catalog pg_settings", "PUBLIC on catalog pg_subscription.subname")
          .contains("grant to app on catalog pg_authid", "state of trigger public.log2 noted")
          .doesNotContain("public.parent", "information_schema", "pg_ls_waldir", "of app");
      assertThat(cutover.code()).isEqualTo(1);
      assertThat(migrate("abandon").code()).isZero();
    } finally {
      postgres.execute(name, "drop owned by app; drop role app, limited, known");
    }
  }

  private static List<String> errors(Run check) {
    return check
        .out()
        .lines()
        .filter(line -> line.startsWith("error"))
        .map(line -> line.substring("error".length(), line.indexOf(": ")).strip())
        .toList();
  }

  private void create(String database, String options, String schema) {
    name = database;
    postgres.execute(
        "postgres", "create database %s template template0 %s".formatted(name, options));
    postgres.execute(name, schema);
  }

  private String target() {
    return "postgresql://halcyon@" + CLUSTER.routerPostgresAddress() + "/" + name;
  }

  private Run migrate(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add("--source=postgresql://postgres@127.0.0.1:" + postgres.port() + "/" + name);
    words.add("--target=" + target());
    if (List.of("check", "start").contains(arguments[0])) {
      words.add("--pg-dump=" + postgres.program("pg_dump"));
    }
    return MigrateCommands.run(words);
  }
}
