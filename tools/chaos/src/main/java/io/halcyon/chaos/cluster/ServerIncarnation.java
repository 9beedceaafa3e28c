package io.halcyon.chaos.cluster;

import io.halcyon.chaos.launcher.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// One run of a server process, from its start to its exit.
///
/// @param process receives the signals; empty if it exited before its handle could be obtained
/// @param exit its exit code, once all its output is in its log
record ServerIncarnation(Optional<ProcessHandle> process, CompletableFuture<Integer> exit) {
  /// Starts a server, each time it is called.
  interface Starter {
    /// @param log the file to which the server's output is appended
    ServerIncarnation start(Path log) throws IOException;
  }

  /// Returns a starter that runs a server as a child of this process.
  static Starter ofCommand(List<String> command) {
    return log -> {
      ProcessBuilder builder = Processes.builder(command);
      // The server must not inherit settings from the environment.
      builder.environment().keySet().removeIf(name -> name.startsWith("HALCYON_"));
      Process child = Processes.start(builder, log);
      return new ServerIncarnation(
          Optional.of(child.toHandle()), child.onExit().thenApply(Process::exitValue));
    };
  }

  boolean hasExited() {
    return exit.isDone();
  }

  /// Waits for the process to exit, and kills it (SIGKILL) after the timeout.
  ///
  /// @return whether it exited without being killed
  boolean awaitExitOrKill(Duration timeout) {
    return Processes.awaitExitOrKill(
        exit, timeout, () -> process.ifPresent(ProcessHandle::destroyForcibly));
  }
}
