package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Row comparisons bound the keys of an index by all their columns.
class KeysetBoundTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "index on t (g, a, b)",
        "index on t (g, a desc, b desc)",
        "index on t (g, a, b desc)",
        "index on t (g, a nulls first, b nulls first) with (local)",
        "unique index on t (g, a, b)",
        "index on t (g, a)"
      })
  void theyFindWhatAFullScanFinds(String index) {
    SessionRunner sql = new SessionRunner();
    sql.run(
        """
        create table plain as select i as id, i % 2 as g, nullif(i % 5, 4) as a, nullif(i % 7, 6) as b
          from generate_series(1, 70) i;
        create table t (like plain, primary key (id));
        insert into t table plain;
        """);
    sql.run("create " + index);
    for (String operator : List.of("<", "<=", ">", ">=")) {
      for (String comparison :
          List.of(
              "(a, b) ? (2, 3)",
              "(2, 3) ? (a, b)",
              "(a, 3) ? (2, b)",
              "(a, b) ? (2, null)",
              "(a, b) ? (2, 5000000000)",
              "(a, b) ? (2, 2.5)",
              "(a, id) ? (2, 17)",
              "(a, b, id) ? (2, 3, 17)",
              "(a, b, -id) ? (2, 3, -20)",
              "(a, b, -id) ? (2, 3, 0)",
              "a between 3 and 9 and (a, b) ? (2, 3)")) {
        String rest =
            " where g = 1 and " + comparison.replace("?", operator) + " order by a, b, id";
        assertThat(sql.run("select id from t" + rest))
            .as(rest)
            .isEqualTo(sql.run("select id from plain" + rest));
      }
    }
  }
}
