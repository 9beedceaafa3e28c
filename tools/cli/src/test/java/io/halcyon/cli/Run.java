package io.halcyon.cli;

import io.halcyon.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// What came of a command line that was run in this process.
public record Run(int code, String out, String err) {
  /// Runs `halcyon` with these arguments and no input.
  public static Run halcyon(List<String> words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), out, err, false)) {
      String[] arguments = words.toArray(String[]::new);
      code = HalcyonCommand.line(terminal, arguments).execute(arguments);
    }
    return new Run(
        code,
        out.toString(StandardCharsets.UTF_8).strip(),
        err.toString(StandardCharsets.UTF_8).strip());
  }
}
