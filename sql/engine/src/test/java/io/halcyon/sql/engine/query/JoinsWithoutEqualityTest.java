package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.EngineRunner;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Joins by `<`, `OR` and `= ANY` answer as they do if every pair is tried, without trying them.
@Tag("slow")
class JoinsWithoutEqualityTest {
  private static final EngineRunner SQL = new EngineRunner();
  private static final EngineRunner LARGE = new EngineRunner();

  @BeforeAll
  static void tables() {
    for (String table : List.of("l", "r")) {
      int m = table.equals("l") ? 7 : 11;
      SQL.run(
          ("create table %s as select i id, nullif(i * %d %% 53, 5) a,"
                  + " nullif(i * %2$d %% 53 + i %% 9 - 2, 7)::bigint b from generate_series(1, 120) i")
              .formatted(table, m));
    }
    LARGE.run("create table many (id int primary key, at timestamptz)");
    LARGE.run(
        "insert into many select i, timestamptz '2024-01-01Z' + i * interval '1 min'"
            + " from generate_series(1, 30000) i");
    LARGE.run("create index on many (at)");
    LARGE.run("analyze");
  }

  private static String any(RandomGenerator random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String comparison(RandomGenerator random) {
    String[] forms = {
      "%s",
      "%s / 4.0",
      "%s::text",
      "nullif(%s, 9)::float8",
      "(date '2024-01-01' + %s::int)",
      "(timestamptz '2024-01-01Z' + %s * interval '23 hours')",
      "(timestamp '2024-01-01' + %s * interval '25 hours')"
    };
    int form = random.nextInt(forms.length);
    String left = forms[form].formatted(any(random, "l.a", "l.b", "(l.a + 3)"));
    String right =
        forms[form < 4 ? form : random.nextInt(4, 7)].formatted(any(random, "r.a", "r.b"));
    String symbol = any(random, " < ", " <= ", " > ", " >= ");
    return random.nextBoolean() ? left + symbol + right : right + symbol + left;
  }

  @SeededTest(runs = 150)
  void theSamePairsAreFound(RandomGenerator random) {
    String on =
        IntStream.range(0, random.nextInt(1, 4))
            .mapToObj(_ -> comparison(random))
            .collect(Collectors.joining(" and "));
    answersAsIfEveryPairWereTried(on, "Band", random);
  }

  @SeededTest(runs = 100)
  void theSamePairsAreFoundByAlternatives(RandomGenerator random) {
    String on =
        IntStream.range(0, random.nextInt(1, 4))
            .mapToObj(_ ->
                any(
                    random,
                    "l.a = r.b or r.a = l.b",
                    "r.a in (l.a, l.b)",
                    "r.b = any (array[l.a, l.a, l.a + 1, null])",
                    "l.b = any (case when r.id % 9 > 0 then array[[r.a, r.b], [r.b, 3]] end)",
                    "r.a = any (array[l.a]) and l.id < r.id",
                    "r.a::text = any (string_to_array(l.a || ',' || l.b, ','))"))
            .collect(Collectors.joining(" or "));

    answersAsIfEveryPairWereTried(on, "Multi-Hash", random);
  }

  private static void answersAsIfEveryPairWereTried(
      String on, String method, RandomGenerator random) {
    String query =
        "select count(*), sum(l.id * 1000 + r.id), sum(l.id), sum(r.id) from (select * from l where id <= %d) l %s join r on "
            .formatted(
                random.nextBoolean() ? 120 : random.nextInt(4),
                any(random, "", "left", "right", "full"));

    assertThat(SQL.run("explain " + query + on)).anyMatch(line -> line.contains(method));
    assertThat(SQL.run(query + on))
        .as(query + on)
        .isEqualTo(SQL.run(query + "(" + on + ") is true"));
  }

  /// Every pair would be 900 million.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "b.at between a.at and a.at + interval '2 min'",
        "a.id between b.id - 2 and b.id",
        "b.id = any (array[a.id, a.id + 1, a.id + 2])",
        "a.id = b.id or a.id = b.id - 1 or b.id = a.id + 2"
      })
  void longTablesAreJoined(String on) {
    assertThat(LARGE.run("select count(*) from many a join many b on " + on))
        .containsExactly("89997");
  }

  @Test
  void forFewRowsAnIndexIsAskedForWhatLiesAroundThem() {
    int before = LARGE.storage.rowsRead.get();

    assertThat(
            LARGE.run(
                "select count(*) from many a join many b on b.at >= a.at"
                    + " and b.at < a.at + interval '5 min' where a.id in (700, 710)"))
        .containsExactly("10");
    assertThat(LARGE.storage.rowsRead.get() - before).isEqualTo(15);
  }

  @Test
  void aDateFindsTheInstantThatItEquals() {
    assertThat(LARGE.run("select count(*) from many a join many b on a.at::date = b.at"))
        .containsExactly("28561");
  }

  @Test
  void aValueIsLookedUpAmongThoseThatItMustNotBe() {
    assertThat(
            LARGE.run(
                "select count(*) from many where id <> all (array(select id from many where id % 3 = 0)::int[])"))
        .containsExactly("20000");
    assertThat(SQL.run("select count(*) from l where a not in (1, 2, 3, 4, 6, 7, 8, 9, 10, null)"))
        .containsExactly("0");
  }
}
