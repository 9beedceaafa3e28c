package io.halcyon.sql.random;

import io.halcyon.sql.answer.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Sends the scripts of `boundaries.grammar` to two servers: values at the ends of their ranges,
/// malformed literals and definitions, and failed statements. Unlike in {@link Differential}, both
/// must fail alike, so rows and SQLSTATEs are compared without excuses.
final class BoundaryDifferential {
  private BoundaryDifferential() {}

  /// Returns the scripts that are answered differently, of `count`.
  static List<String> differences(
      Function<String, Answer> postgres, Function<String, Answer> halcyon, long seed, int count) {
    Grammar grammar = new Grammar("boundaries", seed);
    List<String> scripts = new ArrayList<>(grammar.tearDown());
    scripts.addAll(grammar.setUp());
    for (int i = 0; i < count; i++) {
      scripts.add(grammar.next().sql());
    }
    scripts.addAll(grammar.tearDown());
    List<String> differences = new ArrayList<>();
    for (String script : scripts) {
      List<String> theirs = outcomes(script, postgres);
      List<String> ours = outcomes(script, halcyon);
      if (!theirs.equals(ours)) {
        differences.add("%s%n  PostgreSQL %s%n  Halcyon    %s".formatted(script, theirs, ours));
      }
    }
    return differences;
  }

  /// The statements of a script are sent one by one, so that it goes on after an error.
  private static List<String> outcomes(String script, Function<String, Answer> server) {
    List<String> outcomes = new ArrayList<>();
    for (String sql : script.split(" ;; ", -1)) {
      Answer answer = server.apply(sql);
      Answer.Failure error = answer.error();
      outcomes.add(error == null ? answer.rows().toString() : error.sqlState());
    }
    return outcomes;
  }
}
