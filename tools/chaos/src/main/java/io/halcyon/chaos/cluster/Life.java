package io.halcyon.chaos.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A server from one start to its end.
///
/// @param process gets the signals; empty if it had ended before it could be asked for
/// @param exit its exit code, once all that it printed is in its log
record Life(Optional<ProcessHandle> process, CompletableFuture<Integer> exit) {
  /// Starts a server, each time it is called.
  interface Starter {
    /// @param log what the server prints is added to it
    Life start(Path log) throws IOException;
  }

  /// Returns what starts a server as a child of this process.
  static Starter ofCommand(List<String> command) {
    return log -> {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      // The settings are ours alone.
      builder.environment().keySet().removeIf(name -> name.startsWith("HALCYON_"));
      Process child = builder.start();
      return new Life(Optional.of(child.toHandle()), child.onExit().thenApply(Process::exitValue));
    };
  }

  boolean isOver() {
    return exit.isDone();
  }

  /// Waits for the end, and brings it about by kill -9 when the time has passed.
  ///
  /// @return whether it came by itself
  boolean end(Duration patience) {
    boolean byItself =
        exit.thenApply(_ -> true)
            .completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!byItself) {
      process.ifPresent(ProcessHandle::destroyForcibly);
      exit.join();
    }
    return byItself;
  }
}
