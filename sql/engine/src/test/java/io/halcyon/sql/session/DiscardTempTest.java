package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscardTempTest {
  private final SessionRunner session = new SessionRunner();

  @BeforeEach
  void createObjects() {
    session.run(
        """
        create temp table t (id serial primary key); insert into t default values;
        create temp view v as table t; create function pg_temp.f() returns int return 1
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reset all; discard temp",
        "begin read only; discard temp; commit",
        "discard temp; select 1",
        "begin; select 1; discard temp; select 1; commit",
        "begin isolation level read committed; discard temp; select 1; commit",
        "begin; create temp table u (a int) on commit delete rows; discard temp; commit"
      })
  void dropsEverythingInATransaction(String sql) {
    session.run(sql);

    assertThat(session.run("select count(*) from pg_class where relpersistence = 't'"))
        .containsExactly("0");
    assertThatThrownBy(() -> session.run("select pg_temp.f()")).hasMessageContaining("not exist");
    session.run("create temp table t (id serial primary key)");
    assertThat(session.run("table t")).isEmpty();
  }

  @Test
  void uncoversAPermanentTableAtOnce() {
    session.run("create table public.t (id int)");
    session.run("begin; discard temp; insert into t values (7); commit");
    assertThat(session.run("table public.t")).containsExactly("7");
  }

  @Test
  void leavesAnOpenCursorItsRows() {
    session.run("begin; declare c cursor for table t; discard temp");
    assertThat(session.run("fetch all c")).containsExactly("1");
  }

  @Test
  void isRolledBack() {
    session.run("begin; savepoint s; discard temp; rollback to s; commit");
    assertThatThrownBy(() -> session.run("discard temp; table t"))
        .hasMessageContaining("not exist");

    assertThat(session.run("table v")).containsExactly("1");
  }
}
