package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.EngineRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Few rows among many are found by the shards: also in an order, to be locked, and by a
/// transaction that has written to the table (docs/internals/sql-execution.md#ordered-scans).
@Tag("slow")
class LongSearchesTest {
  private static final int ROWS = 20_000;
  private static final EngineRunner SQL = new EngineRunner();

  @BeforeAll
  static void tables() {
    SQL.run("create table owners (id int primary key)");
    SQL.run("insert into owners select generate_series(0, 1000)");
    SQL.run(
        "create table events (id int primary key, kind int, note text,"
            + " owner int references owners on delete cascade)");
    SQL.run(
        "insert into events select i, i % 97, 'n' || i, i % 1000 from generate_series(1, 20000) i");
    SQL.run("create index on events (kind)");
    SQL.run("analyze");
  }

  /// Runs statements in a transaction that is undone, and returns the rows of the last.
  private static List<String> tried(boolean evaluates, List<String> statements) {
    SQL.storage.evaluates = evaluates;
    SQL.storage.rowsRead.set(0);
    SQL.storage.requests.set(0);
    SQL.storage.evaluatedPages.clear();
    List<String> all = new ArrayList<>(statements);
    all.addFirst("savepoint");
    all.add("rollback to");
    return SQL.block(all.toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          select id from events where note = 'n19000' order by id limit 1               | 19000
          select id from events where note = 'n7' order by id desc limit 1              | 7
          select id from events where note like '%000' order by id desc limit 2 offset 16 | 4000 3000
          select id from events where note like '%6666' order by kind desc, id desc limit 5 | 16666 6666
          select id from events where note like '%7777' order by id desc                | 17777 7777
          select max(id) from events where note = 'n7'                                  | 7
          select id from events where note = 'n19000' for update                        | 19000
          delete from events where id + 0 = 17000 + extract(year from (select timestamptz '2000-06-01') + interval '1 h') returning id | 19000
          select id from events where case when kind < 0 then 1 / (select 0) = 1 else note = 'n19000' end | 19000
          delete from owners where id = 5 returning id                                  | 5
          delete from events where id = 9000; select count(*) from events               | 19999
          update events set kind = 0 where id in (5000, 15000); \
            update events set kind = 1 where note = 'n19000' returning id               | 19000
          """)
  void mostRowsStayAtTheShards(String statements, String expected) {
    assertThat(String.join(" ", tried(true, List.of(statements.split(";", -1)))))
        .isEqualTo(expected);
    assertThat(SQL.storage.rowsRead.get()).isLessThan(ROWS / 3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id from events where note like '%77' order by id limit 20",
        "select id from events where kind > 0 order by id",
        "select id from events e where note like '%7' and exists (select from owners where id = e.kind) order by id limit 5",
        "select id from events where random() < 0 order by id limit 1",
        "select id from events where note = 'n19000' order by id limit 0"
      })
  void anIndexIsFollowedWhereThatIsSoonerDoneOrMustBe(String query) {
    tried(true, List.of(query));

    assertThat(SQL.storage.evaluatedPages).isEmpty();
  }

  @Test
  void aFifthOfATableIsFetchedByAnIndexOnlyForWhoMayWrite() {
    String plan = "explain select note from events where kind < 19";

    assertThat(SQL.run(plan).getFirst()).startsWith("Seq Scan");
    assertThat(tried(true, List.of(plan)).getFirst()).startsWith("Index Scan");
  }

  /// For all that is known it has a tenth of the rows; it may as well have one.
  @Test
  void aRangeOfUnknownLengthIsReadByItsIndex() {
    assertThat(
            SQL.run("explain select note from events where kind between (select 5) and (select 5)")
                .getFirst())
        .startsWith("Index Scan");
  }

  @Test
  void explainSaysWhatWasGivenUp() {
    String query = "explain analyze select id from events where note = 'n0' order by id limit 1";

    assertThat(tried(true, List.of(query)))
        .anyMatch(line -> line.contains("Given Up For: Seq Scan and Top-N Sort"));
  }

  @SeededTest(runs = 12)
  void whateverWasWrittenTheAnswersAreThoseOfTheRouterAlone(RandomGenerator random) {
    List<String> statements = new ArrayList<>();
    for (int left = random.nextInt(5); left > 0; left--) {
      statements.add(change(random));
    }
    String rare = "note like '%" + random.nextInt(100, 1_000) + "'";
    statements.add(
        "select (select count(*) || ' ' || sum(kind) from events),"
            + " (select count(*) from events where kind < 50),"
            + " array(select id from events where %s order by id desc limit 15),".formatted(rare)
            + " array(select id from events where %s order by id)".formatted(rare));
    // No index has this order, so nothing is given up.
    List<String> plain = new ArrayList<>(statements);
    plain.add(plain.removeLast().replace("order by id", "order by id + 0"));

    assertThat(tried(true, statements)).isEqualTo(tried(false, plain));
  }

  private static String change(RandomGenerator random) {
    int from = random.nextInt(ROWS);
    String where =
        random.nextBoolean()
            ? "id between %d and %d".formatted(from, from + random.nextInt(300))
            : "id %% %d = 0".formatted(random.nextInt(500, 8_000));
    return switch (random.nextInt(3)) {
      case 0 -> "delete from events where " + where;
      case 1 -> "update events set kind = 96 - kind, note = 'n' || id + 1 where " + where;
      default -> "insert into events values (%d, 1, 'x') on conflict do nothing".formatted(-from);
    };
  }
}
