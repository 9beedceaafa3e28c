package io.halcyon.rpc.tls;

import io.halcyon.core.config.ConfigException;
import io.halcyon.core.config.Describe;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a server, under the prefixes `node.tls` and `router.tls`.
///
/// @param ca the trusted CA certificates; `ca`, `cert` and `key` must be set together
/// @param cert the server's certificate
/// @param key the certificate's private key
/// @param insecure whether the server may listen on a non-loopback address without TLS
@Describe("TLS is enabled when its files are set; they are reloaded when they change.")
public record TlsConfig(
    @Describe("PEM file with the cluster's CA certificates.") @Nullable Path ca,
    @Describe("PEM file with the server's certificate, intermediate ones after it.")
        @Nullable Path cert,
    @Describe("PEM file with the certificate's private key, not encrypted.") @Nullable Path key,
    @Describe(
            "Allow listening on non-loopback addresses without TLS; anyone on the network can"
                + " then read the data.")
        boolean insecure) {
  public static final TlsConfig OFF = new TlsConfig(null, null, null, false);

  public TlsConfig {
    if ((ca == null) != (cert == null) || (ca == null) != (key == null)) {
      throw new IllegalArgumentException("tls.ca, tls.cert and tls.key must be given together");
    }
  }

  /// Creates the {@link Tls} of one kind of process, such as a node or a router.
  @FunctionalInterface
  public interface Maker {
    Tls make(PemFiles files) throws IOException;
  }

  /// Loads the server's TLS settings; empty if TLS is off.
  ///
  /// @param prefix the prefix of these settings, for error messages
  /// @param hosts the hosts on which the server listens
  /// @throws IOException if the files are unreadable or invalid
  /// @throws ConfigException if TLS is off, a host is not a loopback address, and `insecure` is not
  ///   set
  public Optional<Tls> open(String prefix, Maker maker, List<String> hosts) throws IOException {
    Path authorities = ca;
    if (authorities != null) {
      return Optional.of(maker.make(new PemFiles(authorities, cert, key)));
    }
    for (String host : hosts) {
      if (!insecure && !InetAddress.getByName(host).isLoopbackAddress()) {
        throw new ConfigException(
            List.of(
                ("listening on %s without TLS: others could read and change the data. Name %s.ca,"
                        + " %s.cert and %s.key (docs/operate/security.md), or say %s.insecure=true")
                    .formatted(host, prefix, prefix, prefix, prefix)));
      }
    }
    return Optional.empty();
  }
}
