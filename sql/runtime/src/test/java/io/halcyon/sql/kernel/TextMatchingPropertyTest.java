package io.halcyon.sql.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.regex.Regex;
import io.halcyon.sql.regex.RegexFlags;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.value.LetterCase;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Compares the matching of texts with plain definitions.
class TextMatchingPropertyTest {
  private static final List<String> LETTERS = List.of("a", "b", "a", "b", "A", " ", "\n", "%");
  private static final List<String> ANY_LETTERS =
      List.of("a", "b", "a", "B", " ", "%", "İ", "Σ", "ß", "𐐀", "𐐁");

  @SeededTest(runs = 5)
  void likeAgreesWithItsRegularExpression(RandomGenerator random) {
    List<String> parts = List.of("a", "b", "%", "%", "_", "\\%", "\\a", "𐐀");
    for (int i = 0; i < 300; i++) {
      List<String> pattern = some(parts, 6, random);
      Pattern expected =
          Pattern.compile(
              pattern.stream()
                  .map(part ->
                      switch (part) {
                        case "%" -> ".*";
                        case "_" -> ".";
                        default -> part.replace("\\", "");
                      })
                  .collect(Collectors.joining()));
      for (int k = 0; k < 20; k++) {
        String text = text(ANY_LETTERS, random);
        assertThat(LikeFunctions.matches(text, String.join("", pattern)))
            .as("%s like %s", text, pattern)
            .isEqualTo(expected.matcher(text).matches());
      }
    }
  }

  @SeededTest(runs = 5)
  void searchOfManyTextsAgreesWithThatOfEach(RandomGenerator random) {
    List<String> parts =
        List.of(
            "a",
            "b",
            ".",
            "^",
            "$",
            "|",
            "a*",
            "[^a]+",
            "(ab|b$)",
            "(^a)?",
            "\\y",
            "(?=a)",
            "\\Z",
            "(a|b)\\1",
            "a.{7}$");
    for (int i = 0; i < 100; i++) {
      String expression = String.join("", some(parts, 5, random));
      Regex regex =
          Regex.of(
              expression,
              new RegexFlags(random.nextBoolean(), false, random.nextInt(8) == 0, false, false));
      Predicate<String> search = regex.search();
      for (int k = 0; k < 100; k++) {
        String text = text(random.nextInt(8) == 0 ? ANY_LETTERS : LETTERS, random);
        assertThat(search.test(text)).as("%s ~ %s", text, expression).isEqualTo(regex.isIn(text));
      }
    }
  }

  @SeededTest(runs = 5)
  void similarityIsThatOfTheSetsOfTrigrams(RandomGenerator random) {
    for (int i = 0; i < 500; i++) {
      String one = text(ANY_LETTERS, random);
      String other = text(ANY_LETTERS, random);
      Set<Long> shared = trigrams(one);
      shared.retainAll(trigrams(other));
      Set<Long> all = trigrams(one + " " + other);
      assertThat(Trigrams.similarity(Trigrams.distinct(one), Trigrams.distinct(other)))
          .isEqualTo(shared.isEmpty() ? 0 : (float) shared.size() / all.size());
    }
  }

  private static Set<Long> trigrams(String text) {
    Set<Long> all = new HashSet<>();
    Trigrams.ofText(text, all::add);
    return all;
  }

  @SeededTest(runs = 2)
  void caseIsMappedByCodePoint(RandomGenerator random) {
    for (int i = 0; i < 500; i++) {
      String text = text(ANY_LETTERS, random);
      assertThat(LetterCase.lower(text).codePoints().toArray())
          .isEqualTo(text.codePoints().map(Character::toLowerCase).toArray());
      assertThat(LetterCase.upper(text).codePoints().toArray())
          .isEqualTo(text.codePoints().map(Character::toUpperCase).toArray());
    }
  }

  private static String text(List<String> letters, RandomGenerator random) {
    return String.join("", some(letters, random.nextBoolean() ? 4 : 16, random));
  }

  private static List<String> some(List<String> choices, int most, RandomGenerator random) {
    return random.ints(random.nextInt(most + 1), 0, choices.size()).mapToObj(choices::get).toList();
  }
}
