package io.halcyon.raftstorage.transport;

import io.halcyon.core.id.Incarnation;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The identity of this process in peer handshakes, and its means of authentication.
///
/// @param clusterId processes of another cluster are refused; 1 to 128 bytes in UTF-8
/// @param security null for connections without TLS or authentication
/// @param admitsEarlierRelease asked at each handshake with a process of the previous release,
///   which could misread the log entries that it received; must not block. Older ones are always
///   refused
public record PeerIdentity(
    String clusterId,
    Incarnation self,
    @Nullable PeerSecurity security,
    BooleanSupplier admitsEarlierRelease) {
  static final int CLUSTER_ID_BYTES_MAX = 128;

  public PeerIdentity {
    int length = clusterId.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0 || length > CLUSTER_ID_BYTES_MAX) {
      throw new IllegalArgumentException("cluster id must have 1 to 128 bytes: " + clusterId);
    }
  }

  /// Creates an identity for connections without TLS.
  public PeerIdentity(String clusterId, Incarnation self) {
    this(clusterId, self, null, () -> false);
  }
}
