package io.halcyon.sql.encoding;

import io.halcyon.core.key.StoredKey;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keys to read: a point, or a range.
///
/// @param start the key of a point; else the first key of the range
/// @param end the first key behind it; null for a point
/// @param part the distribution part of all its keys, so that one shard is asked; null if that is
///   not known
public record KeyRange(byte[] start, byte @Nullable [] end, byte @Nullable [] part) {
  /// Returns the range of all keys that begin alike, on whatever shards.
  public static KeyRange of(byte[] prefix) {
    return new KeyRange(prefix, StoredKey.prefixEnd(prefix), null);
  }

  public static List<KeyRange> points(List<byte[]> keys) {
    return keys.stream().map(key -> new KeyRange(key, null, null)).toList();
  }

  /// Returns whether a range has a key.
  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(start, key) <= 0 && Arrays.compareUnsigned(key, toBefore()) < 0;
  }

  /// Returns what is left of a range.
  ///
  /// @param last the last key that was read
  /// @param reverse whether it is read from its end
  public KeyRange behind(byte[] last, boolean reverse) {
    return reverse
        ? new KeyRange(start, last, part)
        : new KeyRange(Arrays.copyOf(last, last.length + 1), end, part);
  }

  /// Returns the first key behind a range.
  public byte[] toBefore() {
    return Objects.requireNonNull(end, "a point");
  }
}
