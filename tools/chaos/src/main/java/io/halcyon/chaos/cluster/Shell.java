package io.halcyon.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the machine's own commands.
final class Shell {
  private static final List<String> DIRECTORIES =
      List.of("/usr/sbin", "/sbin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/local/bin");

  /// After a command has closed its output.
  private static final long SECONDS_MAX = 20;

  private Shell() {}

  /// Returns where a command is; empty if it is not installed.
  static Optional<String> find(String command) {
    return DIRECTORIES.stream()
        .map(directory -> Path.of(directory, command))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst();
  }

  /// Returns why this process could not use some of the machine's commands as root; empty if it
  /// can.
  ///
  /// @param purpose what they are needed for
  /// @param packages Debian's package of each command
  static Optional<String> obstacle(String purpose, Map<String, String> packages) {
    String missing =
        packages.entrySet().stream()
            .filter(each -> find(each.getKey()).isEmpty())
            .map(Map.Entry::getValue)
            .distinct()
            .sorted()
            .collect(Collectors.joining(" "));
    if (!missing.isEmpty()) {
      return Optional.of(
          purpose + " need packages that are not installed: apt-get install " + missing);
    }
    return run("id", "-u").strip().equals("0")
        ? Optional.empty()
        : Optional.of(purpose + " need root: run it with sudo, or in a container as root");
  }

  /// Runs a command to its end.
  ///
  /// @return what it printed
  /// @throws IllegalStateException with what it printed, if it failed
  static String run(String... command) {
    return feed("", command);
  }

  /// Runs a command that may be outside the search path, as those for root are.
  static String system(String command, String... arguments) {
    return run(
        Stream.concat(Stream.of(find(command).orElse(command)), Stream.of(arguments))
            .toArray(String[]::new));
  }

  /// Runs a command that reads `input`.
  static String feed(String input, String... command) {
    return run(new ProcessBuilder(command), input, String.join(" ", command));
  }

  /// @param line what the command is called if it fails
  static String run(ProcessBuilder builder, String input, String line) {
    try {
      Process process = builder.redirectErrorStream(true).start();
      try (var out = process.getOutputStream()) {
        out.write(input.getBytes(StandardCharsets.UTF_8));
      }
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException(line + ": no end after " + SECONDS_MAX + " s");
      }
      if (process.exitValue() != 0) {
        throw new IllegalStateException(
            line + ": exit code " + process.exitValue() + ": " + said.strip());
      }
      return said;
    } catch (IOException e) {
      throw new UncheckedIOException(line, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted in: " + line, e);
    }
  }
}
