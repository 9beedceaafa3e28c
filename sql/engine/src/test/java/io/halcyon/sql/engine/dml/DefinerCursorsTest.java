package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cursor that passes into or out of a `SECURITY DEFINER` function gives its holder nothing of
/// the function's owner.
class DefinerCursorsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createFunctions() {
    sql.run(
        """
        create role keeper; create role guest;
        create schema keeper authorization keeper; create schema guest authorization guest;
        grant usage on schema keeper, guest to public;
        set role keeper;
        create table notes as values ('keeper'), ('guest');
        create function which() returns text language sql as $$select 'own'$$;
        create function indirect() returns text language plpgsql as 'begin return which(); end';
        create function opened(query text) returns refcursor security definer set search_path = keeper
          language plpgsql as $$declare c refcursor := 'c'; begin open c for execute query; return c; end$$;
        create function ddl() returns text security definer set search_path = keeper
          language plpgsql as 'begin create temp table scratch (); return which(); end';
        reset role; set role guest; set search_path = guest;
        create function which() returns text language sql as $$select 'foreign'$$;
        create function fetched() returns text security definer set search_path = guest
          language plpgsql as $$declare c refcursor := 'c'; v text; begin fetch c into v; return v; end$$;
        begin
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fetch c", "select fetched()"})
  void theFunctionsOfAReturnedCursorKeepItsSearchPath(String fetch) {
    sql.run("select keeper.opened('select indirect() from notes')");

    assertThat(sql.run(fetch)).containsExactly("own");
  }

  @Test
  void aCallersCursorChangesNoSettingOfTheFunction() {
    sql.run("declare c cursor for select set_config('search_path', 'guest', true) from pg_am");

    assertThat(sql.run("select keeper.ddl()")).containsExactly("own");
  }

  @ParameterizedTest
  @ValueSource(strings = {"fetch c", "select fetched()", "select keeper.ddl(); fetch c"})
  void aReturnedCursorIsItsHolders(String fetch) {
    sql.run("select keeper.opened('select * from notes where column1 = current_user')");

    assertThat(sql.run(fetch)).last().isEqualTo("guest");
  }
}
