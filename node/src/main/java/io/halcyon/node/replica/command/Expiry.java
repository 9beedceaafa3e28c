package io.halcyon.node.replica.command;

import io.halcyon.core.hlc.HlcTimestamp;

/// Computes when a version with a TTL stops being visible.
public final class Expiry {
  private Expiry() {}

  /// Returns whether a version is invisible at a timestamp; 0 never expires.
  public static boolean expired(long expiresAtMillis, long timestamp) {
    return expiresAtMillis != 0 && expiresAtMillis <= HlcTimestamp.millisOf(timestamp);
  }

  /// Returns when a version written at `timestamp` expires; 0 for never.
  static long at(long timestamp, long ttlMillis) {
    return ttlMillis == 0 ? 0 : HlcTimestamp.millisOf(timestamp) + ttlMillis;
  }
}
