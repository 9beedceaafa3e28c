package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/// A key and the version of it that was read. The caller owns the arrays.
///
/// @param value empty in a keys-only scan
/// @param timestamp the commit timestamp of this version
/// @param expiresAtMillis the expiry time in milliseconds since the Unix epoch; 0 if the key does
///   not expire
public record Entry(byte[] key, byte[] value, HlcTimestamp timestamp, long expiresAtMillis) {
  /// Returns the key read as UTF-8.
  public String keyText() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /// Returns the value read as UTF-8.
  public String text() {
    return new String(value, StandardCharsets.UTF_8);
  }

  public Optional<Instant> expiresAt() {
    return expiresAtMillis == 0
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(expiresAtMillis));
  }

  @Override
  public String toString() {
    return keyText() + "=" + text() + "@" + timestamp;
  }
}
