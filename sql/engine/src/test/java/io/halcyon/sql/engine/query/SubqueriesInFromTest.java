package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is computed of a subquery, a view or a `WITH` query, and in which order.
class SubqueriesInFromTest {
  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void table() {
    sql.block(
        "create table t (id int primary key, v text)",
        "insert into t values (0, 'none'), (1, '7'), (2, '3')",
        "create sequence s");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id from (select * from t where v ~ '^[0-9]+$') x where v::int > 5",
        "select count(*) from (select * from t where v ~ '^[0-9]+$') x where v::int > 5",
        "with x as materialized (select t.* from t join (select '7' union select '3') n (v) on n.v = t.v || '') select id from x where v::int > 5",
        "select id from (select id, 1 / id, (select id from t) from t) x (id, a, b) where id = 0 union select 1 order by 1 desc limit 1",
        "select count(*) - 2 from (select v::int from t order by id) x"
      })
  void whatItLeavesOutOrNobodyLooksAtCannotFail(String query) {
    assertThat(sql.run(query)).containsExactly("1");
  }

  @Test
  void aColumnWithEffectsIsComputedThoughNobodyLooksAtIt() {
    sql.run("select count(*) from (select nextval('s') from t) x");

    assertThat(sql.run("select nextval('s')")).containsExactly("4");
  }

  @Test
  void aQueryWithEffectsIsRunOnceThoughItIsNotMaterialized() {
    assertThat(sql.run("with n as not materialized (select nextval('s')) select * from n a, n b"))
        .containsExactly("1,1");
  }

  @Test
  void theRowsOfALateralJoinAreInsertedInFewRequests() {
    int before = sql.storage.requests.get();

    sql.run(
        "insert into t select i, x from generate_series(10, 3000) i, unnest(array['v' || i]) x");

    assertThat(sql.storage.requests.get() - before).isLessThan(30);
  }

  /// Looked at for each of its elements, it would take hours.
  @Test
  void aLongArrayIsCarriedAlongWithItsElements() {
    assertThat(
            sql.run(
                "select count(a[i]) from (select array(select generate_series(1, 300000)) a) x,"
                    + " generate_subscripts(a, 1) i"))
        .containsExactly("300000");
  }
}
