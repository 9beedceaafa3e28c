package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.AnswerCorpus.Entry;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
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
    replay(name, placement.in(new SessionRunner()::ask));
  }

  /// Stored SQL of release 0.4.0 has names, and gets ids as DDL concerns it.
  @ParameterizedTest
  @CsvSource({
    "stored-forms, 1000",
    "stored-forms, 12",
    "stored-forms, 47",
    "dependent-renames, 1000",
    "dependent-renames, 35",
    "rename-captures, 1000",
    "rename-captures, 20",
    "dependants, 1000",
    "partitions, 40"
  })
  void soAreTheyOverStoredNames(String name, int namedUntil) {
    SessionRunner sql = new SessionRunner();
    AtomicInteger statements = new AtomicInteger();
    replay(
        name,
        statement -> {
          Answer answer = sql.ask(statement);
          if (statements.getAndIncrement() < namedUntil) {
            EarlierForms.withNames(sql.storage);
            assertThat(sql.storage.readSnapshot(CatalogStore::load).all())
                .flatMap(StoredTexts::of)
                .noneMatch(StoredText::hasIds);
          }
          return answer;
        });
  }

  private static void replay(String name, Function<String, Answer> session) {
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
