package io.halcyon.cli.connection;

import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.tls.Tls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/// A picocli mixin with the router address and TLS options.
public final class ConnectionOptions {
  @Option(
      names = "--router",
      split = ",",
      paramLabel = "HOST:PORT",
      defaultValue = "${env:HALCYON_ROUTER:-127.0.0.1:7400}",
      description = "Routers to use, separated by commas (env HALCYON_ROUTER; ${DEFAULT-VALUE}).")
  private List<String> routers = List.of();

  @Mixin private TlsOptions tls = new TlsOptions();

  /// Returns option defaults that match an already open connection.
  public static IDefaultValueProvider defaults(Endpoints open) {
    Map<String, String> values = new HashMap<>();
    values.put("--router", String.join(",", open.addresses()));
    Tls tls = open.tls();
    if (tls != null) {
      values.putAll(TlsOptions.values(tls.files()));
    }
    return argument ->
        argument instanceof OptionSpec option ? values.get(option.longestName()) : null;
  }

  /// Returns the user name given in the options; empty if there is none.
  public String user() {
    return tls.user();
  }

  public List<String> addresses() {
    return routers;
  }

  /// Returns the routers.
  ///
  /// @throws picocli.CommandLine.ParameterException if the TLS files cannot be used
  public Endpoints routers() {
    return new Endpoints(routers, tls.open());
  }
}
