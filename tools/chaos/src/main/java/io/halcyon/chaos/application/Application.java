package io.halcyon.chaos.application;

import java.time.Duration;
import java.util.Map;

/// The user's shell commands of a chaos run.
///
/// @param timeout how long the setup and the check may each take
public record Application(Map<Phase, String> commands, Duration timeout) {
  public static final Application NONE = new Application(Map.of(), Duration.ZERO);

  /// When a command runs.
  public enum Phase {
    /// Before the first fault.
    SETUP("setup"),
    /// During the faults.
    RUN("run"),
    /// After recovery.
    CHECK("check");

    private final String title;

    Phase(String title) {
      this.title = title;
    }

    /// Returns the option of `halcyon chaos` that gives the command.
    public String option() {
      return "--" + title;
    }

    String logName() {
      return title + ".log";
    }
  }

  public Application {
    commands = Map.copyOf(commands);
  }

  public boolean has(Phase phase) {
    return commands.containsKey(phase);
  }

  public boolean isEmpty() {
    return commands.isEmpty();
  }
}
