package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Nothing shows of the key that a table without one is given, nor of the stored value that goes
/// with a row that is changed. The answers are PostgreSQL's.
class HiddenColumnsTest {
  private final EngineRunner engine = new EngineRunner();

  @BeforeEach
  void make() {
    engine.run("create table t (x int)");
    engine.run("insert into t values (1), (1)");
    engine.run("alter table t add y text default 'y'");
  }

  @Test
  void inWholeRows() {
    assertThat(engine.run("select distinct t from t")).containsExactly("(1,y)");
    assertThat(engine.run("insert into t values (2) returning row_to_json(t)"))
        .containsExactly("{\"x\":2,\"y\":\"y\"}");
    assertThat(engine.run("update t set y = t::text where x = 2 returning y"))
        .containsExactly("(2,y)");
  }

  @Test
  void whereAnUpsertComparesRows() {
    engine.run("create table u (id int primary key, v text)");
    String upsert =
        """
        insert into u values (1, '%s') on conflict (id) do update set v = excluded.v
        where u.* is distinct from excluded.* returning u
        """;
    assertThat(engine.run(upsert.formatted("a"))).containsExactly("(1,a)");
    assertThat(engine.run(upsert.formatted("a"))).isEmpty();
    assertThat(engine.run(upsert.formatted("b"))).containsExactly("(1,b)");
  }

  @Test
  void underOtherNamesOfColumns() {
    assertThat(engine.run("select distinct b, * from t q (a, b)")).containsExactly("y,1,y");
  }

  @Test
  void amongTheColumnsOfAnOuterQuery() {
    assertThat(engine.run("select distinct q.* from t, lateral (select t.*) q"))
        .containsExactly("1,y");
  }

  @Test
  void asTheNameOfARelation() {
    engine.run("create table t_rows (n int)");
  }

  @Test
  void butARowOfNullsIsNoMissingRow() {
    engine.run("create table nulls as select null::int n");
    assertThat(engine.run("select distinct o from t left join nulls o on true"))
        .containsExactly("()");
    assertThat(engine.run("select distinct o from t left join nulls o on false"))
        .containsExactly("NULL");
  }
}
