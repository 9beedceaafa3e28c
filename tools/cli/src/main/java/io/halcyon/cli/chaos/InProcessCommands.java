package io.halcyon.cli.chaos;

import io.halcyon.chaos.cluster.Commands;
import io.halcyon.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Runs an operator's commands in this process. On a small machine that a cluster keeps busy,
/// starting a JVM for each would take most of a run's time.
///
/// @param lines creates the picocli parser for a command line
public record InProcessCommands(BiFunction<Terminal, String[], CommandLine> lines)
    implements Commands {
  @Override
  public String run(String routers, String... arguments) {
    var printed = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), printed, printed, false)) {
      code =
          lines
              .apply(terminal, arguments)
              .setDefaultValueProvider(argument ->
                  argument instanceof OptionSpec option ? defaultOf(option, routers) : null)
              .execute(arguments);
    }
    String text = printed.toString(StandardCharsets.UTF_8);
    if (code != 0) {
      throw new IllegalStateException(
          "halcyon %s ended with %d: %s"
              .formatted(String.join(" ", arguments), code, text.strip()));
    }
    return text;
  }

  /// Overrides the connection settings in this process's environment, which are for other clusters.
  private static @Nullable String defaultOf(OptionSpec option, String routers) {
    return switch (option.longestName()) {
      case "--router" -> routers;
      case "--tls-ca", "--tls-cert", "--tls-key", "--user" -> "";
      default -> null;
    };
  }
}
