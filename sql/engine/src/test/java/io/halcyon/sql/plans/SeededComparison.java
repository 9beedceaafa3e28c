package io.halcyon.sql.plans;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.answer.AnswerCorpus;
import io.halcyon.sql.answer.AnswerCorpus.Entry;
import io.halcyon.sql.answer.Servers;
import io.halcyon.sql.answer.SuitePlacement;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.plans.Queries.Query;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the results of random statements with PostgreSQL's. Unlike `DifferentialTest`, it
/// accepts no differences.
///
/// The build uses PostgreSQL's recorded answers for a few seeds. When the statements change, record
/// them again with `tools/bench/differential.sh --NAME --record`.
abstract class SeededComparison {
  private static final String RECORD = "halcyon.differential.record";
  static final int PER_SEED = 100;
  private static final List<Integer> RECORDED_SEEDS = List.of(1, 3, 4);

  /// Returns the name of the answer files and of the script's option.
  abstract String name();

  /// Returns the statements of a seed, which start from an empty database. About {@link #PER_SEED}
  /// of them are test cases.
  abstract List<Query> statements(long seed);

  /// Returns whether statements may fail. Which of several errors a statement raises is
  /// unspecified.
  abstract boolean mayFail();

  private Path recorded(int seed) {
    return Path.of("src", "test", "resources", "random", name() + "-" + seed + ".txt.gz");
  }

  static Stream<Arguments> recordedSeeds() {
    return RECORDED_SEEDS.stream()
        .flatMap(seed ->
            SuitePlacement.inTier(SuitePlacement.of(RECORDED_SEEDS.indexOf(seed))).stream()
                .map(placement -> Arguments.of(seed, placement)));
  }

  @ParameterizedTest
  @DisabledIfSystemProperty(named = RECORD, matches = "true")
  @MethodSource("recordedSeeds")
  void answersAreThoseRecordedFromPostgresql(int seed, SuitePlacement placement)
      throws IOException {
    List<Entry> entries;
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(
                new GZIPInputStream(Files.newInputStream(recorded(seed))), UTF_8))) {
      entries = AnswerCorpus.parse(in.lines().toList());
    }
    List<Query> statements = statements(seed);
    assertThat(entries)
        .as("recorded statements; record them again")
        .map(Entry::sql)
        .containsExactlyElementsOf(Lists.map(statements, Query::sql));
    Function<String, Answer> halcyon = placement.in(new SessionRunner()::ask);
    for (int i = 0; i < statements.size(); i++) {
      Query query = statements.get(i);
      assertThat(lines(halcyon.apply(query.sql()), query))
          .as("%s", query.sql())
          .containsExactlyElementsOf(entries.get(i).answer());
    }
  }

  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(named = RECORD, matches = "true")
  void record() throws IOException {
    try (Servers servers = new Servers()) {
      Function<String, Answer> postgres = servers.postgres();
      for (int seed : RECORDED_SEEDS) {
        try (Writer out =
            new OutputStreamWriter(
                new GZIPOutputStream(Files.newOutputStream(recorded(seed))), UTF_8)) {
          for (Query query : statements(seed)) {
            out.write("> " + Answer.escaped(query.sql()) + "\n");
            out.write(String.join("\n", lines(postgres.apply(query.sql()), query)) + "\n");
          }
        }
      }
    }
  }

  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(
      named = Servers.POSTGRES,
      matches = "\\d+",
      disabledReason = "needs a PostgreSQL 15: tools/bench/differential.sh starts one")
  void answersAreThoseOfARunningPostgresql() throws IOException {
    int differences = 0;
    int withRows = 0;
    try (Servers servers = new Servers()) {
      Function<String, Answer> postgres = servers.postgres();
      long end = Servers.firstSeed() + Math.ceilDiv(Servers.queries(), PER_SEED);
      for (long seed = Servers.firstSeed(); seed < end; seed++) {
        // Use a new engine for each seed, because an in-memory engine would retain dropped tables.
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
    List<String> lines = answer.lines();
    if (!query.ordered()) {
      lines.subList(1, lines.size()).sort(null);
    }
    return lines;
  }

  private static String shown(List<String> lines) {
    return (lines.size() - 1) + " rows " + lines.subList(0, Math.min(6, lines.size()));
  }
}
