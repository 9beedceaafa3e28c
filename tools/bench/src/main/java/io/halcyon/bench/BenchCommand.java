package io.halcyon.bench;

import io.halcyon.bench.isolation.IsolationCommand;
import io.halcyon.bench.scaleout.ScaleOutCommand;
import io.halcyon.bench.tpcc.TpccCommand;
import io.halcyon.bench.tpch.TpchCommand;
import io.halcyon.bench.vector.VectorCommand;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The `bench` command; the `halcyon` command mounts it.
@Command(
    name = "bench",
    description = "Measure a running cluster, the limits of this machine, or parts of Halcyon.",
    mixinStandardHelpOptions = true,
    subcommands = {
      KvCommand.class,
      TransferCommand.class,
      TpccCommand.class,
      TpchCommand.class,
      VectorCommand.class,
      IsolationCommand.class,
      ScaleOutCommand.class,
      RawCommand.class,
      TlsCommand.class,
      JmhCommand.class
    })
public final class BenchCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  /// Returns the command, with options of TLS wherever it connects with routers.
  public static CommandLine line(Supplier<? extends TlsOptionsProvider> options) {
    CommandLine bench = new CommandLine(new BenchCommand());
    bench.getSubcommands().values().stream()
        .filter(command -> command.getCommandSpec().findOption("--router") != null)
        .forEach(command -> command.addMixin("tls", options.get()));
    return bench;
  }

  /// Runs the command by itself.
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BenchCommand()).setExpandAtFiles(false).execute(arguments));
  }
}
