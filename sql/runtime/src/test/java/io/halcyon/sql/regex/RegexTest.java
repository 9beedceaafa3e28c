package io.halcyon.sql.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The promises that the corpus of answers does not show.
class RegexTest {
  private static boolean matches(String text, String expression) {
    return Regex.of(expression, RegexFlags.NONE).isIn(text);
  }

  @Test
  void expressionsThatMakeBacktrackersRunForeverTakeLinearTime() {
    String text = "a".repeat(20_000);
    assertThat(matches(text, "^(a+)+$")).isTrue();
    assertThat(matches(text + "!", "^(a+)+$")).isFalse();
    assertThat(matches(text, "(a|aa)*b")).isFalse();
  }

  @Test
  void expressionsThatAreTooLargeAreRefused() {
    assertThatThrownBy(() -> matches("a", "((a{200}){200}){200}"))
        .isInstanceOfSatisfying(
            SqlError.class, error -> assertThat(error.sqlState()).isEqualTo("2201B"));
  }

  @Test
  void groupsOfLongTextsAreFoundWithinTheBudget() {
    int[] text = ("ab".repeat(50_000) + "c").codePoints().toArray();
    for (String expression : List.of("^(ab)*(c)?$", "(a|b)+(c)", "^(.*?)(c)$", "((a)(b))*c")) {
      assertThat(Regex.of(expression, RegexFlags.NONE).find(text, 0))
          .isNotNull()
          .satisfies(match -> assertThat(match.ends()[1]).isEqualTo(100_000));
    }
  }

  @Test
  void repeatedWordsAreFoundInALongText() {
    assertThat(matches("one two three ".repeat(1_000) + "end end", "\\m(\\w+) \\1\\M")).isTrue();
  }

  @Test
  void nestingIsBounded() {
    String deep = "(".repeat(100_000) + ")".repeat(100_000);
    assertThatThrownBy(() -> matches("a", deep)).isInstanceOf(SqlError.class);
    String empty = "((((((){255}){255}){255}){255}){255})";
    assertThatThrownBy(() -> matches("a", empty)).isInstanceOf(SqlError.class);
  }
}
