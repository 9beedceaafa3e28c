package io.halcyon.cli;

import io.halcyon.cli.input.Arguments;
import io.halcyon.cli.output.Logs;
import io.halcyon.cli.output.Terminal;
import picocli.CommandLine;

/// The process's entry point.
public final class Main {
  private Main() {}

  /// Runs one command line and exits with 0 on success, 1 on failure, or 2 on a usage error.
  public static void main(String[] args) {
    Logs.forCommands();
    int code;
    try (Terminal terminal = Terminal.system()) {
      code = run(terminal, args);
    }
    System.exit(code);
  }

  private static int run(Terminal terminal, String[] arguments) {
    try {
      Arguments.requireIntact(arguments);
    } catch (IllegalArgumentException e) {
      terminal.report("error: " + e.getMessage());
      return CommandLine.ExitCode.USAGE;
    }
    return HalcyonCommand.line(terminal, arguments).execute(arguments);
  }
}
