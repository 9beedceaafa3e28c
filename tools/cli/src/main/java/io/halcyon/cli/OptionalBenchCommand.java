package io.halcyon.cli;

import io.halcyon.bench.BenchCommand;
import io.halcyon.cli.connection.TlsOptions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// Mounts `halcyon bench`, whose classes are in `lib/bench`. The launcher puts them on the class
/// path for that command only, so no other class of this module may refer to them. Without them,
/// this class is the command's entry in `halcyon --help`.
@Command(name = "bench", description = BenchCommand.DESCRIPTION)
final class OptionalBenchCommand implements Runnable {
  @Unmatched private final List<String> arguments = new ArrayList<>();

  private OptionalBenchCommand() {}

  /// Returns the command with all its subcommands if they are on the class path.
  static CommandLine line() {
    return OptionalBenchCommand.class.getResource("/io/halcyon/bench/BenchCommand.class") == null
        ? new CommandLine(new OptionalBenchCommand())
        : BenchCommand.line(TlsOptions::new, TlsOptions::open);
  }

  @Override
  public void run() {
    throw new IllegalStateException("halcyon bench needs the jars of lib/bench on the class path");
  }
}
