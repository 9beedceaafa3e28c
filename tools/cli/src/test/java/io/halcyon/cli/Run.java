package io.halcyon.cli;

import io.halcyon.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// What came of a command line that was run in this process.
public record Run(int code, String out, String err) {
  /// Runs `halcyon`, and returns its exit code. Like the real command, it loads only the options of
  /// the named subcommand.
  public static int execute(Terminal terminal, String... arguments) {
    return HalcyonCommand.line(terminal, arguments).execute(arguments);
  }

  /// Runs `halcyon` with these arguments and no input.
  public static Run halcyon(List<String> words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), out, err, false)) {
      code = execute(terminal, words.toArray(String[]::new));
    }
    return new Run(
        code,
        out.toString(StandardCharsets.UTF_8).strip(),
        err.toString(StandardCharsets.UTF_8).strip());
  }
}
