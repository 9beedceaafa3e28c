package io.halcyon.rpc;

import io.halcyon.rpc.tls.Tls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The addresses of interchangeable servers, and the TLS settings for connecting to them.
///
/// @param addresses at least one, each as `host:port`
/// @param tls null for plaintext connections
public record Endpoints(List<String> addresses, @Nullable Tls tls) {
  public Endpoints {
    addresses = List.copyOf(addresses);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("at least one address is needed");
    }
  }

  /// Returns endpoints for plaintext connections.
  public static Endpoints plain(List<String> addresses) {
    return new Endpoints(addresses, null);
  }

  /// Returns endpoints with the same TLS settings and different addresses.
  public Endpoints at(List<String> others) {
    return new Endpoints(others, tls);
  }
}
