package io.halcyon.sql.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.answer.Servers;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.plans.Queries.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Random statements are answered as by PostgreSQL; unlike in `DifferentialTest` no difference is
/// excused.
///
/// The build goes by digests of what PostgreSQL has answered for some seeds. When the statements
/// change, `bench/differential.sh --NAME --record` writes these anew.
abstract class SeededComparison {
  private static final String RECORD = "halcyon.differential.record";
  static final int PER_SEED = 100;
  private static final List<Integer> RECORDED_SEEDS = List.of(1, 3, 4);

  /// Returns the word by which its file of digests, and its option of the script, are named.
  abstract String name();

  /// Returns the statements of a seed, from an empty database on; about {@link #PER_SEED} count.
  abstract List<Query> statements(long seed);

  /// Returns whether statements may fail. Which of several errors they meet first is left open.
  abstract boolean mayFail();

  private Path recorded() {
    return Path.of("src", "test", "resources", "random", name() + ".txt");
  }

  static IntStream recordedSeeds() {
    return RECORDED_SEEDS.stream().mapToInt(Integer::intValue);
  }

  @ParameterizedTest
  @DisabledIfSystemProperty(named = RECORD, matches = "true")
  @MethodSource("recordedSeeds")
  void answersAreThoseRecordedFromPostgresql(int seed) throws IOException {
    Iterator<String> digests =
        List.of(Files.readAllLines(recorded()).get(RECORDED_SEEDS.indexOf(seed)).split(" "))
            .iterator();
    SessionRunner halcyon = new SessionRunner();
    for (Query query : statements(seed)) {
      List<String> lines = lines(halcyon.ask(query.sql()), query);
      assertThat(digest(lines))
          .as(() -> query.sql() + "\n" + shown(lines))
          .isEqualTo(digests.next());
    }
  }

  @Test
  @EnabledIfSystemProperty(named = RECORD, matches = "true")
  void record() throws IOException {
    try (Servers servers = new Servers()) {
      Function<String, Answer> postgres = servers.postgres();
      Files.write(
          recorded(),
          recordedSeeds()
              .mapToObj(seed ->
                  statements(seed).stream()
                      .map(query -> digest(lines(postgres.apply(query.sql()), query)))
                      .collect(Collectors.joining(" ")))
              .toList());
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = Servers.POSTGRES,
      matches = "\\d+",
      disabledReason = "needs a PostgreSQL 15: bench/differential.sh starts one")
  void answersAreThoseOfARunningPostgresql() throws IOException {
    int differences = 0;
    int withRows = 0;
    try (Servers servers = new Servers()) {
      Function<String, Answer> postgres = servers.postgres();
      long end = Servers.firstSeed() + Math.ceilDiv(Servers.queries(), PER_SEED);
      for (long seed = Servers.firstSeed(); seed < end; seed++) {
        // An engine in memory would keep the dropped tables.
        Function<String, Answer> halcyon = servers.halcyon();
        for (Query query : statements(seed)) {
          Answer theirs = postgres.apply(query.sql());
          List<String> wanted = lines(theirs, query);
          List<String> got = lines(halcyon.apply(query.sql()), query);
          withRows += theirs.rows().isEmpty() ? 0 : 1;
          if ((theirs.error() != null && !mayFail()) || !got.equals(wanted)) {
            differences++;
            System.out.printf(
                "seed %d: %s%n  PostgreSQL %s%n  Halcyon    %s%n",
                seed, query.sql(), shown(wanted), shown(got));
          }
        }
      }
    }
    System.out.printf("%d answers with rows, %d differences%n", withRows, differences);
    assertThat(differences).as("differences").isZero();
  }

  /// Returns the columns and the rows, or the error.
  private List<String> lines(Answer answer, Query query) {
    if (answer.error() != null) {
      return mayFail() && !answer.error().sqlState().matches("XX...|0A000")
          ? List.of("an error")
          : answer.lines();
    }
    Stream<String> rows = answer.rows().stream().map(String::valueOf);
    return Stream.concat(
            Stream.of(answer.columns().toString()), query.ordered() ? rows : rows.sorted())
        .toList();
  }

  private static String digest(List<String> lines) {
    return Integer.toHexString(lines.hashCode());
  }

  private static String shown(List<String> lines) {
    return (lines.size() - 1) + " rows " + lines.subList(0, Math.min(6, lines.size()));
  }
}
