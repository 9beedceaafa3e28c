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

/// Runs system commands.
final class Shell {
  private static final List<String> DIRECTORIES =
      List.of("/usr/sbin", "/sbin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/local/bin");

  /// How long to wait for a command to exit after it has closed its output.
  private static final long SECONDS_MAX = 20;

  private Shell() {}

  /// Returns the path of a command; empty if it is not installed.
  static Optional<String> find(String command) {
    return DIRECTORIES.stream()
        .map(directory -> Path.of(directory, command))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst();
  }

  /// Returns why this process cannot run the given commands as root; empty if it can.
  ///
  /// @param purpose the feature that needs the commands
  /// @param packages the Debian package of each command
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

  /// Runs a command and waits for it to exit.
  ///
  /// @return the command's output
  /// @throws IllegalStateException with the output, if the command failed
  static String run(String... command) {
    return feed("", command);
  }

  /// Runs a command that may be outside the search path, such as an administrative command.
  static String system(String command, String... arguments) {
    return run(
        Stream.concat(Stream.of(find(command).orElse(command)), Stream.of(arguments))
            .toArray(String[]::new));
  }

  /// Runs a command that reads `input`.
  static String feed(String input, String... command) {
    return run(new ProcessBuilder(command), input, String.join(" ", command));
  }

  /// @param line the command's name in error messages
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
