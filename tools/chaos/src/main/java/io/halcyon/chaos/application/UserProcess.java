package io.halcyon.chaos.application;

import io.halcyon.chaos.launcher.JvmCommand;
import io.halcyon.chaos.launcher.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// One running shell command, below its {@link Supervisor}. Closing it kills all its processes, and
/// so does the end of this JVM. Driven by one thread.
final class UserProcess implements AutoCloseable {
  /// Longer than the supervisor tries to kill.
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(30);

  private final Process supervisor;
  private final CompletableFuture<Long> endNanos = new CompletableFuture<>();
  private final Thread killAtExit = Thread.ofPlatform().unstarted(this::kill);

  /// Starts a command in the current directory.
  ///
  /// @param environment edits the variables that the command inherits
  UserProcess(
      String command,
      Consumer<Map<String, String>> environment,
      CommandOutput output,
      Path log,
      LongSupplier runNanos)
      throws IOException {
    JvmCommand jvm = JvmCommand.ofThisProcess();
    ProcessBuilder builder =
        new ProcessBuilder(
                jvm.java().toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-Xmx32m",
                "-cp",
                jvm.classPath(),
                Supervisor.class.getName(),
                command)
            .redirectErrorStream(true);
    environment.accept(builder.environment());
    // This throws once the JVM is shutting down, so no command starts after Ctrl-C.
    Runtime.getRuntime().removeShutdownHook(killAtExit);
    supervisor = builder.start();
    Runtime.getRuntime().addShutdownHook(killAtExit);
    Thread.ofPlatform().daemon().name("chaos-output").start(() -> read(output, log, runNanos));
  }

  private void read(CommandOutput output, Path log, LongSupplier runNanos) {
    try (InputStream in = supervisor.getInputStream();
        OutputStream copy = Files.newOutputStream(log)) {
      output.read(in, copy);
      endNanos.complete(runNanos.getAsLong());
    } catch (IOException e) {
      endNanos.completeExceptionally(new UncheckedIOException("cannot write " + log, e));
    }
  }

  /// Returns whether the command and all its processes have ended within a time.
  boolean awaitExit(Duration timeout) throws InterruptedException {
    return supervisor.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Sends SIGTERM to all processes of the command.
  ///
  /// @return false if the command has already ended
  boolean terminate() {
    try {
      supervisor.getOutputStream().write('T');
      supervisor.getOutputStream().flush();
      return true;
    } catch (IOException closedPipe) {
      return false;
    }
  }

  /// Only after the exit.
  int exitCode() {
    return supervisor.exitValue();
  }

  /// Waits for the last output, and returns its time. Only after the exit.
  long endNanos() {
    return endNanos.orTimeout(KILL_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private void kill() {
    try {
      supervisor.getOutputStream().close();
    } catch (IOException closedPipe) {
      // The supervisor has exited.
    }
    var _ =
        Processes.awaitExitOrKill(supervisor.onExit(), KILL_TIMEOUT, supervisor::destroyForcibly);
  }

  @Override
  public void close() {
    kill();
    try {
      Runtime.getRuntime().removeShutdownHook(killAtExit);
    } catch (IllegalStateException _) {
      // The JVM is shutting down, and the hook is harmless.
    }
  }
}
