package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Pruning loses no row, and its cost does not grow with the partitions that it skips.
class PartitionPruningTest {
  private final SessionRunner sql = new SessionRunner();

  private void partitioned(String name, String key, List<String> bounds) {
    StringBuilder ddl =
        new StringBuilder(
            "create table %s (a int, b int, c int) partition by %s;".formatted(name, key));
    for (int i = 0; i < bounds.size(); i++) {
      ddl.append(
          "create table %1$s_%2$s (%3$s); alter table %1$s attach partition %1$s_%2$s %4$s;"
              .formatted(
                  name,
                  i,
                  i % 2 == 0 ? "a int, b int, c int" : "c int, a int, b int",
                  bounds.get(i).isEmpty() ? "default" : "for values " + bounds.get(i)));
    }
    sql.run(ddl + "create index on %s (a, b, c)".formatted(name));
  }

  @SeededTest(runs = 2)
  void partitionedTablesAnswerLikeAPlainOne(RandomGenerator random) {
    sql.run(
        "create table plain as with v as (select nullif(i, 7) i from generate_series(0, 7) i) select x.i a, y.i b, z.i c from v x, v y, v z");
    partitioned(
        "one",
        "range (a)",
        List.of("from (5) to (maxvalue)", "from (1) to (3)", "", "from (3) to (4)"));
    partitioned(
        "three",
        "range (a, b, c)",
        List.of(
            "from (minvalue, minvalue, minvalue) to (1, 3, 3)",
            "from (1, 3, 3) to (2, maxvalue, maxvalue)",
            "from (3, 2, minvalue) to (3, 5, 1)",
            "from (3, 5, 1) to (6, 0, maxvalue)",
            ""));
    partitioned("listed", "list (a)", List.of("in (1, 5)", "in (null, 2)", "", "in (6)"));
    partitioned(
        "hashed",
        "hash (a, b)",
        List.of(
            "with (modulus 2, remainder 0)",
            "with (modulus 4, remainder 1)",
            "with (modulus 4, remainder 3)"));
    List<String> tables = List.of("one", "three", "listed", "hashed");
    tables.forEach(table -> sql.run("insert into " + table + " table plain"));
    for (int i = 0; i < 150; i++) {
      String query =
          pick(
                  random,
                  "select count(*), sum(a * 100 + b * 10 + c) from # where ?",
                  "select * from # where ? order by a, b, c limit 70",
                  "select c from # where ? order by a desc, b desc, c desc limit 70")
              .replace(
                  "?",
                  conjunction(random)
                      + (random.nextInt(4) == 0 ? " or " + conjunction(random) : ""));
      List<String> expected = sql.run(query.replace("#", "plain"));
      tables.forEach(table ->
          assertThat(sql.run(query.replace("#", table)))
              .as("%s on %s", query, table)
              .isEqualTo(expected));
    }
  }

  private static String conjunction(RandomGenerator random) {
    return Stream.of("a", "b", "c")
        .limit(random.nextInt(1, 4))
        .map(column ->
            column
                + pick(
                        random,
                        " = %s",
                        " = %s",
                        " = (select %s::int8)",
                        " < %s",
                        " <= %s",
                        " > %s",
                        " >= %s",
                        " <> %s",
                        " > %s.5",
                        " between %s and %s",
                        " in (%s, %s, null)",
                        " is null",
                        " is not null")
                    .formatted(random.nextInt(7), random.nextInt(7)))
        .collect(Collectors.joining(" and "));
  }

  private static String pick(RandomGenerator random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private void ranges(String name, int count, int rowsEach) {
    partitioned(
        name,
        "range (a)",
        IntStream.range(0, count)
            .mapToObj(i -> "from (%s) to (%s)".formatted(i * rowsEach, (i + 1) * rowsEach))
            .toList());
    sql.run(
        "insert into %s select i, i %% 3, 1 from generate_series(0, %s) i"
            .formatted(name, count * rowsEach - 1));
  }

  /// Takes the least of a few runs, one of which may renew the catalog lease.
  private int requests(String statement) {
    return IntStream.range(0, 3)
        .map(_ -> {
          sql.storage.requestsOf.clear();
          sql.run(statement);
          return sql.storage.requestsOf.getOrDefault(Thread.currentThread(), 0);
        })
        .min()
        .orElseThrow();
  }

  @Test
  void aPrunedStatementMakesTheSameRequestsWithManyPartitions() {
    ranges("few", 5, 2);
    ranges("many", 150, 2);
    sql.run(
        "prepare of_few as select * from few where a = $1; prepare of_many as select * from many where a = $1");
    for (String statement :
        List.of(
            "select * from # where a between 3 and 6",
            "select * from # where a = (select 5)",
            "execute of_# (5)",
            "select * from (values (1), (7)) v (i) join # on a = i",
            "select a from # order by a limit 1",
            "update # set c = c + 1 where a = 4",
            "insert into # select * from # where a = 1")) {
      assertThat(requests(statement.replace("#", "many")))
          .as(statement)
          .isPositive()
          .isEqualTo(requests(statement.replace("#", "few")));
    }
    assertThat(requests("select * from many where c = 0")).isGreaterThanOrEqualTo(150);
    assertThat(sql.run("explain select * from many where a in (3, 4)").toString())
        .contains("(partitions: many_1, many_2)");
  }

  @Test
  void shardsAggregateAndRankLargePartitions() {
    ranges("t", 2, 3_000);
    sql.storage.evaluatedPages.clear();
    assertThat(sql.run("select b, sum(c), max(a) from t group by b order by b"))
        .containsExactly("0,2000,5997", "1,2000,5998", "2,2000,5999");
    assertThat(sql.run("select a from t order by b, a desc limit 2"))
        .containsExactly("5997", "5994");
    assertThat(sql.storage.evaluatedPages).isNotEmpty();
  }
}
