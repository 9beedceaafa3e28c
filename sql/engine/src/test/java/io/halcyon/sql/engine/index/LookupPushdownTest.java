package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shards that look rows up give the router's answers, and send it fewer rows. `ShardLookupTest`
/// has real shards.
class LookupPushdownTest {
  private static final SessionRunner sql = new SessionRunner();

  @BeforeAll
  static void fill() {
    sql.storage.rangesPage = 1_024;
    sql.run(
        """
        create table t (id int primary key, k int, n int, tags int[], name text, big text);
        insert into t select g, g * 7 % 5000, g % 100, array[g % 2, 2 + g % 3, 10 + g / 500],
          (array['red lamp', 'green lamp', 'red chair'])[1 + g % 3] || g % 7
          from generate_series(1, 5000) g;
        update t set big = repeat('x', 1100000) where id in (2400, 4002);
        create index on t (k);
        create index on t using gin (tags);
        create index on t using gin (name gin_trgm_ops);
        """);
  }

  @AfterEach
  void reset() {
    sql.storage.evaluates = true;
    sql.storage.contended = _ -> false;
  }

  private static List<String> rows(SessionRunner session, String query) {
    List<String> rows = session.run(query);
    return query.contains("order by") ? rows : rows.stream().sorted().toList();
  }

  /// Returns the counts of the run with lookups.
  private static InMemoryStorage.Counts compare(SessionRunner session, String query) {
    session.storage.evaluates = false;
    List<String> atRouter = rows(session, query);
    session.storage.evaluates = true;
    InMemoryStorage.Counts counts = session.storage.count();
    assertThat(rows(session, query)).as(query).isNotEmpty().isEqualTo(atRouter);
    return counts;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          select count(*), sum(n) from t where tags @> '{0,2}'; 300
          select id, name, length(big) from t where tags && '{2,3}' and n < 50; 300
          select n, count(*) from t where tags @> '{1}' and id between 700 and 4000 group by n; 300
          select id from t where tags @> '{0,3}' order by n desc, id limit 5; 300
          select id from t where tags @> '{1,2}' and n = 3 order by id limit 9; 300
          select id from t where tags @> '{0}' and n % 10 = 2 order by id; 1500
          select id from t where name like '%red%lamp%' and random() < 2; 300
          select count(*) from t where name % 'red lamb3'; 300
          select sum(n), max(name) from t where k between 100 and 9999; 3400
          select id, name from t where k between 100 and 9999 and n < 9 order by k; 6600
          select id, name from t where k between 100 and 9999 and n < 9 order by k desc; 6600
          select * from t order by id offset 4500 limit 3; 2100
          select * from t where id <> 7 order by id offset 4400 limit 3; 4500
          select * from t where k between 0 and 9999 order by k desc offset 4500 limit 3; 1500
          select * from t where k between 0 and 9999 and k <> 7 order by k desc offset 4400 limit 3; 2100
          select count(*) from (select * from t where k between 0 and 9999 order by k offset 9000) x; 700
          """)
  void fewerRowsAreReadForTheSameAnswer(String query, int readMax) {
    InMemoryStorage.Counts counts = compare(sql, query);
    assertThat(counts.lookups).isBetween(1L, 4L);
    assertThat(counts.rowsRead).isLessThanOrEqualTo(readMax);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id from t where tags @> '{0}' order by id",
        "select sum(n) from t where tags && '{2,4}'",
        "select id, n from t where k between 10 and 9999 order by k",
        "select id, n from t where k between 10 and 9999 order by k desc",
        "select id, n from t where k between 0 and 9999 order by k desc offset 4000 limit 2"
      })
  void whatHasIntentsIsLeftToTheRouter(String query) {
    sql.storage.contended = key -> Arrays.hashCode(key) % 701 == 0;
    assertThat(compare(sql, query).lookups).isPositive();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select name from t where k between 10 and 1500",
        "select id from t where tags @> '{0}' limit 20",
        "select id from t where tags @> '{0}' and id < 200",
        "select * from t where k between 0 and 9999 order by k offset 2000 limit 1"
      })
  void aShortReadStaysAtTheRouter(String query) {
    assertThat(compare(sql, query).lookups).isZero();
  }

  @Test
  void aWriterMarksNoWholeIndex() {
    List<String> queries =
        List.of(
            "select sum(n) from t where tags @> '{0,2}'",
            "select sum(n) from t where k between 100 and 9999",
            "select n from t where k between 0 and 9999 order by k offset 4000 limit 1");
    sql.run("begin");
    queries.forEach(each -> assertThat(compare(sql, each).lookups).isZero());
    sql.run("update t set n = n + 1 where id = 4998; set transaction read only");
    queries.forEach(each -> assertThat(compare(sql, each).lookups).isZero());
    sql.run("rollback");
  }

  @Test
  void aRowFailsOnlyAQueryThatReachesIt() {
    String query =
        "select id from t where tags @> '{1}' and 1 / (id - 1001) < 9 order by id limit ";
    assertThat(compare(sql, query + 500).lookups).isPositive();
    assertThat(sql.sqlState(query + 501)).isEqualTo("22012");
    assertThat(
            sql.sqlState(
                "select count(*) from t where k between 0 and 9999 and 1 / (k + n * 0 - 4000) < 9"))
        .isEqualTo("22012");
  }

  @Test
  void theSimilarityThresholdIsThatOfTheSession() {
    sql.run("set pg_trgm.similarity_threshold = 0.6666667");
    String query = "select name, count(*) from t where name % 'red lamp3' group by name";
    assertThat(compare(sql, query).lookups).isPositive();
    sql.run("reset pg_trgm.similarity_threshold");
  }

  @Test
  void aPolicyHidesRowsFromPredicatesThatCanFail() {
    sql.run(
        """
        begin; create role reader; grant select on t to reader;
        alter table t enable row level security; create policy some_rows on t using (n <> 7); commit
        """);
    sql.run("set role reader");
    String query = "select count(*) from t where k >= 0 and k < 4000 and 1 / (n - 7) < 9";
    assertThat(compare(sql, query).lookups).isPositive();
    assertThat(sql.run(query)).containsExactly("3960");
    sql.run("reset role");
  }

  @Test
  void aListIsReadFromTheFirstRowThatCanMatch() {
    sql.run("begin");
    int before = sql.storage.rowsRead.get();
    assertThat(sql.run("select id from t where tags @> '{0,2,19}'")).hasSize(84);
    sql.run("rollback");
    assertThat(sql.storage.rowsRead.get() - before).isLessThan(1_300);
  }

  @Test
  void ofListsWithTheSameRowsOneIsRead() {
    // Eight trigrams of 1,667 rows each.
    InMemoryStorage.Counts counts =
        compare(sql, "select count(*) from t where name like '%green lamp%'");
    assertThat(counts.rowsEvaluated).isBetween(1L, 8_000L);
  }

  @Test
  void aListThatMattersOnlyLaterIsTakenUpAgain() {
    SessionRunner own = new SessionRunner();
    own.run(
        """
        create table w (id int primary key, tags int[]);
        insert into w select g, case when g <= 300 then '{1,2,3}' when g % 2 = 0 then '{1}'
          else '{2,3}' end::int[] from generate_series(1, 6000) g;
        create index on w using gin (tags)
        """);
    InMemoryStorage.Counts counts = compare(own, "select count(*) from w where tags @> '{1,2,3}'");
    assertThat(counts.rowsEvaluated).isBetween(1L, 8_000L);
  }

  @Test
  void primaryKeysOfEveryKindAreFoundFromEntries() {
    SessionRunner own = new SessionRunner();
    own.run("create type mood as enum ('sad', 'glad')");
    own.run(
        """
        create table u (m mood, c char(4), x numeric, s text collate "en_US", k int, v int,
          primary key (m, c, x, s));
        insert into u select (array['sad', 'glad'])[1 + g % 2]::mood, g % 9, g / 4.0, 'Ab' || g % 5, g, g
          from generate_series(1, 2000) g;
        create unique index on u (k);
        create index on u ((-k), s collate "C")
        """);
    for (String range : List.of("k between 0 and 9999", "-k between -9999 and 0")) {
      assertThat(compare(own, "select m, sum(v) from u where " + range + " group by m").lookups)
          .isPositive();
    }
  }

  @Test
  void aScanThatIsKnownToBeLongSendsNoPageFirst() {
    sql.run("create table analyzed as select id, n from t");
    sql.run("analyze analyzed");

    assertThat(compare(sql, "select n % 2, sum(id) from analyzed group by 1").rowsRead)
        .isLessThan(5);
  }
}
