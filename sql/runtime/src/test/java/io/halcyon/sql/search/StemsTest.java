package io.halcyon.sql.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Indexes and columns hold lexemes. If one of these fails after an upgrade of the stemmers or a
/// change of the tokenizer, searches would miss the rows that were written before: that needs
/// configurations of other names.
class StemsTest {
  private static final List<String> ROOTS =
      List.of(
          "add", "organ", "univers", "emerg", "geolog", "past", "even", "häus", "cheval", "niñ",
          "красив", "talo", "bøk");

  private static final String ENDINGS =
      "s es ed ing ly ic al ity ist ation ence ness er en ern ung heit lich in innen et ement aient"
          + " ance ique ando ía ción mente ção ões azione heid tje ene ende het arna ssa lla ksi nak ban ság ый ого ться";

  @Test
  void noStemHasChanged() {
    StringBuilder words = new StringBuilder();
    for (String root : ROOTS) {
      for (String first : ENDINGS.split(" ")) {
        words.append(' ').append(root).append(first);
        for (String second : List.of("s", "e", "en", "ed")) {
          words.append(' ').append(root).append(first).append(second);
        }
      }
    }
    assertThat(
            Stream.concat(
                    Stream.of(Configuration.SIMPLE),
                    Stream.of(Language.values()).map(Configuration::of))
                .map(each -> each.vector(words.toString()).toString().hashCode()))
        .containsExactly(
            1500473097,
            -698161597,
            320244986,
            1588575630,
            -148290017,
            1322726381,
            -1735188517,
            -798409115,
            -755628401,
            367648860,
            -944188436,
            -946717854,
            -1014237120,
            1614555153);
  }

  /// The tokenizer skips its patterns before a space, but not before a tab.
  @SeededTest(runs = 5)
  void spacesSeparateAsTabsDo(RandomGenerator random) {
    List<String> pieces = List.of("ab,de,é,1,2e3,e, , , ,.,.,..,-,_,@,:,/,+,~,&,;".split(","));
    for (int i = 0; i < 1_000; i++) {
      String text =
          String.join("", random.ints(8, 0, pieces.size()).mapToObj(pieces::get).toList()) + " ";
      assertThat(tokens(text)).as(text).isEqualTo(tokens(text.replace(' ', '\t')));
    }
  }

  private static List<String> tokens(String text) {
    List<String> all = new ArrayList<>();
    Tokenizer.forEach(text, each -> all.add(each.type() + ":" + each.text().replace('\t', ' ')));
    return all;
  }

  @Test
  void whereTheyAreNewerThanThoseOfPostgresql15() {
    assertThat(Configuration.ENGLISH.vector("added erring")).hasToString("'add':1 'err':2");
  }
}
