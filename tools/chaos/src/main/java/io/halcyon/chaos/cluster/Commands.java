package io.halcyon.chaos.cluster;

/// Runs the `halcyon` command as an operator would. Thread-safe.
public interface Commands {
  /// @param routers what `--router` is, for a command that has it
  /// @return what it printed
  /// @throws IllegalStateException with that, if it failed
  String run(String routers, String... arguments);
}
