package io.halcyon.sql.ddl.routine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Users' objects with the names of an extension's, in cases that PostgreSQL does not have.
class ExtensionNamesakesTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createRoles() {
    sql.run("create role plain; create role other; grant create on schema public to plain");
  }

  private void asPlain(String statements) {
    sql.run("set role plain");
    sql.run(statements);
    sql.run("reset role");
  }

  @Test
  void aCreatedExtensionWinsInItsSchema() {
    asPlain(
        """
        create domain citext as text;
        create view pg_stat_statements as select 1 as own;
        create function digest(text, text) returns bytea return 'own'::bytea;
        create function soundex(text, int default 0) returns text return 'own';
        create function nlevel(ltree) returns int return 7;
        create function l1_distance(vector, vector) returns float8 return 7;
        create function yes(text, text) returns bool return true;
        create operator % (leftarg = text, rightarg = text, function = yes)
        """);
    for (String name :
        "citext pg_stat_statements pgcrypto fuzzystrmatch ltree vector pg_trgm".split(" ", -1)) {
      sql.run("create extension " + name);
    }
    assertThat(sql.sqlState("create domain lquery as text")).isEqualTo("42710");
    for (String role : new String[] {"none", "other"}) {
      sql.run("set role " + role);
      for (String schema : new String[] {"", "public."}) {
        String query =
            """
            select 'A'::@citext = 'a' a, length(@digest('a'::text, 'md5')), @soundex('a'::text),
              @nlevel('a.b'::ltree), @l1_distance('[1]'::vector, '[3]'::vector),
              'a'::text operator(@%) 'b'::text b,
              (select count(calls) from @pg_stat_statements where false)
            """
                .replace("@", schema);
        assertThat(sql.run(query)).containsExactly("t,16,A000,2,2,f,0");
        sql.run("create or replace temp view %s_view as %s".formatted(role, query));
        assertThat(sql.run("table %s_view".formatted(role))).containsExactly("t,16,A000,2,2,f,0");
      }
    }
  }

  @Test
  void anUntrustedTypeOrViewNeedsItsSchema() {
    sql.run(
        """
        create function declares() returns bool language plpgsql security definer
          as $$ declare v citext := 'A'; begin return v = 'a'; end $$;
        create function casts() returns bool language sql immutable
          as $$ select 'A'::citext = 'a' $$;
        create function reads() returns void language plpgsql security definer
          as $$ begin perform from pg_stat_statements; end $$;
        create function creates() returns void language plpgsql security definer
          as $$ begin create table made (c citext); end $$;
        create table checked (n int check (casts()))
        """);
    asPlain(
        """
        create domain citext as text; create domain soundex as text;
        create view pg_stat_statements as select 1 as own;
        create function own() returns bool language sql as $$ select 'A'::citext = 'a' $$
        """);
    for (String each :
        new String[] {
          "select 'a'::citext",
          "select '{a}'::_citext",
          "select citext('a')",
          "select soundex('a')",
          "create table t (c citext)",
          "table pg_stat_statements",
          "insert into checked values (1)"
        }) {
      assertThat(sql.sqlState(each)).as(each).isEqualTo("42501");
    }
    assertThat(sql.run("select 'A'::public.citext = 'a', own(), * from public.pg_stat_statements"))
        .containsExactly("f,f,1");
    sql.run("set role other");
    assertThat(sql.run("select 'A'::citext = 'a'")).containsExactly("f");
    for (String each : new String[] {"declares", "casts", "reads", "creates"}) {
      assertThat(sql.sqlState("select %s()".formatted(each))).as(each).isEqualTo("42501");
    }
  }

  @Test
  void aCallersTemporaryViewIsNotReadByADefiner() {
    sql.run(
        """
        create function reads() returns void language plpgsql security definer
          set search_path = pg_catalog, pg_temp as $$ begin perform from pg_stat_statements; end $$;
        create temp view pg_stat_statements as select 1 as own
        """);
    assertThat(sql.run("table pg_stat_statements")).containsExactly("1");
    sql.run("drop view pg_stat_statements");
    sql.run("set role other; create temp view pg_stat_statements as select 2 as own");
    assertThat(sql.sqlState("select reads()")).isEqualTo("42501");
  }

  @Test
  void anUntrustedFunctionTakesOnlyTheCallsThatNoExtensionAccepts() {
    sql.run(
        """
        create function levels() returns int language sql security definer
          as $$ select nlevel('a.b') $$;
        create function hashed() returns int language sql security definer
          as $$ select length(digest('a'::text, 'md5')) $$
        """);
    asPlain(
        """
        create function digest(anyelement, text) returns bytea language sql as 'select null::bytea';
        create function nlevel(text) returns int return 7;
        create function ltree(text) returns int return 7;
        create function similarity(text, text) returns real return 7;
        create function difference(int, int) returns int return 7
        """);
    for (String each :
        new String[] {
          "select digest('a'::text, 'md5')",
          "select ltree('a'::text)",
          "create table t (n int default nlevel('a'))",
          "create operator ~~~ (leftarg = text, rightarg = text, function = similarity)"
        }) {
      assertThat(sql.sqlState(each)).as(each).isEqualTo("42501");
    }
    assertThat(sql.run("select public.nlevel('a'), difference(1, 2)")).containsExactly("7,7");
    sql.run("set role other");
    assertThat(sql.run("select nlevel('a'), hashed()")).containsExactly("7,16");
    assertThat(sql.sqlState("select levels()")).isEqualTo("42501");
  }

  @Test
  void theNamesInTheFunctionOfAnIndexKeepTheirMeaning() {
    sql.run(
        """
        create function soundex(text) returns text immutable return 'own';
        create function yes(text, text) returns bool immutable return true;
        create operator % (leftarg = text, rightarg = text, function = yes);
        create domain ltree as text; create domain spare as text;
        create function keyed(a text) returns text language sql immutable
          as $$ select soundex(a) || (a % a) || a::ltree::text || (a::citext = 'A') $$;
        create table t (a text); create index on t (keyed(a)); insert into t values ('a')
        """);
    for (String each :
        new String[] {
          "create extension fuzzystrmatch",
          "create extension pg_trgm",
          "create extension ltree",
          "create domain citext as text",
          "alter domain spare rename to citext",
          "alter domain ltree owner to plain"
        }) {
      assertThat(sql.sqlState(each)).as(each).isEqualTo("2BP01");
    }
    sql.run("create extension citext; create extension hstore");
  }

  @Test
  void aBodyIsNotCapturedThroughTheDefaultSchemaOfExtensions() {
    sql.run("create schema app authorization plain");
    for (String schema : new String[] {"public", "app"}) {
      asPlain(
          """
          create domain @.citext as text;
          create view @.pg_stat_statements as select 1 as own;
          create function @.soundex(text) returns text return 'own';
          create function @.yes(text, text) returns bool return true;
          create operator @.% (leftarg = text, rightarg = text, function = @.yes)
          """
              .replace("@", schema));
    }
    for (String each :
        new String[] {
          "'a'::@.citext",
          "from @.pg_stat_statements",
          "@.soundex('a')",
          "'a'::text operator(@.%) 'b'::text"
        }) {
      String create =
          """
          create or replace function f() returns void language plpgsql security definer
            set search_path = '' as $$ begin perform %s; end $$
          """
              .formatted(each);
      sql.run(create.replace("@", "public"));
      assertThat(sql.sqlState("select f()")).as(each).isEqualTo("42501");
      sql.run(create.replace("@", "app"));
      assertThat(sql.sqlState("select f()")).as(each).isNull();
    }
    sql.run(
        """
        create view v as select 'A'::public.citext = 'a' a, public.soundex('a'),
          'a'::text operator(public.%) 'b'::text b, own from public.pg_stat_statements;
        create function reads() returns setof v language sql as 'table v'
        """);
    assertThat(sql.run("select * from reads()")).containsExactly("f,own,t,1");
  }
}
