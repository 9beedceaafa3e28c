package io.halcyon.sql.engine.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What of extensions and nested types has no counterpart in PostgreSQL to be recorded from.
class ExtensionsAndTypesTest {
  private static final String EXTENSIONS =
      "select extname, extnamespace::regnamespace from pg_extension where extname <> 'plpgsql'";

  private final SessionRunner sql = new SessionRunner();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          create table u (c citext[])                                              | citext,public
          create table u (id uuid default ext.uuid_generate_v4())                  | uuid-ossp,ext
          create function f() returns bytea return digest('a', 'md5')              | pgcrypto,public
          create view v as select from t where s % 'a'                             | pg_trgm,public
          create index on t using gin (s gin_trgm_ops)                             | pg_trgm,public
          create index on t using gin (n)                                          | btree_gin,public
          alter table t add exclude using gist (n with =, r with &&)               | btree_gist,public
          """)
  void anExtensionThatIsUsedIsListed(String use, String listed) {
    sql.run(
        "create schema ext; create table t (n int check (n % 2 = 0), s text default 'digest(', r int4range)");
    assertThat(sql.run(EXTENSIONS)).isEmpty();

    sql.run(use);

    assertThat(sql.run(EXTENSIONS)).containsExactly(listed);
  }

  @Test
  void anExtensionIsNotedOnlyWhereItsUserMayCreate() {
    sql.run(
        "create role guest; create schema open; grant create on schema open to guest; set role guest");

    sql.run("create extension citext schema public; create extension pgcrypto schema open");

    assertThat(sql.run(EXTENSIONS)).containsExactly("pgcrypto,open");
  }

  @Test
  void whereASequenceStandsIsShownToWhoMayReadIt() {
    sql.run(
        "create sequence hidden; create sequence shown; select nextval('hidden'), nextval('shown')");
    sql.run("create role guest; grant usage on shown to guest; set role guest");

    assertThat(sql.run("select sequencename, last_value from pg_sequences order by 1"))
        .containsExactly("hidden,NULL", "shown,1");
  }
}
