package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.value.LabelPath;
import io.halcyon.sql.value.LabelPattern;
import io.halcyon.sql.value.PathPattern;
import java.util.ArrayList;
import java.util.List;

/// The text formats of `ltree` and `lquery` (PostgreSQL's manual, F.23.1). Stateless.
public final class LabelPathText {
  private static final int MAX = LabelPath.LABELS_MAX;

  private LabelPathText() {}

  /// Returns a text that is a valid `ltree`.
  ///
  /// @throws SqlError 42601, 42622 or 54000 if it is not one
  public static String readPath(String text) {
    if (text.isEmpty()) {
      return text;
    }
    requireCount("ltree labels", LabelPath.depth(text));
    LabelScanner in = new LabelScanner(text, "ltree");
    do {
      var _ = in.label();
    } while (in.accept('.'));
    if (!in.atEnd()) {
      throw in.unexpected();
    }
    return text;
  }

  /// @throws SqlError 54000 if a path or pattern has too many of something
  public static void requireCount(String what, int count) {
    if (count > MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "number of %s (%d) exceeds the maximum allowed (%d)".formatted(what, count, MAX));
    }
  }

  public static PathPattern readPattern(String text) {
    requireCount("lquery items", LabelPath.depth(text));
    ValueLimit.requireParts(text.length());
    LabelScanner in = new LabelScanner(text, "lquery");
    List<PathPattern.Level> levels = new ArrayList<>();
    do {
      levels.add(level(in));
    } while (in.accept('.'));
    if (!in.atEnd()) {
      throw in.unexpected();
    }
    return new PathPattern(levels);
  }

  private static PathPattern.Level level(LabelScanner in) {
    boolean any = in.accept('*');
    boolean negated = !any && in.accept('!');
    List<LabelPattern> alternatives = any ? List.of() : alternatives(in, negated);
    if (!in.accept('{')) {
      return new PathPattern.Level(alternatives, negated, any ? 0 : 1, any ? MAX : 1, false);
    }
    int min = in.sees(next -> next == ',') ? 0 : limit(in, "Low", 0);
    int max = !in.accept(',') ? min : in.sees(next -> next == '}') ? MAX : limit(in, "High", min);
    if (!in.accept('}')) {
      throw in.unexpected();
    }
    return new PathPattern.Level(alternatives, negated, min, max, true);
  }

  private static List<LabelPattern> alternatives(LabelScanner in, boolean negated) {
    if (negated && (in.atEnd() || in.sees(next -> "%@*|{.".indexOf(next) >= 0))) {
      throw in.syntaxErrorAt(in.position()).withDetail("Empty labels are not allowed.");
    }
    List<LabelPattern> alternatives = new ArrayList<>();
    do {
      alternatives.add(LabelPattern.of(in.label(), modifiers(in)));
    } while (in.accept('|'));
    return alternatives;
  }

  static String modifiers(LabelScanner in) {
    return in.run(next -> LabelPattern.MODIFIERS.indexOf(next) >= 0);
  }

  private static int limit(LabelScanner in, String which, int min) {
    String digits = in.run(next -> next >= '0' && next <= '9');
    if (digits.isEmpty()) {
      throw in.unexpected();
    }
    int value = digits.chars().reduce(0, (sum, digit) -> Math.min(MAX + 1, 10 * sum + digit - '0'));
    if (value > MAX) {
      throw in.invalid(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "%s limit (%.20s) exceeds the maximum allowed (%d), at character %d."
              .formatted(which, digits, MAX, in.position() - digits.length()));
    }
    if (value < min) {
      throw in.invalid(
          SqlState.SYNTAX_ERROR,
          "Low limit (%d) is greater than high limit (%d), at character %d."
              .formatted(min, value, in.position() - digits.length()));
    }
    return value;
  }
}
