package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which of a transaction's writes a pushed-down scan sees.
@Tag("slow")
class OwnWritesPushdownTest {
  private static final SessionRunner SQL = new SessionRunner();
  private static final String TOTALS = "select count(*), sum(n) from t";
  private static final String JOINED = "select count(*), sum(t.n + u.n) from t join u using (id)";

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create table t (id int primary key, n int, note text);
        create table u (id int, line int, n int, note text, primary key (id, line));
        create table log (total bigint);
        insert into t select i, 1 from generate_series(1, 9000) i;
        insert into u select i, 0, 1 from generate_series(1, 9000) i
        """);
    SQL.run("analyze");
  }

  @AfterEach
  void rollBack() {
    SQL.run("rollback");
  }

  /// Returns the number of rows that the router has read for a query with this result.
  private static int read(String query, String expected) {
    SQL.storage.rowsRead.set(0);
    assertThat(SQL.run(query)).containsExactly(expected);
    return SQL.storage.rowsRead.get();
  }

  @Test
  void aCursorKeepsTheWritesBeforeItsDeclaration() {
    SQL.run("begin; update t set n = 2 where id % 3 = 0; declare c cursor for select n from t");
    assertThat(SQL.run("fetch 1000 from c")).hasSize(1_000);

    SQL.run("update t set n = 7; delete from t where id > 8000");

    assertThat(SQL.run("fetch all from c")).hasSize(8_000).containsOnly("1", "2");
  }

  @Test
  void aStatementDoesNotSeeItsOwnWrites() {
    SQL.run("begin; update t set n = 2 where id % 3 = 0");

    SQL.run("insert into t select id + 9000, n from t");
    assertThat(SQL.run("with gone as (delete from t where id % 2 = 0) " + TOTALS))
        .containsExactly("18000,24000");

    assertThat(SQL.run(TOTALS)).containsExactly("9000,12000");
  }

  @Test
  void aQueryDoesNotSeeTheWritesOfItsFunctions() {
    SQL.run(
        """
        begin;
        create function copy(at int) returns int language sql
          as 'insert into t values (at + 9000, 5) returning 1';
        update t set n = 2 where id % 3 = 0
        """);

    assertThat(SQL.run("select count(copy(id)), sum(n) from t")).containsExactly("9000,12000");
  }

  @Test
  void triggersSeeTheRowsBeforeOrAfterTheirStatement() {
    SQL.run(
        """
        begin;
        create function note() returns trigger language plpgsql
          as 'begin insert into log select sum(n) from t; return null; end';
        create trigger early before delete on t for each statement execute function note();
        create trigger late after delete on t for each statement execute function note();
        update t set n = 2 where id % 3 = 0;
        delete from t where id % 2 = 0
        """);

    assertThat(SQL.run("select total from log order by 1")).containsExactly("6000", "12000");
  }

  @Test
  void predicatesAreNotEvaluatedOnReplacedRows() {
    SQL.run("begin; update t set n = 2; update u set n = 2, note = repeat('x', 200)");

    assertThat(read("select count(*) from t where 1 / (n - 1) = 1", "9000")).isLessThan(700);
    assertThat(read(JOINED + " where 1 / (u.n - 1) <> 0", "9000,36000")).isZero();
  }

  @Test
  void ownRowsWithOutOfLineValuesAreRead() {
    SQL.run("begin; update t set note = repeat('x', 1500000) where id = 5000");

    assertThat(read("select sum(length(note)) from t", "1500000")).isLessThan(700);
    assertThat(SQL.run("select sum(length(t.note) + u.n) from t join u using (id)"))
        .containsExactly("1500001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into u select 5, i, -2 + sign(i), repeat('x', 1000) from generate_series(1, 900) i",
        "insert into u values (5, 1, -1, repeat('x', 900000))"
      })
  void theRouterJoinsIfTheWritesOfOneShardKeyDoNotFitIntoARequest(String insert) {
    SQL.run("begin; " + insert);

    assertThat(SQL.run("select sum(t.n + u.n) from t join u using (id)")).containsExactly("18000");
    List<String> plan = SQL.run("explain analyze " + JOINED);
    assertThat(plan).anyMatch(line -> line.contains("Given Up For: Join at Router"));
  }
}
