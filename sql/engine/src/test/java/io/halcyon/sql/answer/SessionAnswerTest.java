package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.AnswerCorpus.Entry;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays sessions recorded from PostgreSQL, in which each statement builds on earlier ones, such
/// as schema definitions and later DDL. Every answer must match exactly.
class SessionAnswerTest {
  static Stream<Arguments> sessions() {
    return AnswerCorpus.SESSIONS.stream()
        .flatMap(name ->
            SuitePlacement.inTier(SuitePlacement.of(name.hashCode())).stream()
                .map(placement -> Arguments.of(name, placement)));
  }

  @ParameterizedTest
  @MethodSource("sessions")
  void answersArePostgresqls(String name, SuitePlacement placement) {
    Function<String, Answer> session = placement.in(new SessionRunner()::ask);
    List<String> wrong = new ArrayList<>();
    for (Entry entry : AnswerCorpus.read(name)) {
      List<String> ours = session.apply(entry.sql()).lines();
      if (!ours.equals(entry.answer())) {
        wrong.add("> " + entry.sql() + "\n  " + entry.answer() + "\n  " + ours);
      }
    }
    assertThat(wrong).isEmpty();
  }
}
