package io.halcyon.bench;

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
    description = "Measure a running cluster.",
    mixinStandardHelpOptions = true,
    subcommands = {KvCommand.class, TransferCommand.class})
public final class BenchCommand implements Runnable {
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
}
