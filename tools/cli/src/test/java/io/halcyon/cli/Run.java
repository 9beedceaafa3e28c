package io.halcyon.cli;

import io.halcyon.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.ToIntFunction;

/// What came of a command line that was run in this process.
public record Run(int code, String out, String err) {
  /// Runs `halcyon`, and returns its exit code. Like the real command, it loads only the options of
  /// the named subcommand.
  public static int execute(Terminal terminal, String... arguments) {
    return HalcyonCommand.line(terminal, arguments).execute(arguments);
  }

  /// Runs `halcyon` with these arguments and no input.
  public static Run halcyon(List<String> words) {
    return of(terminal -> execute(terminal, words.toArray(String[]::new)));
  }

  /// Runs a command without input. It returns its exit code.
  public static Run of(ToIntFunction<Terminal> command) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), out, err, false)) {
      code = command.applyAsInt(terminal);
    }
    return new Run(
        code,
        out.toString(StandardCharsets.UTF_8).strip(),
        err.toString(StandardCharsets.UTF_8).strip());
  }
}
