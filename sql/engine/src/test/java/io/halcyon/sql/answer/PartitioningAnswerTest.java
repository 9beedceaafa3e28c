package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Partitioned tables give PostgreSQL's rows and SQLSTATEs. Error messages may differ.
class PartitioningAnswerTest {
  static List<SuitePlacement> placements() {
    return SuitePlacement.inTier(SuitePlacement.MIXED);
  }

  @ParameterizedTest
  @MethodSource("placements")
  void answersArePostgresqls(SuitePlacement placement) {
    Function<String, Answer> session = placement.in(new SessionRunner()::ask);
    List<String> wrong = new ArrayList<>();
    for (AnswerCorpus.Entry entry : AnswerCorpus.read("partitioning")) {
      List<String> ours = session.apply(entry.sql()).lines();
      if (!withoutMessage(ours).equals(withoutMessage(entry.answer()))) {
        wrong.add("\n> " + entry.sql() + "\n  " + entry.answer() + "\n  " + ours);
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static List<String> withoutMessage(List<String> answer) {
    return answer.getFirst().startsWith("!")
        ? List.of(answer.getFirst().substring(0, "! 00000".length()))
        : answer;
  }
}
