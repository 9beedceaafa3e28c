package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.AnswerCorpus.Entry;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays sessions recorded from PostgreSQL, in which each statement builds on earlier ones, such
/// as schema definitions and later DDL. Every answer must match exactly.
class SessionAnswerTest {
  static List<String> sessions() {
    return AnswerCorpus.SESSIONS;
  }

  @ParameterizedTest
  @MethodSource("sessions")
  void answersArePostgresqls(String name) {
    SessionRunner session = new SessionRunner();
    List<String> wrong = new ArrayList<>();
    for (Entry entry : AnswerCorpus.read(name)) {
      List<String> ours = session.ask(entry.sql()).lines();
      if (!ours.equals(entry.answer())) {
        wrong.add("> " + entry.sql() + "\n  " + entry.answer() + "\n  " + ours);
      }
    }
    assertThat(wrong).isEmpty();
  }
}
