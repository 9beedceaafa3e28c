package io.halcyon.chaos.cluster;

/// Runs the `halcyon` command as an operator would. Thread-safe.
public interface Commands {
  /// @param routers the value of `--router`, if the command has that option
  /// @return the command's output
  /// @throws IllegalStateException with the output, if the command failed
  String run(String routers, String... arguments);
}
