package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A cursor returns no row whose function's writes have been undone before it is fetched.
class WritingCursorsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createTables() {
    sql.run(
        """
        create table t (id int primary key);
        create table log (id int primary key);
        insert into t select generate_series(1, 3);
        create function w(int) returns int language sql as 'insert into log values ($1) returning id'
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create table other (id int); rollback to s",
        "create table other (id int); release s",
        "alter table t add v int; delete from t; rollback to s",
        "release s; truncate t; savepoint s; drop table t; rollback to s"
      })
  void everyFetchedRowHasItsWrite(String between) {
    sql.run("begin; declare c cursor for select w(id) from t; fetch c; savepoint s; " + between);

    assertThat(sql.run("fetch all c")).containsExactly("2", "3");
    assertThat(sql.run("table log")).containsExactly("1", "2", "3");
  }

  @Test
  void alsoInALoopWithExceptionBlocks() {
    sql.run(
        """
        do $$ declare i int; begin
          for i in select w(g) from generate_series(1, 30) g loop
            begin create temp table other (id int); exception when duplicate_table then null; end;
          end loop;
        end $$\
        """);

    assertThat(sql.run("select count(*) from log")).containsExactly("30");
  }

  /// PostgreSQL refuses the DDL instead.
  @ParameterizedTest
  @CsvSource({"t, truncate t", "t, drop table t", "scratch, truncate scratch", "p, truncate p1"})
  void itFailsIfItsTableIsAltered(String table, String ddl) {
    sql.run(
        """
        create temp table scratch as table t;
        create table p (id int primary key) partition by hash (id);
        create table p1 partition of p for values with (modulus 1, remainder 0);
        insert into p table t\
        """);
    sql.run("begin; declare c cursor for select w(id) from " + table + "; savepoint s; " + ddl);

    assertThat(sql.sqlState("fetch c")).isEqualTo("55006");
  }
}
