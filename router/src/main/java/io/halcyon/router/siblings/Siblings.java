package io.halcyon.router.siblings;

import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// A set of routers to which requests can be broadcast. Thread-safe.
@FunctionalInterface
public interface Siblings {
  /// Sends a request to all routers in parallel. Blocks for a few seconds at most.
  ///
  /// @param enough tests whether a response makes it unnecessary to wait for the others
  Answers ask(RouterQuestion question, Predicate<RouterAnswer> enough);

  /// The result of a broadcast.
  ///
  /// @param silent the routers that did not respond, and the nodes that did not report which
  ///   routers they relay to
  record Answers(List<RouterAnswer> answers, List<String> silent) {
    public Answers {
      answers = List.copyOf(answers);
      silent = List.copyOf(silent);
    }

    /// Returns one repeated field of all responses, concatenated.
    <T> List<T> all(Function<RouterAnswer, List<T>> part) {
      return answers.stream().map(part).flatMap(List::stream).toList();
    }
  }

  /// Returns these routers plus the local one. The local router is queried first; if its response
  /// is sufficient, no request is sent to the others.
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
