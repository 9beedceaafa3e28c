package io.halcyon.sql.kernel;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lawrence Philips's Metaphone as rewrite rules. Libraries differ from PostgreSQL in common words
/// (`knight` is `NFT` there), and applications store the codes. Stateless.
final class Metaphone {
  private record Rule(Pattern letters, String sound) {}

  /// At each position the first rule that matches applies. A letter that none matches is silent.
  private static final List<Rule> RULES =
      """
      ^A?E>E ^A>A ^I>I ^O>O ^U>U ^[GKP]N>N ^WH>H ^WR>R ^X>S
      (?<=([^C]))\\1>
      (?<!M)B>B
      C(?=IA)>X (?<=S)C(?=[EIY])> C(?=[EIY])>S CH(?=R)|(?<=S)CH>K CH>X C>K
      DG(?=[EIY])>J D>T
      (?<=[BDH]..|H...)G(?=H)> GH>F G(?=N(ED|[^A-Z]|$))> G(?=[EIY])>J G>K
      (?<![CGPST])H(?=[AEIOU])>H (?<!C)K>K P(?=H)>F P>P Q>K
      S(?=I[AO])|SH|SCH(?=W)>X S>S T(?=I[AO])>X TH>0 T>T
      V>F W(?=[AEIOU])>W X>KS Y(?=[AEIOU])>Y Z>S F>F J>J L>L M>M N>N R>R
      """
          .lines()
          .flatMap(line -> Stream.of(line.split(" ")))
          .map(rule -> rule.split(">", -1))
          .map(sides -> new Rule(Pattern.compile(sides[0]), sides[1]))
          .toList();

  private Metaphone() {}

  /// @param word in upper case, from its first letter on
  static String of(String word) {
    StringBuilder code = new StringBuilder();
    int at = 0;
    while (at < word.length()) {
      at = apply(word, at, code);
    }
    return code.toString();
  }

  /// Appends the sound at a position, and returns the next position.
  private static int apply(String word, int at, StringBuilder code) {
    for (Rule rule : RULES) {
      Matcher found =
          rule.letters()
              .matcher(word)
              .region(at, word.length())
              .useTransparentBounds(true)
              .useAnchoringBounds(false);
      if (found.lookingAt()) {
        code.append(rule.sound());
        return found.end();
      }
    }
    return at + 1;
  }
}
