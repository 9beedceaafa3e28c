package io.halcyon.bench;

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
import io.halcyon.bench.vector.VectorCommand;
import io.halcyon.rpc.tls.Tls;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The `bench` command; the `halcyon` command mounts it.
@Command(
    name = "bench",
    description = BenchCommand.DESCRIPTION,
    mixinStandardHelpOptions = true,
    subcommands = {
      CompareCommand.class,
      DriversCommand.class,
      DatabasesCommand.class,
      KvCommand.class,
      TransferCommand.class,
      TpccCommand.class,
      TpchCommand.class,
      EverydayCommand.class,
      VectorCommand.class,
      IsolationCommand.class,
      TenantsCommand.class,
      ScaleOutCommand.class,
      RawCommand.class,
      TlsCommand.class,
      JmhCommand.class,
      SummarizeCommand.class
    })
public final class BenchCommand implements Runnable {
  /// A constant, so that `halcyon --help` can show it without loading this class.
  public static final String DESCRIPTION =
      "Measure a running cluster, the limits of this machine, or parts of Halcyon.";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  /// Returns the command, with TLS options on each subcommand that connects to routers.
  ///
  /// @param tlsOptions creates a picocli mixin
  /// @param open returns the configuration that a parsed mixin describes; null without TLS
  public static <T> CommandLine line(Supplier<T> tlsOptions, Function<T, @Nullable Tls> open) {
    CommandLine bench = new CommandLine(new BenchCommand());
    for (CommandLine subcommand : bench.getSubcommands().values()) {
      if (subcommand.getCommandSpec().userObject() instanceof RouterClientCommand client) {
        T options = tlsOptions.get();
        subcommand.addMixin("tls", options);
        client.useTls(() -> open.apply(options));
      }
    }
    return bench;
  }

  /// Runs the command standalone.
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BenchCommand()).setExpandAtFiles(false).execute(arguments));
  }
}
