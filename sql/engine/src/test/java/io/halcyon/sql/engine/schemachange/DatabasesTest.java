package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Databases keep apart what is in them, with PostgreSQL's words and codes.
class DatabasesTest {
  private final EngineRunner first = new EngineRunner();

  @BeforeEach
  void make() {
    first.run("create user alice");
    first.run("create user bob");
    first.run("create database shop owner alice");
    first.run("create database blog");
  }

  private static void fails(EngineRunner who, String sql, String state) {
    assertThatThrownBy(() -> who.run(sql))
        .as(sql)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  private SessionStartup admit(String database, String user) {
    return first.engine.admit(database, user, true);
  }

  private void refused(String database, String user, String state) {
    assertThatThrownBy(() -> admit(database, user))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  private static void migrate(EngineRunner in, String label) {
    in.run("create type mood as enum ('%s')".formatted(label));
    in.run(
        "create table t (id serial primary key, m text default '%s'::mood::text)".formatted(label));
    in.run("create view v as select * from t");
    in.run("insert into t default values");
  }

  @Test
  void theSameNamesMeanOtherThingsInEach() {
    List<String> names = List.of("halcyon", "shop", "blog");
    names.forEach(name -> migrate(first.in(name), name));

    for (String name : names) {
      EngineRunner in = first.in(name);
      assertThat(in.run("table %s.public.v".formatted(name))).containsExactly("1," + name);
      assertThat(in.run("select enumlabel from pg_enum")).containsExactly(name);
      assertThat(in.run("select count(*) from pg_namespace where nspname = 'public'"))
          .containsExactly("1");
      assertThat(in.run("select count(*) from pg_class where relname = 't'")).containsExactly("1");
    }
  }

  @Test
  void neitherANameNorAnOidLeadsIntoAnother() {
    migrate(first.in("shop"), "a");
    first.run("create table t (id int)");
    String sequence = first.in("shop").run("select 't_id_seq'::regclass::oid").getFirst();
    String view = first.in("shop").run("select 'v'::regclass::oid").getFirst();

    fails(first, "delete from shop.public.t", "0A000");
    fails(first, "drop table shop.public.t", "0A000");
    fails(first, "create table shop.public.u ()", "0A000");
    fails(first, "table v", "42P01");
    assertThatThrownBy(() -> first.run("select nextval(%s)".formatted(sequence)))
        .isInstanceOf(SqlError.class);
    assertThat(first.run("select pg_get_viewdef(%s)".formatted(view))).containsExactly("NULL");
  }

  @Test
  void migrationsOfTwoDatabasesAreNotInEachOthersWay() {
    EngineRunner shop = first.in("shop");
    shop.block(
        () -> {
          first.in("blog").run("create schema app");
          migrate(first.in("blog"), "b");
          first.in("blog").run("revoke usage on schema public from public");
          first.run("alter database blog set timezone = 'Asia/Tokyo'");
          first.run("create database third");
          first.run("drop database blog");
        },
        "create schema app",
        "create type mood as enum ('a')",
        "create table t (m text default 'a'::mood::text)",
        "meanwhile",
        "insert into t default values");

    assertThat(shop.run("table t")).containsExactly("a");
  }

  @Test
  void whatIsDroppedIsGoneAlsoForThoseWhoWereInIt() {
    EngineRunner shop = first.in("shop");
    migrate(shop, "a");
    assertThatThrownBy(() ->
            shop.block(() -> first.run("drop database shop"), "create schema late", "meanwhile"))
        .isInstanceOf(SqlError.class);
    refused("shop", "alice", "3D000");
    first.run("create database shop");

    fails(shop, "select 1", "3D000");
    fails(first.in("shop"), "table t", "42P01");
    assertThat(first.engine.catalog().all())
        .extracting(Descriptor::name)
        .doesNotContain("t", "v", "mood", "t_id_seq", "late");
    assertThat(first.maintenance().removeUnused()).as("the table's rows").isPositive();
    first.run("drop role alice");
  }

  @Test
  void aTemporaryTableOfAnOwnTypeIsNothingToOtherDatabases() {
    first.run("create type mood as enum ('a')");
    first.run("create temp table scratch (m mood)");

    first.run("drop database blog");

    assertThat(first.run("select count(*) from scratch")).containsExactly("0");
  }

  @Test
  void aNameThatIsNoDatabasesLeadsNowhere() {
    refused("shop_test", "alice", "3D000");
    refused("alice", "alice", "3D000");
    assertThat(
            Stream.of("", "postgres", "halcyon")
                .map(name -> admit(name, "alice").database().name()))
        .containsOnly("halcyon");
    assertThat(first.engine.admit("root", "root", false).database().name()).isEqualTo("halcyon");
    assertThat(first.engine.admit("shop", "shop", false).database().name()).isEqualTo("shop");
  }

  @Test
  void theFirstCanBeRenamedButNotDropped() {
    first.run("create table t as select 1 as a");
    fails(first, "drop database halcyon", "55006");
    fails(first.in("shop"), "drop database postgres", "0A000");
    fails(first.in("shop"), "alter database shop rename to store", "0A000");
    fails(first, "alter database shop rename to blog", "42P04");

    first.run("alter database halcyon rename to main");

    refused("halcyon", "alice", "3D000");
    assertThat(admit("postgres", "alice").database().name()).isEqualTo("main");
    assertThat(first.in("main").run("table main.public.t")).containsExactly("1");
  }

  @Test
  void itsOwnerRulesADatabaseAndNoOther() {
    EngineRunner alice = first.as("alice");
    migrate(alice.in("shop"), "a");
    alice.in("shop").run("create schema more");
    for (String sql :
        List.of(
            "create table t ()",
            "create schema s",
            "create database mine",
            "drop database blog",
            "alter database blog set timezone = 'UTC'",
            "alter database blog allow_connections false",
            "alter database shop rename to store",
            "comment on database blog is 'mine'")) {
      fails(alice, sql, "42501");
    }
    alice.run("grant create on database blog to alice");
    fails(alice.in("blog"), "create schema s", "42501");
    fails(first.as("bob").in("shop"), "table t", "42501");
    fails(first, "drop role alice", "2BP01");

    first.run("alter role alice createdb");
    alice.run("create database mine");
    fails(alice, "create database his owner bob", "42501");
    first.run("alter database shop owner to bob");
    first.as("bob").in("shop").run("create table u ()");
    first.as("bob").run("drop database shop");
  }

  @Test
  void privilegesOnADatabase() {
    EngineRunner bob = first.as("bob").in("shop");
    first.run("revoke all on database shop from public");
    refused("shop", "bob", "42501");
    assertThat(admit("shop", "alice").database().name()).isEqualTo("shop");
    fails(bob, "create temp table t ()", "42501");

    first.run("grant all on database shop to bob");

    assertThat(admit("shop", "bob").database().name()).isEqualTo("shop");
    bob.run("create temp table t ()");
    bob.run("create schema his");
    assertThat(first.run("select datacl from pg_database where datname = 'shop'"))
        .containsExactly("{alice=CTc/alice,bob=CTc/alice}");
    first.run("alter database shop allow_connections false");
    refused("shop", "halcyon", "55000");
  }

  @Test
  void whatIsSaidOfARolesObjectsHoldsInOneDatabase() {
    EngineRunner shop = first.in("shop");
    EngineRunner blog = first.in("blog");
    shop.run("alter default privileges grant select on tables to bob");
    for (EngineRunner in : List.of(first, shop, blog)) {
      in.run("create table t ()");
    }
    blog.run("alter table t owner to bob");
    fails(first.as("bob"), "table t", "42501");

    first.run("reassign owned by bob to alice");
    first.run("drop owned by bob");

    shop.run("create table u ()");
    assertThat(first.as("bob").in("shop").run("table t union table u")).isEmpty();
    assertThat(blog.run("select tableowner from pg_tables where tablename = 't'"))
        .containsExactly("bob");
    fails(first, "drop role bob", "2BP01");
  }

  @Test
  void theMostParticularSettingCounts() {
    first.run("alter role all set lock_timeout = 1");
    first.run("alter database shop set lock_timeout = 2");
    first.run("alter role bob set LOCK_TIMEOUT = 3");
    first.as("bob").run("alter role bob in database shop set lock_timeout = 4");

    assertThat(
            Stream.of(
                    admit("blog", "alice"),
                    admit("shop", "alice"),
                    admit("blog", "bob"),
                    admit("shop", "bob"))
                .map(each -> each.settings(Map.of()).get("lock_timeout")))
        .containsExactly("1", "2", "3", "4");
    assertThat(admit("shop", "bob").settings(Map.of("Lock_Timeout", "5")).values())
        .containsExactly("5");
    first.run("alter role bob in database shop reset all");
    assertThat(admit("shop", "bob").stored()).containsEntry("lock_timeout", "3");
  }

  @Test
  void aSettingThatWouldKeepPeopleOutIsNotStored() {
    fails(first, "alter database shop set no_such = 1", "42704");
    fails(first, "alter database shop set timezone = 'Nowhere'", "22023");
    fails(first, "alter role bob set role = test", "0A000");
    fails(first.as("bob"), "alter role bob set session_replication_role = replica", "42501");
    fails(first.as("bob"), "alter role alice set timezone = 'UTC'", "42501");
    fails(first.as("bob"), "alter role bob set a.b = '%s'".formatted("x".repeat(20_000)), "54000");
  }

  @Test
  void optionsThatCannotBeHonouredAreRefused() {
    first.run(
        "create database a template template0 encoding 'unicode' locale 'C' connection limit -1");
    for (String option : List.of("encoding latin1", "connection limit 3")) {
      fails(first, "create database b " + option, "0A000");
    }
    fails(first, "create database postgres", "42P04");
    assertThatThrownBy(() -> first.block("select 1", "create database b"))
        .hasMessage("CREATE DATABASE cannot run inside a transaction block");
  }

  @Test
  void theCharacterClassesOfTheLocaleCAreAscii() {
    first.run("create database a template template0 locale 'C'");
    first.run("create database b template template0 lc_collate 'C.UTF-8' lc_ctype 'POSIX'");
    first.run("create database c template template0 lc_collate 'C' lc_ctype 'en_US.UTF-8'");
    String query =
        """
        select upper(a), lower(v), upper('é'), a ilike v, a ~ '\\w', upper(a collate "C.utf8"),
          upper(a collate "default") from t
        """;
    for (String name : List.of("a", "b", "c")) {
      first.in(name).run("create table t (a text primary key, v varchar(5))");
      first.in(name).run("insert into t values ('é', 'É')");
    }
    for (String name : List.of("a", "b")) {
      assertThat(first.in(name).run(query)).as(name).containsExactly("é,É,é,f,f,É,é");
    }
    assertThat(first.in("c").run(query)).containsExactly("É,é,É,t,t,É,É");
    assertThat(first.run("select datcollate, datctype from pg_database where datname = 'a'"))
        .containsExactly("C,C");
    fails(first, "create database e template c lc_ctype 'C'", "22023");
  }

  @Test
  void characterClassesThatTheCollationLacksAreRefused() {
    for (String options :
        List.of(
            "lc_collate = 'en_US.UTF-8', lc_ctype = 'C'",
            "lc_collate = 'C', lc_ctype = 'tr_TR.UTF-8'",
            "lc_collate = 'tr_TR.UTF-8', lc_ctype = 'en_US.UTF-8'")) {
      fails(first, "create database a " + options.replace(",", ""), "0A000");
      fails(first, "create collation a (%s)".formatted(options), "0A000");
    }
  }

  @Test
  void advisoryLocksAreOfOneDatabase() {
    EngineRunner shop = first.in("shop");
    String take = "select pg_try_advisory_lock(7), pg_try_advisory_lock(0, 7)";
    for (EngineRunner in : List.of(first, shop, first.in("blog"))) {
      assertThat(in.run(take)).containsExactly("t,t");
    }
    assertThat(first.in("shop").run(take)).containsExactly("f,f");
  }

  @Test
  void analyzingOneLeavesTheStatisticsOfOthers() {
    EngineRunner shop = first.in("shop");
    shop.run("create table t (a int)");
    shop.run("insert into t select generate_series(1, 100)");
    assertThat(shop.maintenance().analyzeChanged()).isOne();

    first.run("analyze");

    assertThat(first.statistics().all()).hasSize(1);
  }

  @Test
  void theSchemaPublicCanBeDroppedAndMadeAgain() {
    migrate(first, "a");
    first.run("drop schema public cascade");
    fails(new EngineRunner(first.storage), "create table t ()", "3F000");

    first.run("create schema public");

    migrate(new EngineRunner(first.storage), "b");
    assertThat(first.run("table v")).containsExactly("1,b");
  }

  @Test
  void aSchemaIsMadeForTheRoleThatItsStatementNames() {
    first.run("create schema hers authorization alice");
    first.run("create schema authorization bob");

    first.as("alice").run("create table hers.t ()");
    first.as("bob").run("create table bob.t ()");
    fails(first.as("alice").in("shop"), "create schema authorization bob", "42501");
  }

  @Test
  void aCheckFollowsTheSchemaOfATypeThatItNames() {
    first.run("create schema kinds");
    first.run("create type kinds.mood as enum ('a')");
    first.run("create table t (m text check (m::kinds.mood = 'a'))");

    first.run("alter schema kinds rename to other");

    first.run("insert into t values ('a')");
  }

  @Test
  void onlySuperusersSeeWhatPasswordsAreCheckedWith() {
    first.run("alter role bob password 'secret'");
    assertThat(first.run("select left(rolpassword, 13) from pg_authid where rolname = 'bob'"))
        .containsExactly("SCRAM-SHA-256");
    fails(first.as("bob"), "table pg_authid", "42501");
    assertThat(first.as("bob").run("select has_table_privilege('pg_authid', 'select')"))
        .containsExactly("f");
  }

  @Test
  void whatNewerToolsOfPostgresqlSendIsTaken() {
    SessionRunner session = new SessionRunner();
    session.run(
        "set transaction_timeout = 0; vacuum pg_catalog.pg_class; vacuum (analyze) pg_catalog.pg_am");
    assertThat(session.run("select name from pg_available_extensions()")).contains("pgcrypto");
    assertThatThrownBy(() -> session.run("set transaction_timeout = '1s'"))
        .hasMessageContaining("not supported");
  }
}
