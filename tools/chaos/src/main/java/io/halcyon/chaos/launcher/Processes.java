package io.halcyon.chaos.launcher;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Starts, finds, signals and stops the processes of servers. Stateless.
public final class Processes {
  private Processes() {}

  /// Returns the builder of a process that reads no input.
  public static ProcessBuilder builder(List<String> commandLine) {
    return new ProcessBuilder(commandLine)
        .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
  }

  /// Starts a process whose output and errors are appended to a file.
  public static Process start(ProcessBuilder builder, Path log) throws IOException {
    return builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /// Returns when a process started, in milliseconds since 1970; 0 if that is unknown.
  public static long startMillis(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
  }

  /// Returns a process if it is still running. Its [start time][#startMillis] distinguishes it from
  /// a later process with the same id.
  public static Optional<ProcessHandle> find(long pid, long startMillis) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(process -> startMillis(process) == startMillis);
  }

  /// Sends a signal that the JDK cannot send.
  ///
  /// @param name for instance STOP or CONT
  /// @return whether it was sent
  /// @throws IOException if no shell can be started
  public static boolean signal(ProcessHandle process, String name)
      throws IOException, InterruptedException {
    String kill = "kill -" + name + " " + process.pid();
    return new ProcessBuilder("/bin/sh", "-c", kill).start().waitFor() == 0;
  }

  /// Returns whether SIGSTOP has frozen a process.
  public static boolean isPaused(ProcessHandle process) throws IOException {
    String pid = Long.toString(process.pid());
    if (!Files.isDirectory(Path.of("/proc/self"))) {
      try (InputStream state =
          builder(List.of("ps", "-o", "stat=", "-p", pid)).start().getInputStream()) {
        return new String(state.readAllBytes(), StandardCharsets.UTF_8).strip().startsWith("T");
      }
    }
    try {
      String stat = Files.readString(Path.of("/proc", pid, "stat"), StandardCharsets.ISO_8859_1);
      return stat.startsWith(") T", stat.lastIndexOf(')'));
    } catch (IOException e) {
      if (process.isAlive()) {
        throw e;
      }
      return false;
    }
  }

  /// Terminates a process (SIGTERM), and kills it (SIGKILL) if that takes longer than `timeout`.
  ///
  /// @return whether it exited without being killed
  public static boolean stop(ProcessHandle process, Duration timeout) {
    process.destroy();
    return awaitExitOrKill(process.onExit(), timeout, process::destroyForcibly);
  }

  /// Kills a process (SIGKILL) and waits until it has exited.
  public static void kill(ProcessHandle process) {
    process.destroyForcibly();
    process.onExit().join();
  }

  /// Waits until a process has exited, and kills it if that takes longer than `timeout`.
  ///
  /// @return whether it exited without being killed
  public static boolean awaitExitOrKill(
      CompletableFuture<?> exit, Duration timeout, Runnable kill) {
    boolean byItself =
        exit.thenApply(_ -> true)
            .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!byItself) {
      kill.run();
      exit.join();
    }
    return byItself;
  }

  /// Returns the resident memory of a process in bytes, if the operating system reports it.
  public static Optional<Long> residentBytes(ProcessHandle process) {
    Path status = Path.of("/proc", Long.toString(process.pid()), "status");
    try {
      return Files.readAllLines(status).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .map(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
          .findFirst();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }
}
