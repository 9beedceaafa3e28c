package io.halcyon.sql.random;

import io.halcyon.sql.answer.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Sends random calls with regular expressions and format templates to two servers. Their answers
/// must agree to the letter, errors included.
final class PatternDifferential {
  private static final int PER_ZONE = 50;

  private PatternDifferential() {}

  /// Returns the statements that are answered differently, of `count` of each kind.
  static List<String> differences(
      Function<String, Answer> postgres, Function<String, Answer> halcyon, long seed, int count) {
    RandomRegexes regexes = new RandomRegexes(seed);
    RandomFormats formats = new RandomFormats(seed);
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String zone = RandomFormats.ZONES.get(i / PER_ZONE % RandomFormats.ZONES.size());
      if (i % PER_ZONE == 0) {
        var _ = postgres.apply("SET TIME ZONE '" + zone + "'");
        var _ = halcyon.apply("SET TIME ZONE '" + zone + "'");
      }
      String regex = regexes.next();
      for (String sql : List.of(regex, formats.next())) {
        List<String> theirs = postgres.apply(sql).lines();
        List<String> ours = halcyon.apply(sql).lines();
        // Which expressions are too large depends on the engine.
        boolean unanswered = theirs.getFirst().endsWith("regular expression is too complex");
        if (!unanswered
            && !theirs.equals(ours)
            && !(sql.equals(regex) && postgres.apply(regexes.endProbe()).lines().contains("= t"))) {
          differences.add(
              "%s -- in %s%n  PostgreSQL %s%n  Halcyon    %s".formatted(sql, zone, theirs, ours));
        }
      }
    }
    return differences;
  }
}
