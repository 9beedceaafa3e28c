package io.halcyon.bench.dev;

import io.halcyon.bench.compare.CompareCommand;
import io.halcyon.bench.databases.DatabasesCommand;
import io.halcyon.bench.drivers.DriversCommand;
import io.halcyon.bench.everyday.EverydayCommand;
import io.halcyon.bench.isolation.IsolationCommand;
import io.halcyon.bench.scaleout.ScaleOutCommand;
import io.halcyon.bench.summary.SummarizeCommand;
import io.halcyon.bench.tenants.TenantsCommand;
import io.halcyon.bench.tpcc.TpccCommand;
import io.halcyon.bench.tpch.TpchCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// The command that `tools/bench/run` starts.
@Command(
    name = "tools/bench/run",
    description = "Run a developers' benchmark.",
    mixinStandardHelpOptions = true,
    subcommands = {
      CompareCommand.class,
      DatabasesCommand.class,
      DriversCommand.class,
      EverydayCommand.class,
      IsolationCommand.class,
      ScaleOutCommand.class,
      SummarizeCommand.class,
      TenantsCommand.class,
      TpccCommand.class,
      TpchCommand.class
    })
public final class BenchmarksCommand {
  private BenchmarksCommand() {}

  static CommandLine line() {
    return new CommandLine(new BenchmarksCommand())
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  public static void main(String[] arguments) {
    System.exit(line().execute(arguments));
  }
}
