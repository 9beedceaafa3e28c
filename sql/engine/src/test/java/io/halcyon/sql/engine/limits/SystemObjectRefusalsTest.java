package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What PostgreSQL can do with an object that exists is refused by name, and never skipped or
/// reported as missing.
class SystemObjectRefusalsTest {
  private final SessionRunner session = new SessionRunner();

  SystemObjectRefusalsTest() {
    session.run(
        """
        create role clerk;
        create table person (name text);
        insert into person values ('ann');
        create index by_name on person (name);
        create function place() returns trigger language plpgsql as 'begin raise info ''%'', old.ctid; return old; end';
        create trigger place before delete on person for each row execute function place()
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          revoke select on pg_class from public | system relation pg_class
          grant select on pg_authid to clerk | system relation pg_authid
          grant update on pg_settings to clerk | system relation pg_settings
          grant select on pg_class to clerk with grant option | system relation pg_class
          grant select on all tables in schema pg_catalog to clerk | all tables in schema pg_catalog
          grant all on schema information_schema to clerk | schema information_schema
          revoke execute on function gen_salt(text) from public | gen_salt
          alter table if exists by_name add size int | on an index
          alter table by_name rename name to other | of an index
          create table names (name information_schema.sql_identifier) | outside a cast
          create type link as (r regclass); create view linked as select '(person)'::link | names of objects
          delete from person | ctid
          """)
  void isRefused(String sql, String named) {
    assertThat(session.ask(sql).lines().getFirst()).startsWith("! 0A000").contains(named);
  }

  @Test
  void aPlainRoleNeitherRenamesAnothersIndexNorGrantsOnTheCatalogs() {
    session.run("set role clerk");

    assertThat(session.sqlState("alter table by_name rename to mine")).isEqualTo("42501");
    session.run("grant select on pg_class to clerk");
    assertThat(session.notices).singleElement().asString().contains("no privileges were granted");
  }
}
