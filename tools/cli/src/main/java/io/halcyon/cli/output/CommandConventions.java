package io.halcyon.cli.output;

import io.halcyon.core.config.ConfigException;
import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.HalcyonException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParameterException;

/// The behavior shared by all commands, on the command line and in the shell: argument parsing,
/// help output, and the mapping of failures to messages and exit codes. Stateless.
public final class CommandConventions {
  private CommandConventions() {}

  /// Applies the conventions to a command and to the subcommands that it has so far.
  public static CommandLine apply(CommandLine root, Terminal terminal) {
    addHelp(root);
    terminal.printHelpOf(root);
    return root.registerConverter(Duration.class, DurationText::parse)
        .setCaseInsensitiveEnumValuesAllowed(true)
        // An argument such as @ann is text, not the name of a file of arguments.
        .setExpandAtFiles(false)
        .setUsageHelpWidth(100)
        .setExecutionStrategy(parsed -> execute(parsed, terminal))
        .setParameterExceptionHandler((wrong, _) -> explain(wrong, terminal))
        .setExecutionExceptionHandler(failures(terminal));
  }

  /// Runs a command, and fails it if its output could not be written.
  private static int execute(CommandLine.ParseResult parsed, Terminal terminal) {
    int code = new CommandLine.RunLast().execute(parsed);
    try {
      terminal.deliver();
    } catch (UncheckedIOException e) {
      throw new CommandLine.ExecutionException(parsed.commandSpec().commandLine(), "no output", e);
    }
    return code;
  }

  /// Reports a usage error, and shows the help only for a group of commands.
  private static int explain(ParameterException wrong, Terminal terminal) {
    CommandLine command = wrong.getCommandLine();
    terminal.report("error: " + wrong.getMessage());
    boolean group =
        !command.getSubcommands().isEmpty()
            && command.getCommandSpec().options().stream()
                .allMatch(option -> option.usageHelp() || option.versionHelp());
    if (!CommandLine.UnmatchedArgumentException.printSuggestions(wrong, command.getErr())) {
      if (group) {
        terminal.err().println();
        command.usage(command.getErr());
      } else {
        terminal
            .err()
            .println("See: " + command.getCommandSpec().qualifiedName().strip() + " --help");
      }
    }
    return CommandLine.ExitCode.USAGE;
  }

  private static void addHelp(CommandLine line) {
    if (!line.getCommandSpec().mixinStandardHelpOptions()) {
      line.getCommandSpec().mixinStandardHelpOptions(true);
    }
    line.getSubcommands().values().forEach(CommandConventions::addHelp);
  }

  private static IExecutionExceptionHandler failures(Terminal terminal) {
    return (exception, _, _) -> {
      terminal.flush();
      switch (exception) {
        case HalcyonException failed -> {
          terminal.report("error: " + failed.failure().message());
          String hint = Failures.hint(failed.failure());
          if (!hint.isEmpty()) {
            terminal.err().println(hint);
          }
        }
        case ConfigException wrong -> {
          terminal.err().println("error: " + wrong.getMessage());
          return CommandLine.ExitCode.USAGE;
        }
        case Exception coding
            when coding instanceof CharacterCodingException
                || coding.getCause() instanceof CharacterCodingException ->
            terminal
                .err()
                .println("error: the input is not UTF-8: convert it, for instance with iconv");
        case Exception other -> {
          String message = other.getMessage();
          terminal.report(
              "error: " + (message == null || message.isBlank() ? other.toString() : message));
          if (Boolean.getBoolean("halcyon.stacktrace")) {
            other.printStackTrace(terminal.err());
          }
        }
      }
      return CommandLine.ExitCode.SOFTWARE;
    };
  }
}
