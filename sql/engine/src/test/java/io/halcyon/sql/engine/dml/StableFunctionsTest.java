package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A stable function never sees what its calling statement has written, whatever volatile functions
/// and triggers that statement has. The answers are those of PostgreSQL 15.
class StableFunctionsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createTables() {
    sql.run(
        """
        create table t (id int primary key, v int);
        create table source (id int primary key);
        create temporary table scratch (id int primary key);
        insert into t select generate_series(1, 5), 1;
        create function total() returns int stable language sql as 'select sum(v)::int from t';
        create function of(int) returns int stable language sql as 'select v from t where id = $1';
        create function nested(int) returns int stable language plpgsql as 'begin return of($1); end';
        create function scratches() returns int stable language plpgsql
          as 'begin return (select count(*) from scratch); end';
        create function add(int) returns int language sql as 'insert into t values ($1, 1) returning 0';
        create function remove(int) returns int language sql as 'delete from t where id = $1 returning 0';
        create function scratch(int) returns int language plpgsql
          as 'begin insert into scratch values ($1); return 0; end';
        create function zero() returns int language sql as 'select count(*)::int from source';
        create function current_total() returns int language plpgsql as 'begin return total(); end';
        create function added() returns trigger security definer language plpgsql
          as 'begin perform add(new.id); return new; end';
        create trigger added before insert on source for each row execute function added()
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          select add(i) + total() from generate_series(6, 8) i             | 5 5 5
          select add(i) + coalesce(of(i), -1) from generate_series(6, 8) i | -1 -1 -1
          select add(6) + coalesce(nested(6), -1)                          | -1
          select remove(1) + of(1)                                         | 1
          select scratch(1) + scratches()                                  | 0
          insert into source values (6), (7) returning total()             | 5 5
          insert into t select i, current_total() + total() from generate_series(6, 8) i returning v | 10 20 40
          update t set v = coalesce(of(id - 1), 0) + 1 + zero() returning v | 1 2 2 2 2
          select add(i) + of(1) from generate_series(6, 8) i               | 1 1 1
          select total() + add(6)                                          | 5
          select add(i) + current_total() + of(1) from generate_series(6, 7) i | 7 8
          select scratch(i) + total() from generate_series(1, 2) i         | 5 5
          update t set v = of(5) + 1 + zero() where id < 4 returning v     | 2 2 2
          update t set v = coalesce(of(id - 1), 0) + 1 returning v         | 1 2 2 2 2
          """)
  void itSeesTheRowsAsOfTheStatementsStart(String statement, String rows) {
    assertThat(String.join(" ", sql.run(statement))).isEqualTo(rows);
  }

  @Test
  void itSeesTheWritesOfEarlierStatements() {
    sql.run("begin; update t set v = 2");

    assertThat(sql.run("select scratch(1) + total()")).containsExactly("10");
  }

  @Test
  void aPolicyAdmitsNoRowByWhatItsStatementHasWritten() {
    sql.run(
        """
        create role clerk;
        grant select, insert on source, t to clerk;
        alter table source enable row level security;
        create policy listed on source using (of(id) = 1);
        set role clerk
        """);

    assertThat(sql.sqlState("insert into source values (6)")).isEqualTo("42501");
  }
}
