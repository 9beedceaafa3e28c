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

/// The options that name routers, and protect the connection with them: a picocli mixin of mixins.
public final class ConnectionOptions {
  @Option(
      names = "--router",
      split = ",",
      paramLabel = "HOST:PORT",
      defaultValue = "${env:HALCYON_ROUTER:-127.0.0.1:7400}",
      description = "Routers to use, separated by commas (env HALCYON_ROUTER; ${DEFAULT-VALUE}).")
  private List<String> routers = List.of();

  @Mixin private TlsOptions tls = new TlsOptions();

  /// Returns defaults for commands that are given a connection like one that is open already.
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

  /// Returns who the user says he is; empty if he does not.
  public String user() {
    return tls.user();
  }

  public List<String> addresses() {
    return routers;
  }

  /// Returns the routers.
  ///
  /// @throws picocli.CommandLine.ParameterException if files of the protection cannot be used
  public Endpoints routers() {
    return new Endpoints(routers, tls.open());
  }
}
