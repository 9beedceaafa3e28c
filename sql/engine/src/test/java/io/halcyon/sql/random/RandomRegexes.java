package io.halcyon.sql.random;

import io.halcyon.core.runtime.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Calls of the functions of regular expressions, over so few letters that groups compete for them.
final class RandomRegexes {
  private static final List<String> ATOMS =
      List.of("a", "a", "a", "b", "b", "c", ".", ".", "[ab]", "[^a]", "\\w", "\\d", "ab");
  private static final List<String> CONSTRAINTS =
      List.of("^", "$", "\\y", "\\m", "(?=a)", "(?!b)", "(?<=a)", "(?<!ab)", "(?=(b))");
  private static final List<String> QUANTIFIERS =
      List.of("*", "*", "+", "+", "?", "?", "{2}", "{0}", "{1}", "{1,1}", "{0,2}", "{1,3}", "{2,}");
  private static final List<String> SIMILAR_PARTS =
      List.of(
          "a",
          "b",
          "c",
          "%",
          "%",
          "_",
          "a*",
          "b+",
          "c?",
          "(a|b)",
          "(ab)*",
          "[ab]",
          "[^a]",
          "#\"",
          "#\"",
          "#%",
          "a{1,2}",
          "|",
          ".",
          "[[:alpha:]%]",
          "[]_]",
          "[#]a]",
          "^");

  private final RandomGenerator random;
  private final List<Integer> closedGroups = new ArrayList<>();
  private int groups;
  private String endProbe = "";

  RandomRegexes(long seed) {
    random = Randomness.seeded(seed);
  }

  String next() {
    groups = 0;
    closedGroups.clear();
    String letters = text();
    String text = "'" + letters + "'";
    String regex = alternatives(3);
    String both = text + ", '" + regex + "'";
    endProbe =
        regex.matches(".*\\\\\\d.*")
            ? "SELECT regexp_count(%s, %d) > 0".formatted(both, letters.length() + 1)
            : "SELECT false";
    return "SELECT "
        + switch (random.nextInt(14)) {
          case 0, 1 -> "regexp_matches(%s, 'g')".formatted(both);
          case 2 -> "regexp_replace(%s, '<\\1|\\2|\\&>', 'g')".formatted(both);
          case 3 -> "regexp_split_to_array(%s)".formatted(both);
          case 4 -> "substring(%s), regexp_like(%1$s), regexp_count(%1$s)".formatted(both);
          case 5 ->
              "regexp_instr(%s, 2, 1, 1, '', %d), regexp_substr(%1$s, 1, 2, '', %2$d)"
                  .formatted(both, random.nextInt(3));
          case 6 -> "regexp_match(%s, 'i')".formatted(both);
          case 7, 8 ->
              "substring(%s SIMILAR '%s' ESCAPE '#'), %1$s SIMILAR TO '%2$s' ESCAPE '#'"
                  .formatted(text, similar());
          default -> "regexp_match(%s)".formatted(both);
        };
  }

  /// Returns a query for whether the last expression has back references and an empty match at the
  /// end of its text. PostgreSQL's search sometimes stops just before such a match.
  String endProbe() {
    return endProbe;
  }

  private String text() {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(9); i > 0; i--) {
      text.append("aaaaaabbbbc1A ".charAt(random.nextInt(14)));
    }
    return text.toString();
  }

  private String similar() {
    StringBuilder pattern = new StringBuilder();
    for (int i = random.nextInt(6); i >= 0; i--) {
      pattern.append(pick(SIMILAR_PARTS));
    }
    return random.nextInt(2) == 0 ? "%#\"" + pattern + "#\"%" : pattern.toString();
  }

  private String alternatives(int depth) {
    StringBuilder regex = new StringBuilder();
    for (int i = random.nextInt(12) == 0 ? 0 : 1 + random.nextInt(depth + 1); i > 0; i--) {
      regex.append(piece(depth));
    }
    return random.nextInt(5) == 0 ? regex + "|" + alternatives(depth) : regex.toString();
  }

  private String piece(int depth) {
    if (random.nextInt(14) == 0) {
      return pick(CONSTRAINTS);
    }
    String atom = atom(depth);
    return random.nextInt(2) == 0
        ? atom
        : atom + pick(QUANTIFIERS) + (random.nextInt(4) == 0 ? "?" : "");
  }

  private String atom(int depth) {
    int kind = random.nextInt(12);
    if (kind == 0 && !closedGroups.isEmpty()) {
      return "\\" + pick(closedGroups);
    }
    if (depth == 0 || kind < 6) {
      return pick(ATOMS);
    }
    if (kind == 6) {
      return "(?:" + alternatives(depth - 1) + ")";
    }
    int number = ++groups;
    String group = "(" + alternatives(depth - 1) + ")";
    closedGroups.add(number);
    return group;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
