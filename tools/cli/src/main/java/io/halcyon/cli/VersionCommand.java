package io.halcyon.cli;

import io.halcyon.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// Prints the versions to include in a bug report.
@Command(
    name = "version",
    header = "Prints Halcyon's version and commit, and the versions of Java and the system.")
final class VersionCommand implements Callable<Integer> {
  private final Terminal terminal;

  VersionCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    for (String line : Version.lines()) {
      terminal.out().println(line);
    }
    terminal
        .out()
        .println("java    " + Runtime.version() + " (" + System.getProperty("java.vendor") + ")");
    terminal
        .out()
        .println(
            "system  "
                + System.getProperty("os.name")
                + " "
                + System.getProperty("os.version")
                + " "
                + System.getProperty("os.arch"));
    return 0;
  }
}
