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
}
