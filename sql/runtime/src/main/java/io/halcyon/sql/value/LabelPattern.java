package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import java.util.List;

/// A word of an `lquery` or `ltxtquery`, which matches single labels.
///
/// @param byWords `%`: each of the words between underscores must match a word of the label
/// @param ignoresCase `@`
/// @param prefix `*`: it matches the beginning of a label or word
public record LabelPattern(String text, boolean byWords, boolean ignoresCase, boolean prefix) {
  /// The modifiers that may follow the text.
  public static final String MODIFIERS = "%@*";

  private static final long STEPS_MAX = 200_000_000L;

  public static LabelPattern of(String text, String modifiers) {
    return new LabelPattern(
        text, modifiers.contains("%"), modifiers.contains("@"), modifiers.contains("*"));
  }

  /// Refuses a match that would take too long to be cancelled in time.
  ///
  /// @param cost the sum of the {@linkplain #cost costs} of the patterns that are tried
  /// @throws SqlError 54001
  public static void requireFewSteps(long cost, long pathLength) {
    if (cost * pathLength > STEPS_MAX) {
      throw new SqlError(
          SqlState.STATEMENT_TOO_COMPLEX, "query takes too many steps on this ltree value");
    }
  }

  /// Returns how many times a match reads a label.
  public long cost() {
    return (byWords ? text.length() : 1L) + (ignoresCase ? text.length() : 0);
  }

  public boolean isExact() {
    return !byWords && !ignoresCase && !prefix;
  }

  public boolean matches(String label) {
    String wanted = ignoresCase ? LetterCase.lower(text) : text;
    String given = ignoresCase ? LetterCase.lower(label) : label;
    if (!byWords) {
      return fits(wanted, given);
    }
    List<String> words = words(given);
    return words(wanted).stream().allMatch(word -> Lists.any(words, each -> fits(word, each)));
  }

  private boolean fits(String wanted, String given) {
    return prefix ? given.startsWith(wanted) : given.equals(wanted);
  }

  private static List<String> words(String label) {
    return Lists.filter(List.of(label.split("_", -1)), word -> !word.isEmpty());
  }

  @Override
  public String toString() {
    return text + (byWords ? "%" : "") + (ignoresCase ? "@" : "") + (prefix ? "*" : "");
  }
}
