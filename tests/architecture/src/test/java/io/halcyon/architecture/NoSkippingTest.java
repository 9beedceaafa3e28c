package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No test can pass by skipping. One that needs more than a JDK has the tag `environment` and fails
/// without it. Only recorders and comparisons that are run by hand, tagged `manual`, have
/// conditions.
class NoSkippingTest {
  private static final Pattern SKIPS =
      Pattern.compile(
          "[.](Assumptions|TestAbortedException|Disabled)\\b|@(Enabled|Disabled)(On|For|In)");
  private static final Pattern CONDITION = Pattern.compile("@(Enabled|Disabled)If");

  private static boolean maySkip(String source) {
    return SKIPS.matcher(source).find()
        || (CONDITION.matcher(source).find() && !source.contains("@Tag(\"manual\")"));
  }

  @Test
  void noTestSkips() {
    assertThat(SourceTree.tests())
        .isNotEmpty()
        .filteredOn(file -> !file.endsWith("NoSkippingTest.java") && maySkip(SourceTree.read(file)))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "import static org.junit.jupiter.api.Assumptions.assumeTrue;",
        "import org.junit.jupiter.api.Disabled;",
        "@EnabledOnOs(OS.LINUX)",
        "@EnabledIfSystemProperty(named = \"x\", matches = \"y\")"
      })
  void waysToSkipAreFound(String source) {
    assertThat(maySkip(source)).isTrue();
  }
}
