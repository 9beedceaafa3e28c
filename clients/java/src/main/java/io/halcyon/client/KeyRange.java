package io.halcyon.client;

import io.halcyon.core.key.StoredKey;
import java.util.Arrays;

/// The keys from `start` (inclusive) to `end` (exclusive).
///
/// @param start empty for no lower bound
/// @param end empty for no upper bound
public record KeyRange(byte[] start, byte[] end) {
  public static KeyRange of(String start, String end) {
    return new KeyRange(Text.utf8(start), Text.utf8(end));
  }

  /// Returns the range of one key.
  public static KeyRange key(byte[] key) {
    return new KeyRange(Limits.key(key), Arrays.copyOf(key, key.length + 1));
  }

  public static KeyRange key(String key) {
    return key(Text.utf8(key));
  }

  /// Returns the range of the keys that begin with a prefix. An empty prefix matches all keys.
  public static KeyRange prefix(byte[] prefix) {
    byte[] end = StoredKey.prefixEnd(prefix);
    return new KeyRange(prefix, end == null ? new byte[0] : end);
  }

  public static KeyRange prefix(String prefix) {
    return prefix(Text.utf8(prefix));
  }
}
