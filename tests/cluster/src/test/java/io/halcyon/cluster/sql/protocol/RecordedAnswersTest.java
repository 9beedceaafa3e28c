package io.halcyon.cluster.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.DirectSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Tier;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.answer.AnswerCorpus;
import io.halcyon.sql.answer.AnswerCorpus.Entry;
import io.halcyon.sql.answer.PostgresSession;
import io.halcyon.sql.answer.SuitePlacement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The statements whose answers were recorded from PostgreSQL get the same from three shards, asked
/// over the wire by the client that recorded them.
@Tag("slow")
class RecordedAnswersTest {
  private static final Set<String> DIFFERENCES = AnswerCorpus.differences();

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3);

  private final DirectSession admin = CLUSTER.directSession();
  private List<String> rolesBefore = List.of();

  @BeforeEach
  void createDatabase() {
    admin.ok("CREATE DATABASE script");
    rolesBefore = roles();
  }

  @AfterEach
  void dropWhatTheScriptLeft() {

    admin.ok("DROP DATABASE script WITH (FORCE)");
    roles().stream()
        .filter(role -> !rolesBefore.contains(role))
        .forEach(role -> admin.ok("DROP ROLE " + role));
    admin.close();
  }

  private List<String> roles() {
    return admin.query("SELECT quote_ident(rolname) FROM pg_roles").stream()
        .map(row -> String.valueOf(row.getFirst()))
        .toList();
  }

  static Stream<String> expressions() {
    return Stream.concat(AnswerCorpus.FAMILIES.stream(), AnswerCorpus.GENERATED.stream());
  }

  static Stream<Arguments> sessions() {
    List<String> scripts = Tier.configured().sample(AnswerCorpus.SESSIONS);
    return scripts.stream()
        .flatMap(script ->
            SuitePlacement.inTier(SuitePlacement.of(scripts.indexOf(script))).stream()
                .map(placement -> Arguments.of(script, placement)));
  }

  /// `AnswerTest` checks every expression without a cluster. The wire adds only the encoding of
  /// types and errors, so below the release tier one expression of each is enough.
  @ParameterizedTest
  @MethodSource("expressions")
  void expressionsGetPostgresqlsAnswers(String script) throws IOException {
    Set<String> seen = new HashSet<>();
    replay(
        AnswerCorpus.read(script).stream()
            .filter(entry -> !DIFFERENCES.contains(entry.sql()))
            .filter(entry -> Tier.configured() == Tier.RELEASE || seen.add(typesOrError(entry)))
            .toList(),
        SuitePlacement.COLOCATED);
  }

  /// Returns the line of an answer that names its columns, or the SQLSTATE of its error.
  private static String typesOrError(Entry entry) {
    String first = entry.answer().getFirst();
    return first.startsWith("!") ? first.substring(0, "! 00000".length()) : first;
  }

  @ParameterizedTest
  @MethodSource("sessions")
  void sessionsGetPostgresqlsAnswers(String script, SuitePlacement placement) throws IOException {
    replay(AnswerCorpus.read(script), placement);
  }

  private static Answer ask(PostgresSession session, String sql) {
    try {
      return session.ask(sql);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void replay(List<Entry> entries, SuitePlacement placement) throws IOException {
    List<String> wrong = new ArrayList<>();
    try (PostgresSession session = new PostgresSession(CLUSTER.router().socket(), "script")) {
      // Only against hangs: on a busy machine, some statements take the recorder's 10 s.
      assertThat(session.ask("SET statement_timeout = '2min'").error()).isNull();
      Function<String, Answer> placing = placement.in(sql -> ask(session, sql));
      String zone = "";
      for (Entry entry : entries) {
        if (!entry.zone().equals(zone)) {
          zone = entry.zone();
          session.setZone(zone);
        }
        if (!DIFFERENCES.contains(entry.sql())) {
          List<String> actual = placing.apply(entry.sql()).lines();
          if (!actual.equals(entry.answer())) {
            wrong.add(
                "> %s%n  expected %s%n  actual   %s%n"
                    .formatted(entry.sql(), entry.answer(), actual));
          }
        }
      }
    }
    assertThat(wrong).isEmpty();
  }
}
