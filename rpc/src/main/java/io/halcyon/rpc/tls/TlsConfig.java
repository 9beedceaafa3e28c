package io.halcyon.rpc.tls;

import io.halcyon.core.config.ConfigException;
import io.halcyon.core.config.Describe;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Settings of a server's TLS, prefixes `node.tls` and `router.tls`.
///
/// @param ca certificates of the trusted authorities; with it the other two must be given
/// @param cert the server's certificate
/// @param key the certificate's private key
/// @param insecure allows to listen where others can reach the server although TLS is off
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

  /// How a kind of process makes its TLS.
  @FunctionalInterface
  public interface Maker {
    Tls make(PemFiles files) throws IOException;
  }

  /// Returns the server's TLS; empty if it is off.
  ///
  /// @param prefix of these settings, for messages
  /// @param hosts where the server listens
  /// @throws IOException if the files cannot be read or used
  /// @throws ConfigException if it is off, others can reach a host, and nobody has said `insecure`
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
