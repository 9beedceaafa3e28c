package io.halcyon.chaos.launcher;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// How a JVM that runs the `halcyon` command is started.
///
/// @param flags of the JVM; a later flag overrides an earlier one
/// @param classPath of the command
public record JvmCommand(Path java, List<String> flags, String classPath) {
  private static final String MAIN = "io.halcyon.cli.Main";

  private static final List<String> SERVER_FLAGS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Xshare:auto",
          // A server whose thread died of an OutOfMemoryError would keep running without serving.
          "-XX:+ExitOnOutOfMemoryError");

  public JvmCommand {
    flags = List.copyOf(flags);
  }

  /// Returns this process's JVM with the flags that every server needs, on another class path.
  public static JvmCommand of(String classPath) {
    return new JvmCommand(
        Path.of(System.getProperty("java.home"), "bin", "java"), SERVER_FLAGS, classPath);
  }

  /// Like [#of], on this process's class path.
  public static JvmCommand ofThisProcess() {
    return of(System.getProperty("java.class.path"));
  }

  /// Returns a copy with more flags appended.
  public JvmCommand with(List<String> moreFlags) {
    List<String> all = new ArrayList<>(flags);
    all.addAll(moreFlags);
    return new JvmCommand(java, all, classPath);
  }

  /// Returns a copy that also has this process's JVM flags that match the predicate.
  public JvmCommand inheriting(Predicate<String> inherited) {
    return with(
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(inherited)
            .toList());
  }

  /// Returns the command line that runs `halcyon` with these arguments.
  public List<String> commandLine(List<String> arguments) {
    List<String> line = new ArrayList<>();
    line.add(java.toString());
    line.addAll(flags);
    line.addAll(List.of("-cp", classPath, MAIN));
    line.addAll(arguments);
    return line;
  }
}
