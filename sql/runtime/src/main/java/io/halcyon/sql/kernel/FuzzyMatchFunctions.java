package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.apache.commons.codec.language.Soundex;
import org.jspecify.annotations.Nullable;

/// The functions of the extension `fuzzystrmatch`.
final class FuzzyMatchFunctions {
  private static final int LENGTH_MAX = 255;
  private static final int SOUNDEX_LENGTH = 4;

  private FuzzyMatchFunctions() {}

  static void define(KernelTable table) {
    for (String name : List.of("levenshtein", "levenshtein_less_equal")) {
      table.any(name, (a, _) -> bounded(distance(a, 1, 1, 1), a, 2));
      table.any(
          name + "_with_costs",
          (a, _) -> bounded(distance(a, number(a[2]), number(a[3]), number(a[4])), a, 5));
    }
    table.one("soundex", FuzzyMatchFunctions::soundex);
    table.two("difference", FuzzyMatchFunctions::difference);
    table.two("metaphone", FuzzyMatchFunctions::metaphone);
    table.one("dmetaphone", (String word) -> doubleMetaphone(word, false));
    table.one("dmetaphone_alt", (String word) -> doubleMetaphone(word, true));
  }

  private static int number(@Nullable Object argument) {
    return (Integer) Objects.requireNonNull(argument);
  }

  /// If the call has a bound, a greater distance is reported as the bound plus one.
  private static int bounded(long distance, @Nullable Object[] a, int position) {
    int bound = position < a.length ? number(a[position]) : -1;
    long result = bound < 0 ? distance : Math.min(distance, bound + 1L);
    if (result != (int) result) {
      throw Failures.outOfRange("integer");
    }
    return (int) result;
  }

  /// Wagner and Fischer's algorithm over the first two arguments, with one row of the matrix.
  private static long distance(
      @Nullable Object[] a, long insertion, long deletion, long substitution) {
    int[] source = characters(a[0]);
    int[] target = characters(a[1]);
    long[] costs = new long[target.length + 1];
    Arrays.setAll(costs, i -> i * insertion);
    for (int character : source) {
      long diagonal = costs[0];
      costs[0] += deletion;
      for (int i = 1; i < costs.length; i++) {
        long replaced = diagonal + (character == target[i - 1] ? 0 : substitution);
        diagonal = costs[i];
        costs[i] = Math.min(replaced, Math.min(costs[i] + deletion, costs[i - 1] + insertion));
      }
    }
    return costs[target.length];
  }

  private static int[] characters(@Nullable Object text) {
    int[] characters =
        ((String) Objects.requireNonNull(text)).codePoints().limit(LENGTH_MAX + 1).toArray();
    if (characters.length > LENGTH_MAX) {
      throw Failures.invalidParameter(
          "levenshtein argument exceeds maximum length of %d characters".formatted(LENGTH_MAX));
    }
    return characters;
  }

  /// Returns a text in upper case from its first ASCII letter on, with a filler for other
  /// characters.
  private static String letters(String text, String filler) {
    return text.replaceFirst("^[^A-Za-z]++", "")
        .replaceAll("[^A-Za-z]", filler)
        .toUpperCase(Locale.ROOT);
  }

  /// A non-letter separates consonants, as a vowel does.
  private static String soundex(String text) {
    return Soundex.US_ENGLISH_SIMPLIFIED.soundex(letters(text, "A"));
  }

  private static int difference(String left, String right) {
    char[] one = Arrays.copyOf(soundex(left).toCharArray(), SOUNDEX_LENGTH);
    char[] other = Arrays.copyOf(soundex(right).toCharArray(), SOUNDEX_LENGTH);
    return (int) IntStream.range(0, SOUNDEX_LENGTH).filter(i -> one[i] == other[i]).count();
  }

  private static String metaphone(String text, Integer length) {
    if (text.isEmpty()) {
      return text;
    }
    if (text.getBytes(StandardCharsets.UTF_8).length > LENGTH_MAX || length > LENGTH_MAX) {
      throw Failures.invalidParameter(
          "%s exceeds the maximum length of %d bytes"
              .formatted(length > LENGTH_MAX ? "output" : "argument", LENGTH_MAX));
    }
    if (length <= 0) {
      throw new SqlError(SqlState.ZERO_LENGTH_CHARACTER_STRING, "output cannot be empty string");
    }
    String code = Metaphone.of(letters(text, " "));
    return code.substring(0, Math.min(length, code.length()));
  }

  /// PostgreSQL treats non-ASCII letters as silent.
  private static String doubleMetaphone(String word, boolean alternate) {
    String code =
        new DoubleMetaphone().doubleMetaphone(word.replaceAll("\\P{ASCII}", "??"), alternate);
    return code == null ? "" : code.strip();
  }
}
