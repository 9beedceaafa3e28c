package io.halcyon.sql.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.answer.SuitePlacement;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.random.RandomSources.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Finds wrong results without knowing the right ones: by what must hold between the results of
/// statements that are read, planned and evaluated in different ways.
@Tag("slow")
class LogicOracleTest {
  private static final int CONDITIONS = 60;

  private static SessionRunner sessionWith(RandomTables tables, long seed) {
    SessionRunner session = new SessionRunner();
    Function<String, Answer> placing = SuitePlacement.of(seed).in(session::ask);
    for (String statement : tables.statements()) {
      assertThat(placing.apply(statement).error()).as(statement).isNull();
    }
    return session;
  }

  /// Returns sorted rows, or null if some value cannot be computed.
  private static @Nullable List<String> rows(SessionRunner session, String sql) {
    Answer answer = session.ask(sql);
    Answer.Failure error = answer.error();
    if (error != null) {
      // 0A000 is what PostgreSQL, too, says of array_remove() and arrays of arrays.
      assertThat(error.sqlState()).as("%s: %s", sql, error.message()).matches("(0A|21|22|42).*");
      return null;
    }
    return answer.rows().stream().map(String::valueOf).sorted().toList();
  }

  /// Ternary logic partitioning (Rigger and Su, OOPSLA 2020): for each row a condition is true,
  /// false or unknown.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void eachRowIsInOneOfThreeParts(long seed) {
    RandomTables tables = RandomTables.of(seed);
    SessionRunner session = sessionWith(tables, seed);
    RandomQueries random = new RandomQueries(tables, seed, false);
    int compared = 0;
    for (int i = 0; i < CONDITIONS; i++) {
      Source source = random.source();
      String condition = random.condition(source.scope());
      String all = "SELECT * FROM " + source.sql();
      List<String> whole = rows(session, all);
      List<String> parts = new ArrayList<>();
      boolean computed = whole != null;
      for (String part : List.of("%s", "NOT %s", "(%s) IS NULL")) {
        List<String> some = rows(session, all + " WHERE " + part.formatted(condition));
        computed &= some != null;
        parts.addAll(some == null ? List.of() : some);
      }
      if (computed) {
        compared++;
        assertThat(parts.stream().sorted().toList())
            .as("seed %d: %s WHERE %s", seed, all, condition)
            .isEqualTo(whole);
      }
    }
    assertThat(compared).isGreaterThan(CONDITIONS / 2);
  }

  /// Non-optimizing reference engine construction (Rigger and Su, ESEC/FSE 2020): as many rows are
  /// found by a condition as it is true for.
  @ParameterizedTest
  @ValueSource(longs = {7, 8, 9, 10, 11, 12})
  void aConditionFindsTheRowsItIsTrueFor(long seed) {
    RandomTables tables = RandomTables.of(seed);
    SessionRunner session = sessionWith(tables, seed);
    RandomQueries random = new RandomQueries(tables, seed, false);
    int compared = 0;
    for (int i = 0; i < CONDITIONS; i++) {
      Source source = random.source();
      String condition = random.condition(source.scope());
      String found = "SELECT true FROM %s WHERE %s".formatted(source.sql(), condition);
      List<String> rows = rows(session, found);
      List<String> truths =
          rows(session, "SELECT (%s) IS TRUE FROM %s".formatted(condition, source.sql()));
      if (rows != null && truths != null) {
        compared++;
        assertThat(rows)
            .as("seed %d: %s", seed, found)
            .hasSize((int) truths.stream().filter("[t]"::equals).count());
      }
    }
    assertThat(compared).isGreaterThan(CONDITIONS / 2);
  }
}
