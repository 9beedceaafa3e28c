package io.halcyon.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

class MigrationOptionsTest {
  private static final String PASSWORD = " pässword ";

  @TempDir Path directory;

  @Command
  private static final class WithOptions {
    @Mixin final MigrationOptions options = new MigrationOptions();
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
  void aPasswordFileIsReadAsEditorsSaveIt(Charset charset, boolean marked) throws IOException {
    for (String end : List.of("", "\n", "\r\n", "\r", "\n\n")) {
      String text = (marked ? "\uFEFF" : "") + PASSWORD + end;
      Path file = Files.writeString(directory.resolve("password"), text, charset);

      assertThat(passwordIn(file)).isEqualTo(PASSWORD);
    }
  }

  @Test
  void anErrorNamesItsCauseAndNoPartOfThePassword() throws IOException {
    Path file = directory.resolve("password");
    assertThatThrownBy(() -> passwordIn(file))
        .isInstanceOf(ParameterException.class)
        .hasMessage("--source-password-file: cannot read " + file);

    Files.writeString(file, PASSWORD, StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> passwordIn(file))
        .hasMessage("--source-password-file: " + file + " is not a line of text in UTF-8");
  }

  private static String passwordIn(Path file) {
    var command = new WithOptions();
    new CommandLine(command)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(
            "--source=postgresql://127.0.0.1:1/shop",
            "--target=postgresql://127.0.0.1:2",
            "--source-password-file=" + file);
    return command.options.addresses().source().password();
  }
}
