package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Keys merge some unequal values, which no query and no constraint may notice in silence.
class LossyKeysTest {
  private static final List<String> CHARACTERS = List.of("a", "b", " ", "\t", "\n", "\1", "\u2003");
  private static final List<String> PREDICATES =
      List.of(
          "true",
          "k = $",
          "k in ($, $)",
          "k < $",
          "k <= $",
          "k > $",
          "k >= $",
          "k between $ and $",
          "k = $ and id > 9",
          "(k, id) > ($, 9)",
          "(k, id) <= ($, 9)");
  private static final List<String> QUERIES =
      List.of(
          "select id from @ where ? order by id",
          "select id from @ where ? order by k, id",
          "select id from @ where ? order by k desc, id desc",
          "select id from @ where ? order by k, id limit 3",
          "select id from @ where ? order by k desc, id desc limit 3",
          "select id from @ where ? order by k, id limit 2 offset 2 for update",
          "select id from @ where ? order by id limit 1",
          "select min(k) = $, max(k) > $, count(distinct k) from @ where ?",
          "select (select min(k) from @ where ?) = (select min(k) from bare where ?)",
          "select (select max(k) from @ where ?) = (select max(k) from bare where ?)",
          "select count(*), min(id) from @ where ? group by k order by 2",
          "select count(*) from (select distinct k from @ where ?) d",
          "select distinct on (k) id from @ where ? order by k, id",
          "select id, rank() over (order by k) from @ where ? order by id",
          "select n, id from (select id as n, k as j from bare where id < 3) b join @ on k = j order by 1, 2",
          "select n, (select id from @ where k = j order by id limit 1) from (select id as n, k as j from bare) b order by 1");

  private final SessionRunner sql = new SessionRunner();

  @SeededTest(runs = 20)
  void indexesOfPaddedTextsChangeNoResult(RandomGenerator random) {
    compare(random, random.nextBoolean() ? "char(3)" : "bpchar");
  }

  @SeededTest(runs = 20)
  void indexesOfArraysChangeNoResult(RandomGenerator random) {
    compare(random, random.nextBoolean() ? "int[]" : "char(3)[]");
  }

  private static void compare(RandomGenerator random, String type) {
    SessionRunner sql = new SessionRunner();
    sql.run(
        """
        create table bare (id int, k $); create table keyed (id int, k $, primary key (k, id));
        create table indexed (id int primary key, k $); create index on indexed (k);
        create table falling (id int primary key, k $); create index on falling (k desc, id desc);
        create table parted (id int, k $, primary key (k, id)) partition by hash (id);
        create table even partition of parted for values with (modulus 2, remainder 0);
        create table odd partition of parted for values with (modulus 2, remainder 1)
        """
            .replace("$", type));
    for (int id = 0; id < 30; id++) {
      sql.run("insert into bare values (%d, %s)".formatted(id, value(random, type)));
    }
    List<String> tables = List.of("keyed", "indexed", "falling", "parted");
    tables.forEach(table -> sql.run("insert into %s table bare".formatted(table)));
    for (int i = 0; i < 60; i++) {
      String predicate = withValues(pick(random, PREDICATES), random, type);
      String query = withValues(pick(random, QUERIES), random, type).replace("?", predicate);
      List<String> expected = sql.run(query.replace("@", "bare"));
      for (String table : tables) {
        String indexed = query.replace("@", table);
        assertThat(sql.run(indexed)).as(indexed).isEqualTo(expected);
      }
    }
  }

  private static String withValues(String text, RandomGenerator random, String type) {
    String result = text;
    while (result.contains("$")) {
      result = result.replaceFirst("\\$", value(random, type));
    }
    return result;
  }

  private static String value(RandomGenerator random, String type) {
    int first = random.nextInt(3);
    String text =
        switch (type) {
          case "int[]" -> "[%d:%d]={1,%d}".formatted(first, first + 1, random.nextInt(3));
          case "char(3)[]" -> "[%d:%d]={\"%s\"}".formatted(first, first, text(random));
          default -> text(random);
        };
    return "'%s'::%s".formatted(text, type);
  }

  private static String text(RandomGenerator random) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextInt(4); left > 0; left--) {
      text.append(pick(random, CHARACTERS));
    }
    return text.toString();
  }

  private static String pick(RandomGenerator random, List<String> all) {
    return all.get(random.nextInt(all.size()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          char(3) primary key | 'a' | E'a\\t'
          char(3) unique | E'a\\n' | 'a'
          int[] primary key | '{1}' | '[0:0]={1}'
          int[] unique | '[0:0]={1}' | '{1}'
          """)
  void anUnequalValueIsNoDuplicateAndNoParent(String column, String stored, String other) {
    sql.run("create table t (k %s, v int); insert into t values (%s, 0)".formatted(column, stored));
    sql.run("create table child (k %s references t (k))".formatted(column.split(" ", -1)[0]));

    String insert = "insert into t values (%s, 1)";
    assertThat(sql.sqlState(insert.formatted(stored))).isEqualTo("23505");
    for (String clause :
        List.of("", " on conflict do nothing", " on conflict (k) do update set v = 1")) {
      assertThat(sql.sqlState(insert.formatted(other) + clause)).as(clause).isEqualTo("0A000");
    }
    assertThat(sql.sqlState("insert into child values (%s)".formatted(other))).isEqualTo("23503");
    sql.run("insert into child values (%s)".formatted(stored));
    assertThat(sql.sqlState("update t set k = " + other)).isEqualTo("23503");
    sql.run("update t set v = 1 where k = " + other);
    sql.run("delete from t where k = " + other);
    assertThat(sql.run("select v from t")).containsExactly("0");
  }

  @Test
  void theFirstRowsOfOrdinaryKeysAreFoundWithoutAFullScan() {
    sql.run("create table t (k char(4) primary key)");
    sql.run("insert into t select n from generate_series(1000, 2999) n");
    sql.storage.rowsRead.set(0);

    assertThat(sql.run("select k from t where k > '2000' order by k limit 1"))
        .containsExactly("2001");
    assertThat(sql.run("select max(k) from t")).containsExactly("2999");
    assertThat(sql.storage.rowsRead.get()).isLessThan(200);
  }
}
