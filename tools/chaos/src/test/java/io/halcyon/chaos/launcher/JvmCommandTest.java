package io.halcyon.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class JvmCommandTest {
  @Test
  void flagsKeepTheirOrderAndPrecedeTheCommandsArguments() {
    JvmCommand jvm = new JvmCommand(Path.of("java"), List.of("-Xmx1g"), "a.jar");

    assertThat(jvm.with(List.of("-Xmx2g")).commandLine(List.of("node")))
        .containsExactly("java", "-Xmx1g", "-Xmx2g", "-cp", "a.jar", "io.halcyon.cli.Main", "node");
  }

  @Test
  void everyServerExitsWhenItRunsOutOfMemory() {
    assertThat(JvmCommand.ofThisProcess().flags()).contains("-XX:+ExitOnOutOfMemoryError");
  }
}
