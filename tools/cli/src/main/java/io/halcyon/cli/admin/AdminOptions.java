package io.halcyon.cli.admin;

import io.halcyon.cli.admin.rpc.AdminConnection;
import io.halcyon.cli.admin.rpc.TxnConnection;
import io.halcyon.cli.connection.RouterOptions;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.client.HalcyonClient;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of every admin command.
final class AdminOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  CommandSpec spec;

  @Mixin private RouterOptions shared = new RouterOptions();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "Request timeout (${DEFAULT-VALUE}).")
  Duration timeout = Duration.ZERO;

  AdminConnection connect() {
    return connect(timeout);
  }

  /// Connects with an explicit timeout, for calls that take longer than `--timeout` is intended
  /// for.
  AdminConnection connect(Duration limit) {
    try {
      return new AdminConnection(shared.routers(), limit);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
  }

  TxnConnection connectForTransactions() {
    try {
      return new TxnConnection(shared.routers(), timeout);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
  }

  HalcyonClient connectAsClient() {
    return HalcyonClient.builder().routers(shared.routers()).timeout(timeout).build();
  }

  /// Returns the usage error for an invalid argument.
  ParameterException wrong(String why) {
    return new ParameterException(spec.commandLine(), why);
  }

  OutputFormat format() {
    return shared.format();
  }

  /// Reads `3`, `n3` or `s3`.
  long number(String typed, char letter) {
    String digits = !typed.isEmpty() && typed.charAt(0) == letter ? typed.substring(1) : typed;
    try {
      return Long.parseUnsignedLong(digits);
    } catch (NumberFormatException e) {
      throw new ParameterException(
          spec.commandLine(), "write a number, or for instance " + letter + "1: " + typed);
    }
  }

  /// Reads `3` or `s3`.
  int shard(String typed) {
    long id = number(typed, 's');
    if (id < 0 || id > Integer.MAX_VALUE) {
      throw wrong("there is no shard s" + Long.toUnsignedString(id));
    }
    return (int) id;
  }
}
