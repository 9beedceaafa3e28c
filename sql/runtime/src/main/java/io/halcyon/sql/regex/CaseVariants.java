package io.halcyon.sql.regex;

import java.util.Arrays;
import java.util.stream.IntStream;

/// The characters that a character or range matches in a case-insensitive expression. As in
/// PostgreSQL, only the expression is case-mapped, never the text: `I` is the upper case of the
/// dotless `ı`, but `ı` is not a case variant of `I`. Stateless.
final class CaseVariants {
  private CaseVariants() {}

  /// The characters that have another case, ascending. Computed when a range first needs them.
  private static final class Cased {
    static final int[] ALL =
        IntStream.range(0, 0x20000) // the later planes have no letters with case
            .filter(c -> Character.toLowerCase(c) != c || Character.toUpperCase(c) != c)
            .toArray();
  }

  static CharacterSet of(int character) {
    int lower = Character.toLowerCase(character);
    int upper = Character.toUpperCase(character);
    return c -> c == lower || c == upper;
  }

  static CharacterSet ofRange(int from, int to) {
    int[] outside =
        Arrays.stream(Cased.ALL)
            .filter(c -> c >= from && c <= to)
            .flatMap(c -> IntStream.of(Character.toLowerCase(c), Character.toUpperCase(c)))
            .filter(c -> c < from || c > to)
            .sorted()
            .toArray();
    return c -> (c >= from && c <= to) || Arrays.binarySearch(outside, c) >= 0;
  }
}
