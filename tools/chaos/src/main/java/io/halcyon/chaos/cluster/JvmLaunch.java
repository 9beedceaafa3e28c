package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.Machine;
import io.halcyon.chaos.launcher.JvmCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Starts servers in JVMs of their own, each with the fault-injection agent.
public record JvmLaunch(JvmCommand jvm) implements ServerLaunch {
  /// Little memory, because the machine also runs the tests. Only the first-tier compiler, because
  /// a server here lives for seconds.
  private static final List<String> SMALL_JVM =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-Xms32m",
          "-Xmx256m",
          "-XX:MaxDirectMemorySize=128m");

  /// Launches with the JVM that runs this code.
  ///
  /// @param classes directory or jar of the command
  /// @param classPathFile holds the class path of what the command depends on
  public static JvmLaunch of(Path classes, Path classPathFile) {
    try {
      String classPath =
          classes.toAbsolutePath().normalize() + ":" + Files.readString(classPathFile).strip();
      return new JvmLaunch(JvmCommand.of(classPath).with(SMALL_JVM));
    } catch (IOException e) {
      throw new UncheckedIOException("the cli module has not been built", e);
    }
  }

  /// Launches with the JVM and class path of this process.
  public static JvmLaunch ofThisProcess() {
    // The class data archive halves a server's startup time.
    return new JvmLaunch(
        JvmCommand.ofThisProcess().with(SMALL_JVM).inheriting(JvmLaunch::isOfArchive));
  }

  private static boolean isOfArchive(String flag) {
    return flag.startsWith("-XX:SharedArchiveFile=") || flag.startsWith("-Xlog:cds");
  }

  @Override
  public JvmLaunch forServer(ServerId server, Machine machine) {
    return with(machine.jvmFlags()).with(List.of(ServerLinks.fileOf(machine).jvmFlag(server)));
  }

  @Override
  public String flagsElsewhere() {
    return jvm.flags().stream()
        .filter(flag -> !isOfArchive(flag))
        .map(flag -> '"' + flag + '"')
        .collect(Collectors.joining(" "));
  }

  /// Returns a copy with additional JVM flags.
  public JvmLaunch with(List<String> moreFlags) {
    return new JvmLaunch(jvm.with(moreFlags));
  }

  @Override
  public List<String> command(List<String> arguments) {
    return jvm.commandLine(arguments);
  }
}
