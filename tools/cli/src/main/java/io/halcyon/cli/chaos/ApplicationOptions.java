package io.halcyon.cli.chaos;

import io.halcyon.chaos.application.Application;
import io.halcyon.chaos.application.Application.Phase;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of `halcyon chaos` that give the user's own commands.
final class ApplicationOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Option(
      names = "--run",
      paramLabel = "COMMAND",
      description =
          "Your program, as a shell command. It runs during the faults, until it exits or gets "
              + "SIGTERM after --time. The cluster is in HALCYON_ROUTER, DATABASE_URL, JDBC_URL, "
              + "PGHOST and PGPORT.")
  private @Nullable String run;

  @Option(
      names = "--setup",
      paramLabel = "COMMAND",
      description = "A shell command that runs before the first fault, for example a migration.")
  private @Nullable String setup;

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description = "A shell command that runs after recovery, and must exit with 0.")
  private @Nullable String check;

  @Option(
      names = "--command-timeout",
      paramLabel = "TIME",
      defaultValue = "5m",
      description = "How long --setup and --check may each take (${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  Application application() {
    if (!timeout.isPositive()) {
      throw new ParameterException(spec.commandLine(), "--command-timeout must be positive");
    }
    Map<Phase, String> commands = new EnumMap<>(Phase.class);
    put(commands, Phase.SETUP, setup);
    put(commands, Phase.RUN, run);
    put(commands, Phase.CHECK, check);
    return new Application(commands, timeout);
  }

  /// A blank command, as from an unset variable, would pass without checking anything.
  private void put(Map<Phase, String> commands, Phase phase, @Nullable String command) {
    if (command == null) {
      return;
    }
    if (command.isBlank()) {
      throw new ParameterException(spec.commandLine(), phase.option() + ": the command is empty");
    }
    commands.put(phase, command);
  }
}
