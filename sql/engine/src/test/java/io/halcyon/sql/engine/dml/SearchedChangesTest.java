package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Shards search for the rows that a statement changes, and it does what it would without them.
class SearchedChangesTest {
  private static EngineRunner filled(boolean evaluates) {
    EngineRunner sql = new EngineRunner();
    sql.run(
        "create table t (name text, id numeric, kind int, n int, parent int,"
            + " primary key (id, name), unique (n))");
    sql.run("insert into t select 'r' || i % 3, i, i % 100, i, i from generate_series(1, 2000) i");
    sql.run(
        "create table loose as select i as id, i % 100 as kind from generate_series(1, 2000) i");
    sql.storage.evaluates = evaluates;
    sql.storage.evaluatedPages.clear();
    return sql;
  }

  private static List<String> outcome(EngineRunner sql, String change) {
    List<String> seen = new ArrayList<>(sql.run(change).stream().sorted().toList());
    seen.addAll(sql.run("select * from t order by id, name"));
    seen.addAll(sql.run("select * from loose order by id"));
    sql.run("select bt_index_check(indexrelid) from pg_index where indrelid = 't'::regclass");
    return seen;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update t set n = -n where kind = 7 returning *",
        "update t set id = id + 1000.5 where kind = 7 returning id",
        "update t set kind = 7 where kind in (7, 8) and id > 100 returning id",
        "delete from t where kind = 7 or n = 2000 returning n",
        "delete from t where kind = 700 returning n",
        "delete from t where id > 1000 and kind = 1 or id > 1500 returning n",
        "delete from loose where kind = 7 returning id",
        "delete from t where kind in (select id from loose where id < 3) returning n",
        "update t set n = -l.id from loose l where l.id = t.n and t.kind = 7 returning t.n",
        "with gone as (delete from t where kind = 7 returning n) select count(*) from gone, t",
      })
  void theSameRowsAreChanged(String change) {
    assertThat(outcome(filled(true), change)).isEqualTo(outcome(filled(false), change));
  }

  @Test
  void fewRowsComeToTheRouter() {
    EngineRunner there = filled(true);
    EngineRunner here = filled(false);
    there.storage.requests.set(0);
    here.storage.requests.set(0);

    there.run("delete from t where kind = 7");
    here.run("delete from t where kind = 7");

    assertThat(there.storage.evaluatedPages).isNotEmpty();
    assertThat(there.storage.requests.get()).isLessThan(here.storage.requests.get() / 2);
  }

  @Test
  void shardsAreLeftAloneWhereMostRowsWouldBeReadTwice() {
    EngineRunner sql = filled(true);
    sql.run("delete from t where kind > 7");
    assertThat(sql.storage.evaluatedPages).isEmpty();
  }
}
