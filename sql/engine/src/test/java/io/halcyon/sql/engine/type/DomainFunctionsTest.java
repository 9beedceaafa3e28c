package io.halcyon.sql.engine.type;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Domains whose checks call functions, where recorded answers cannot show them.
class DomainFunctionsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createDomains() {
    sql.run(
        """
        create function allowed(text) returns boolean language sql as $$ select $1 <> 'x' $$;
        create domain label as text check (allowed(value)); create domain title as label;
        create type named as (l label)
        """);
  }

  private String copy(String table, String line) {
    sql.toCopy.clear();
    sql.toCopy.add(line.getBytes(UTF_8));
    return String.valueOf(sql.sqlState("copy %s from stdin".formatted(table)));
  }

  @Test
  void copyChecksColumns() {
    sql.run("create table t (t title, a title[])");

    assertThat(copy("t", "x\t{a}\n")).isEqualTo("23514");
    assertThat(copy("t", "a\t{x}\n")).isEqualTo("23514");
    var _ = copy("t", "a\t{a}\n");
    assertThat(sql.run("select t from t")).containsExactly("a");
  }

  @Test
  void copyChecksFields() {
    sql.run("create table t (n named)");

    assertThat(copy("t", "(x)\n")).isEqualTo("23514");
    var _ = copy("t", "(a)\n");
    assertThat(sql.run("select n from t")).containsExactly("(a)");
  }

  @Test
  void theChecksThatAnIndexObservesCannotChange() {
    sql.run(
        """
        create function tried(s text) returns text immutable language plpgsql as $$
          begin return s::title; exception when check_violation then return null; end $$;
        create table t (s text); create index on t (tried(s))
        """);

    assertThat(
            sql.sqlState(
                "create or replace function allowed(text) returns boolean language sql as 'select true'"))
        .isEqualTo("2BP01");
  }

  @Test
  void theChecksOfBoundsInAKeyCannotReadTables() {
    sql.run(
        """
        create table secret (n int);
        create function peeks(int) returns boolean immutable language plpgsql as $$
          begin return not exists (select from secret); end $$;
        create domain bound as int check (peeks(value));
        create domain indirect as int check (value::bound > 0);
        create type span as range (subtype = indirect);
        create table direct (n int); create index on direct (peeks(n));
        create table t (n int); create index on t (span(n, n + 1))
        """);

    assertThat(sql.sqlState("insert into t values (1)"))
        .isNotNull()
        .isEqualTo(sql.sqlState("insert into direct values (1)"));
  }

  @Test
  void aCheckCannotCastToItsOwnDomain() {
    sql.run("create domain other as text check (value::label is not null)");

    for (String type : new String[] {"label", "title", "other"}) {
      assertThat(sql.sqlState("alter domain label add check (value::%s <> '')".formatted(type)))
          .isEqualTo("0A000");
    }
  }
}
