package io.halcyon.cli.connection;

import io.halcyon.cli.output.OutputFormat;
import io.halcyon.rpc.Endpoints;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A picocli mixin with the connection options and the output format.
public final class RouterOptions {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "table or json (${DEFAULT-VALUE}).")
  private OutputFormat format = OutputFormat.TABLE;

  /// Returns the routers.
  ///
  /// @throws picocli.CommandLine.ParameterException if the TLS files cannot be used
  public Endpoints routers() {
    return connection.routers();
  }

  public OutputFormat format() {
    return format;
  }
}
