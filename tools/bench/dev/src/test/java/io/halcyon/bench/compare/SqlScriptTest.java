package io.halcyon.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.bench.compare.SqlScript.Statement;
import io.halcyon.core.runtime.Randomness;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SqlScriptTest {
  @Test
  void variablesBecomeParametersInTheOrderOfTheirUse() {
    SqlScript script =
        SqlScript.parse(
            """
            \\set a random(1, 2)
            \\set b random(-5,5)
            BEGIN; -- not a statement; nor a :variable
            SELECT :b::int, :a, :b
            """);

    assertThat(script.statements())
        .containsExactly(
            new Statement("BEGIN", List.of()),
            new Statement("SELECT ?::int, ?, ?", List.of("b", "a", "b")));
  }

  @Test
  void quotedTextIsKeptAndTheQuestionMarkOperatorIsEscaped() {
    SqlScript script = SqlScript.parse("SELECT 'a;:b?', \"c;\", $x$ ; $$ :d $x$, j ? 'k';");

    assertThat(script.statements())
        .containsExactly(
            new Statement("SELECT 'a;:b?', \"c;\", $x$ ; $$ :d $x$, j ?? 'k'", List.of()));
  }

  @Test
  void bothBoundsAreDrawn() {
    SqlScript script = SqlScript.parse("\\set a random(1, 2)\nSELECT :a");
    RandomGenerator random = Randomness.seeded(1);

    assertThat(Stream.generate(() -> script.draw(random).get("a")).limit(100)).containsOnly(1L, 2L);
  }

  @Test
  void whatIsOutsideTheSubsetIsRefused() {
    assertThatThrownBy(() -> SqlScript.parse("\\sleep 1\nSELECT 1"))
        .hasMessageEndingWith("sleep 1");
    assertThatThrownBy(() -> SqlScript.parse("SELECT :a")).hasMessageContaining("a is not set");
    assertThatThrownBy(() -> SqlScript.parse("\\set a random(2, 1)")).hasMessageContaining("range");
    assertThatThrownBy(() -> SqlScript.parse("-- empty")).hasMessageContaining("no statement");
  }
}
