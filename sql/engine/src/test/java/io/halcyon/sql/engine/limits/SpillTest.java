package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.statement.Rows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements that have hardly any memory answer as those that have enough.
@Tag("slow")
class SpillTest {
  private static final int ROWS = 6_000;
  private static final long STATEMENT_BYTES = 64 << 10;

  @TempDir private static Path directory;

  private static final EngineRunner AMPLE = new EngineRunner();
  private static ProcessMemory memory;
  private static EngineRunner tight;

  @BeforeAll
  static void tables() {
    memory = memory(1L << 30);
    // Joins hash the input that is written last, which is the large one.
    tight = new EngineRunner(AMPLE.storage, memory).without("reorder_joins, commute_right_join");
    AMPLE.run(
        "create table many (id int primary key, k int, t text, n numeric, d double precision,"
            + " at timestamptz, ints int[], words text[], j jsonb, plain json, flag bool, u uuid,"
            + " span interval, raw bytea, c char(6))");
    RandomGenerator random = Randomness.seeded(7);
    for (int first = 0; first < ROWS; first += 1000) {
      StringBuilder insert = new StringBuilder("insert into many values ");
      for (int id = first; id < first + 1000; id++) {
        insert.append(id == first ? "" : ",").append(row(id, random));
      }
      AMPLE.run(insert.toString());
    }
    AMPLE.run("create table few (id int primary key, k int, t text)");
    AMPLE.run("insert into few select id, k, t from many where id % 40 = 0");
    AMPLE.run("insert into few values (100001, null, null), (100002, 77, 'nobody''s')");
  }

  private static ProcessMemory memory(long diskBytes) {
    return new ProcessMemory(
        8 * STATEMENT_BYTES, STATEMENT_BYTES, new SpillSpace(directory.resolve("own"), diskBytes));
  }

  /// Two thirds of `k` are equal; `t` and `n` have few rows of each value.
  private static String row(int id, RandomGenerator random) {
    int some = random.nextInt(ROWS / 3);
    String k = some % 11 == 0 ? "null" : String.valueOf(some % 3 == 0 ? some % 50 : 7);
    String t = some % 13 == 0 ? "null" : "'w" + some + "'";
    String n =
        some % 17 == 0 ? "'NaN'" : some % 19 == 0 ? "null" : some + (id % 2 == 0 ? ".50" : ".5");
    return "(%d, %s, %s, %s, %s, '2024-01-01Z'::timestamptz + interval '%d minutes', %s, %s, %s, %s, %s, %s, %s, %s, %s)"
        .formatted(
            id,
            k,
            t,
            n,
            random.nextDouble(),
            some,
            some % 5 == 0 ? "null" : "array[%d, null, %d]".formatted(some % 9, id),
            "array['ä%d', null]".formatted(some),
            "'{\"a\": %d, \"b\": [1.50, null]}'".formatted(some % 100),
            "'{\"z\":1,  \"z\": %d}'".formatted(some),
            some % 7 == 0 ? "null" : String.valueOf(some % 2 == 0),
            "'%08x-0000-4000-8000-000000000000'".formatted(random.nextInt()),
            "interval '%d days %d seconds'".formatted(some % 40, id),
            "'\\x%04x'".formatted(some),
            "'c%d'".formatted(some % 500));
  }

  @AfterEach
  void nothingIsLeft() throws IOException {
    assertThat(memory.bytes()).isZero();
    assertThat(memory.space().bytes()).isZero();
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(Files::isRegularFile)).isEmpty();
    }
  }

  private static List<String> spilling(String query) {
    long before = memory.space().written();
    List<String> rows = tight.run(query);
    assertThat(memory.space().written()).as("written by " + query).isGreaterThan(before);
    return rows;
  }

  private static List<String> sorted(List<String> rows) {
    return rows.stream().sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from many order by t, id desc",
        "select * from many order by n desc nulls last, d",
        "select id, k from many order by k",
        "select id, c from many order by c, flag nulls first",
        "select id, ints, words from many order by ints desc, words",
        "select id, j, plain from many order by j",
        "select span, u from many order by span, u",
        "select raw, at, id from many order by at, raw",
        "select id, t from many order by k, t limit 3000 offset 1500",
        "select distinct t, k from many order by 1, 2",
        "select distinct on (n, t) n, t, id, words from many order by t, n desc, d",
      })
  void sortsKeepTheirOrder(String query) {
    assertThat(spilling(query)).isEqualTo(AMPLE.run(query));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select a.id, b.id, b.words from many a join many b on a.t = b.t and a.flag = b.flag",
        "select a.id, b.id, b.n from many a left join many b on a.n = b.n and b.flag",
        "select a.id, a.j, b.id from many a right join many b on a.t = b.t and a.id < b.id",
        "select a.id, b.id from many a full join many b on a.n = b.n and a.id % 5 = b.id % 3",
        "select a.id, b.id from few a left join many b on a.k = b.k and a.id = b.id + 40",
        "select a.id, b.id from few a right join many b on a.k = b.k and a.id = b.id + 40",
        "select a.id, b.id from few a full join many b on a.k = b.k and a.id = b.id + 40",
        "select a.id, b.id, b.t from few a left join many b on a.id > b.id + 5800",
        "select a.id, b.id, b.t from few a right join many b on a.id > b.id + 5800",
        "select count(*), sum(b.id) from few a cross join many b",
        "select id, j from many a where exists (select 1 from many b where b.n = a.n and b.flag)",
        "select id from many a where not exists (select 1 from many b where b.t = a.t and b.id > a.id)",
        "select id, t from few a where exists (select 1 from many b where b.k = a.k and a.id = b.id + 40)",
        "select id, t from few a where not exists"
            + " (select 1 from many b where b.k = a.k and a.id = b.id + 40)",
      })
  void joinsFindTheSamePairs(String query) {
    assertThat(sorted(spilling(query))).isEqualTo(sorted(AMPLE.run(query)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select t, count(*), sum(n), max(id), min(at) from many group by t",
        "select t, k, count(*) filter (where flag), avg(n) from many group by t, k having count(*) > 1",
        "select n, array_agg(id), bool_or(flag) from many group by n",
        "select t, string_agg(k::text, ',' order by id), count(distinct flag) from many"
            + " where t is not null group by t",
        "select x.t, max(x.id) from (select t, id from many order by id offset 1) x group by x.t",
        "select count(distinct t), count(distinct n), sum(id), count(*) from many",
        "select k, count(distinct t), avg(distinct id / 2) filter (where flag), sum(n) from many group by k",
        "select flag, percentile_cont(array[0.5, 0.99]) within group (order by d),"
            + " mode() within group (order by t), rank('w5') within group (order by t) from many group by flag",
        "select distinct t, flag from many",
        "select distinct j, words from many",
        "select t from many union select c from many",
        "select t, flag from many intersect select t, flag from many where id % 3 = 0",
        "select t, ints from many except select t, ints from many where id % 3 = 0",
        "select t, k from many intersect all select t, k from many where id % 3 > 0",
        "select t, k from many except all select t, k from many where id % 3 = 0",
        "select t, flag, grouping(t, flag), count(*), max(id) from many group by cube (t, flag)",
        "with twice as (select * from many) select max(t), count(*) from twice"
            + " union all select min(c), count(j) from twice",
        "with recursive r as (select id, t, 1 as depth from many"
            + " union all select id, t || '+', depth + 1 from r where depth < 3) select * from r",
      })
  void groupsAreTheSame(String query) {
    List<String> ample = sorted(AMPLE.run(query));
    assertThat(sorted(spilling(query))).isEqualTo(ample);
    AMPLE.storage.evaluates = true;
    try {
      assertThat(sorted(tight.run(query))).isEqualTo(ample);
    } finally {
      AMPLE.storage.evaluates = false;
    }
  }

  /// One partition of `k` has two thirds of the rows; those of `t` have a few each.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "order by t",
        "partition by t order by d",
        "partition by k order by n desc rows between 40 preceding and 2500 following",
        "partition by k order by t nulls first groups between 3 preceding and 1 preceding",
        "order by at desc range between '30 minutes' preceding and '1 hour' following",
        "order by k + id / 9 range between 1 preceding and current row exclude ties",
        "partition by flag order by id rows between current row and unbounded following",
      })
  void windowsAreTheSame(String window) {
    String query =
        """
        select id, row_number() over w, rank() over w, dense_rank() over w, percent_rank() over w,
          cume_dist() over w, ntile(7) over w, lag(t, 1500, 'none') over w, lead(words) over w,
          first_value(j) over w, last_value(id) over w, nth_value(t, 3) over w,
          sum(n) filter (where flag) over w, max(t || '!') over w, count(*) over (partition by c)
        from many window w as (%s)
        """
            .formatted(window);
    assertThat(spilling(query)).isEqualTo(AMPLE.run(query));
  }

  /// What is done with is given back: together it is many times what the statement may have.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "20000 | with recursive r(n) as (select 1 union all select n + 1 from r where n < 20000) select max(n) from r",
        "2000 | select count((select max(r) from (select rank() over (order by g) r from generate_series(i, i + 9) g) x)) from generate_series(1, 2000) i",
        "2000 | select count((select count(*) from (select from generate_series(i, i + 9) g group by rollup (g)) x)) from generate_series(1, 2000) i",
        "2000 | select count((select generate_series(1, i % 9 + 9) except select i + generate_series(1, 9) limit 1)) from generate_series(1, 2000) i",
      })
  void whatIsRunAgainAndAgainKeepsNothing(String answer, String query) {
    assertThat(tight.run(query)).containsExactly(answer);
  }

  @Test
  void whatCanGoToDiskLeavesRoomForWhatCannot() {
    String query =
        "select cardinality(array(select id from many where id < 150 intersect select id from many))";
    assertThat(spilling(query)).containsExactly("150");
  }

  @Test
  void whatCannotGoToDiskFails() {
    assertThatThrownBy(() -> tight.run("select cardinality(array_agg(t) over ()) from many"))
        .isInstanceOfSatisfying(
            SqlError.class,
            e -> {
              assertThat(e.sqlState()).isEqualTo("53200");
              assertThat(e.hint()).contains("router.sql.statement-bytes-max");
            });
    assertThatThrownBy(() -> tight.run("select row(t, k) r from many order by r"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("53200"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "300000 | select * from many order by t",
        "10000  | select a.id, b.id from many a join many b on a.t = b.t and a.words = b.words",
        "10000  | select distinct j, words, id from many",
        "10000  | select t, count(*) over () from many",
        "10000  | select j, words from many except select j, words from many",
        "10000  | select j, words, count(*) from many group by j, words",
      })
  void aFullDiskIsAnErrorThatLeavesNothing(long diskBytes, String query) {
    ProcessMemory small = memory(diskBytes);
    EngineRunner sql = new EngineRunner(AMPLE.storage, small);
    assertThatThrownBy(() -> sql.run(query))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("53100"));
    assertThat(small.space().bytes()).isZero();
    assertThat(small.bytes()).isZero();
    assertThat(sql.run("select count(*) from few")).containsExactly("152");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from many order by t",
        "select t, count(*) over () from many",
        "select a.id, b.id from many a join many b on a.t = b.t",
        "select a.id, b.id from few a right join many b on a.k = b.k",
      })
  void aCancelledStatementStopsAtItsNextBatch(String query) {
    try (Rows rows = tight.open(query)) {
      assertThat(rows.next()).isNotNull();
      assertThat(memory.space().bytes()).isPositive();
      tight.cancel();
      assertThatThrownBy(rows::next)
          .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("57014"));
    }
    assertThat(memory.space().bytes()).isZero();
    tight.rollback();
  }

  @Test
  void rowsThatNobodyClosesEndWithTheTransaction() {
    Rows rows = tight.open("select * from many order by t");
    assertThat(rows.next()).isNotNull();
    assertThat(memory.space().bytes()).isPositive();
    tight.rollback();
    assertThat(memory.space().bytes()).isZero();
    rows.close();
    rows.close();
  }

  @Test
  void explainShowsWhatWentToDisk() {
    assertThat(tight.run("explain (analyze, costs off) select * from many order by t"))
        .first()
        .asString()
        .startsWith("Sort");
    assertThat(tight.run("explain (analyze, costs off) select * from many order by t"))
        .anyMatch(line -> line.matches("  Disk: \\d+kB"));
    assertThat(AMPLE.run("explain (analyze, costs off) select * from many order by t"))
        .noneMatch(line -> line.contains("Disk"));
  }
}
