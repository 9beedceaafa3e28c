package io.halcyon.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandOutputTest {
  private final List<String> shown = new ArrayList<>();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private long nanos;
  private final CommandOutput output = new CommandOutput(() -> nanos, shown::add);

  @Test
  void linesLoseTheirColorsAndAreCutButTheLogIsWhole() throws IOException {
    String printed = "\033[31mröt\033[0m\r\n" + "x".repeat(100_000) + "\nno line break";
    print(printed);

    assertThat(shown)
        .containsExactly(
            "röt", "x".repeat(CommandOutput.LINE_BYTES_MAX + 1) + "…", "no line break");
    assertThat(log.toString(StandardCharsets.UTF_8)).isEqualTo(printed);
  }

  @Test
  void aFloodKeepsTheStartOfEachSecondAndTheEnd() throws IOException {
    print("a\n".repeat(1_000));
    nanos = 1_000_000_000;
    print("b\n".repeat(1_000));

    assertThat(output.lines())
        .extracting(CommandOutput.Line::number)
        .hasSize(2 * CommandOutput.LINES_PER_SECOND_MAX + CommandOutput.LAST_LINES)
        .isSorted()
        .contains(1L, 1_001L, 2_000L);
    assertThat(output.linesPerSecond().values()).containsExactly(1_000L, 1_000L);
  }

  @Test
  void aLongRunKeepsABoundedNumberOfLines() throws IOException {
    for (int second = 0; second < 1_000; second++) {
      nanos = second * 1_000_000_000L;
      print("a\n".repeat(10));
    }

    assertThat(output.lines()).hasSize(CommandOutput.LINES_MAX + CommandOutput.LAST_LINES);
  }

  private void print(String text) throws IOException {
    output.read(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), log);
  }
}
