package io.halcyon.integration.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.core.testing.Tier;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.answer.AnswerCorpus;
import io.halcyon.sql.answer.AnswerCorpus.Entry;
import io.halcyon.sql.answer.PostgresSession;
import io.halcyon.sql.answer.SuitePlacement;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The statements whose answers were recorded from PostgreSQL get the same from three shards, asked
/// over the wire by the client that recorded them.
///
/// One node holds the shards. A single session gets the same answers from more replicas, which
/// would cost over half as much CPU again, and on a busy machine an election could fail a
/// statement.
class RecordedAnswersIT {
  private static final Set<String> DIFFERENCES = AnswerCorpus.differences();

  private static EmbeddedCluster cluster;
  private List<String> rolesBefore = List.of();

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(1).shards(3).readyWithin(Duration.ofMinutes(5)).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static int port() {
    String address = cluster.routerPostgresAddress();
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  @BeforeEach
  void createDatabase() {
    cluster.client().sql().update("CREATE DATABASE script");
    rolesBefore = roles();
  }

  @AfterEach
  void dropWhatTheScriptLeft() {
    SqlClient sql = cluster.client().sql();
    sql.update("DROP DATABASE script WITH (FORCE)");
    roles().stream()
        .filter(role -> !rolesBefore.contains(role))
        .forEach(role -> sql.update("DROP ROLE " + role));
  }

  private static List<String> roles() {
    return cluster.client().sql().query("SELECT quote_ident(rolname) FROM pg_roles").stream()
        .map(row -> String.valueOf(row.getString(0)))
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
    try (PostgresSession session = new PostgresSession(port(), "script")) {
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
