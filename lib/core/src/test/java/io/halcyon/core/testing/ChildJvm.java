package io.halcyon.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a main class in a new JVM of the test's JDK.
///
/// The JVM has only the C1 compiler and the serial collector, which take the least CPU from the
/// tests that run beside it.
public final class ChildJvm {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final String classPath;
  private final String mainClass;
  private final List<String> options = new ArrayList<>();
  private final List<String> arguments = new ArrayList<>();

  /// The exit code, and standard output merged with standard error.
  public record Result(int exitCode, String output) {}

  private ChildJvm(String classPath, String mainClass) {
    this.classPath = classPath;
    this.mainClass = mainClass;
  }

  /// Uses the test's class path.
  public static ChildJvm of(Class<?> mainClass) {
    return of(System.getProperty("java.class.path"), mainClass.getName());
  }

  public static ChildJvm of(String classPath, String mainClass) {
    return new ChildJvm(classPath, mainClass);
  }

  /// Adds options of the JVM.
  public ChildJvm options(String... added) {
    options.addAll(List.of(added));
    return this;
  }

  /// Adds arguments of the main class.
  public ChildJvm arguments(String... added) {
    arguments.addAll(List.of(added));
    return this;
  }

  /// Returns the command line, for a caller that manages the process.
  public List<String> command() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, mainClass));
    command.addAll(arguments);
    return command;
  }

  public Result run() throws IOException, InterruptedException {
    return run(TIMEOUT);
  }

  /// Waits for the JVM to exit. After the timeout it is killed, and the test fails with its output.
  public Result run(Duration timeout) throws IOException, InterruptedException {
    Path file = Files.createTempFile("child-jvm", ".out");
    try {
      Process process =
          new ProcessBuilder(command())
              .redirectErrorStream(true)
              .redirectOutput(file.toFile())
              .start();
      boolean exited;
      try {
        exited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } finally {
        process.destroyForcibly().waitFor();
      }
      String output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      assertThat(exited).as("%s exits within %s: %s", mainClass, timeout, output).isTrue();
      return new Result(process.exitValue(), output);
    } finally {
      Files.delete(file);
    }
  }
}
