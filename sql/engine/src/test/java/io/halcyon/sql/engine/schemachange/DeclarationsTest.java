package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What PostgreSQL refuses to declare, with its codes.
class DeclarationsTest {
  @ParameterizedTest
  @CsvSource({
    "a int null not null, 42601",
    "a int default 1 default 2, 42601",
    "a serial default 2, 42601",
    "a int generated always as identity default 2, 42601",
    "a int generated always as (1) stored default 2, 42601",
    "a int generated always as identity null, 42601",
    "a text generated always as identity, 22023",
    "a serial[], 0A000",
    "a int constraint other unique, 42P07",
    "a int constraint other_pkey primary key, 42P07",
    "a int constraint t unique, 42P07",
  })
  void whatContradictsItselfOrAnotherIsRefused(String column, String state) {
    EngineRunner engine = new EngineRunner();
    engine.run("create table other (id int primary key)");
    assertThatThrownBy(() -> engine.run("create table t (" + column + ")"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  @ParameterizedTest
  @CsvSource({
    "alter table t rename constraint low to high, 42710",
    "alter table t rename constraint t_pkey to other, 42P07",
    "alter index t_pkey rename to low, 42710",
    "create table n (a int generated always as identity (sequence name n)), 42P07",
    "alter schema s rename to pg_temp, 42939",
    "create schema information_schema, 42P06",
    "create sequence q as smallint maxvalue 100000, 22023",
    "create sequence q as text, 22023",
  })
  void namesStayUniqueAndSequencesInRange(String sql, String state) {
    EngineRunner engine = new EngineRunner();
    engine.run("create schema s");
    engine.run("create table other (id int)");
    engine.run(
        "create table t (a int primary key constraint low check (a > 0) constraint high check (a < 9))");
    assertThatThrownBy(() -> engine.run(sql))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  @Test
  void allNewValuesAreComputedFromTheRowAsItWas() {
    EngineRunner engine = new EngineRunner();
    engine.run("create table t as select 2 a, 1 b");
    engine.run("alter table t alter a type int using b, alter b type int using a");
    engine.run("alter table t alter a type text using b, alter b type text using b + 1");
    assertThat(engine.run("table t")).containsExactly("2,3");
  }

  @Test
  void aNewSequenceBeginsWhereRestartSays() {
    EngineRunner engine = new EngineRunner();
    engine.run("create sequence q restart 5");
    assertThat(engine.run("select nextval('q')")).containsExactly("5");
  }
}
