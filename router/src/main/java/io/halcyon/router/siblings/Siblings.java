package io.halcyon.router.siblings;

import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// Routers that can be asked. Thread-safe.
@FunctionalInterface
public interface Siblings {
  /// Puts a question to all of them at once. Blocks, for a few seconds at most.
  ///
  /// @param enough whether, with this answer, the others need not be waited for
  Answers ask(RouterQuestion question, Predicate<RouterAnswer> enough);

  /// What has come of a question.
  ///
  /// @param silent routers that have not answered, and nodes that have not said which attend them
  record Answers(List<RouterAnswer> answers, List<String> silent) {
    public Answers {
      answers = List.copyOf(answers);
      silent = List.copyOf(silent);
    }

    /// Returns a part of all answers together.
    <T> List<T> all(Function<RouterAnswer, List<T>> part) {
      return answers.stream().map(part).flatMap(List::stream).toList();
    }
  }

  /// Returns these and one more, which is asked first: if it says enough, nobody else is.
  default Siblings after(Function<RouterQuestion, RouterAnswer> own) {
    return (question, enough) -> {
      RouterAnswer first = own.apply(question);
      if (enough.test(first)) {
        return new Answers(List.of(first), List.of());
      }
      Answers others = ask(question, enough);
      List<RouterAnswer> all = new ArrayList<>(others.answers());
      all.addFirst(first);
      return new Answers(all, others.silent());
    };
  }
}
