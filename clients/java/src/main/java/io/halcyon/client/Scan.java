package io.halcyon.client;

import io.halcyon.core.key.StoredKey;
import org.jspecify.annotations.Nullable;

/// A range scan, which reads entries in key order (unsigned bytes) from one snapshot. Immutable:
/// the methods that change a setting return a copy.
///
/// @param start inclusive; empty for no lower bound
/// @param end exclusive; null or empty for no upper bound
/// @param limit the maximum total number of entries
/// @param pageSize the maximum number of entries per request
public record Scan(
    byte[] start,
    byte @Nullable [] end,
    boolean isReverse,
    long limit,
    int pageSize,
    boolean isKeysOnly,
    ReadOptions options) {
  /// The maximum number of entries that a router returns in one page.
  public static final int PAGE_SIZE_MAX = 10_000;

  private static final int PAGE_SIZE_DEFAULT = 1_000;

  public Scan {
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1: " + limit);
    }
    if (pageSize < 1 || pageSize > PAGE_SIZE_MAX) {
      throw new IllegalArgumentException(
          "pageSize must be 1 to " + PAGE_SIZE_MAX + ": " + pageSize);
    }
  }

  /// Returns a scan of all keys.
  public static Scan all() {
    return range(new byte[0], null);
  }

  public static Scan range(byte[] start, byte @Nullable [] end) {
    return new Scan(
        start, end, false, Long.MAX_VALUE, PAGE_SIZE_DEFAULT, false, ReadOptions.LINEARIZABLE);
  }

  public static Scan range(String start, String end) {
    return range(Text.utf8(start), Text.utf8(end));
  }

  /// Returns a scan of the keys that start with `prefix`.
  public static Scan prefix(byte[] prefix) {
    return range(prefix, StoredKey.prefixEnd(prefix));
  }

  public static Scan prefix(String prefix) {
    return prefix(Text.utf8(prefix));
  }

  /// Returns a copy that scans in descending key order.
  public Scan reverse() {
    return new Scan(start, end, true, limit, pageSize, isKeysOnly, options);
  }

  public Scan limit(long pairs) {
    return new Scan(start, end, isReverse, pairs, pageSize, isKeysOnly, options);
  }

  public Scan pageSize(int pairs) {
    return new Scan(start, end, isReverse, limit, pairs, isKeysOnly, options);
  }

  /// Returns a copy that omits the values.
  public Scan keysOnly() {
    return new Scan(start, end, isReverse, limit, pageSize, true, options);
  }

  public Scan options(ReadOptions options) {
    return new Scan(start, end, isReverse, limit, pageSize, isKeysOnly, options);
  }
}
