package io.halcyon.sql.encoding;

import io.halcyon.core.key.StoredKey;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A single key or a key range to read.
///
/// @param start the single key, or the inclusive start of the range
/// @param end the exclusive end; null for a single key
/// @param part the encoded shard key common to all its keys, so that only one shard is read; null
///   if unknown
/// @param blocks those of the index; `NONE` is always correct, but may read more shards
public record KeyRange(
    byte[] start, byte @Nullable [] end, byte @Nullable [] part, BlockLayout blocks) {
  public KeyRange(byte[] start, byte @Nullable [] end, byte @Nullable [] part) {
    this(start, end, part, BlockLayout.NONE);
  }

  /// Returns the range of all keys with a prefix, on all shards.
  public static KeyRange of(byte[] prefix) {
    return new KeyRange(prefix, StoredKey.prefixEnd(prefix), null);
  }

  public static List<KeyRange> points(List<byte[]> keys) {
    return keys.stream().map(key -> new KeyRange(key, null, null)).toList();
  }

  /// Truncates a bound to a length that shards accept. The same keys sort before the result.
  public static byte[] cut(byte[] bound) {
    if (bound.length <= StoredKey.KEY_BYTES_MAX) {
      return bound;
    }
    byte[] cut = Arrays.copyOf(bound, StoredKey.KEY_BYTES_MAX + 1);
    cut[StoredKey.KEY_BYTES_MAX] = 0;
    return cut;
  }

  /// Returns whether another range has the same start and end.
  public boolean hasBoundsOf(KeyRange other) {
    return Arrays.equals(start, other.start) && Arrays.equals(end, other.end);
  }

  public boolean isEmpty() {
    return Arrays.compareUnsigned(start, toBefore()) >= 0;
  }

  /// Returns whether this range contains a key.
  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(start, key) <= 0 && Arrays.compareUnsigned(key, toBefore()) < 0;
  }

  /// Returns the unread remainder of this range.
  ///
  /// @param last the last key that was read
  /// @param reverse whether the scan is in reverse order
  public KeyRange behind(byte[] last, boolean reverse) {
    return reverse
        ? between(start, last)
        : between(Arrays.copyOf(last, last.length + 1), toBefore());
  }

  /// Returns a subrange.
  public KeyRange between(byte[] from, byte[] before) {
    return new KeyRange(from, before, part, blocks);
  }

  /// Returns the same keys of an index with blocks.
  public KeyRange in(BlockLayout layout) {
    return new KeyRange(start, end, part, layout);
  }

  /// Returns whether its {@link #tokens} are known.
  public boolean isRouted() {
    return part != null
        || (blocks.leads()
            && blocks.lastBlock(this) - blocks.block(start) < BlockLayout.ROUTED_MAX);
  }

  /// Returns the tokens that its keys may have, at least one; null if all shards must be read.
  public long @Nullable [] tokens() {
    if (part != null) {
      return new long[] {StoredKey.partToken(start, part)};
    }
    return isRouted() ? blocks.tokens(this) : null;
  }

  /// Returns the exclusive end of this range.
  public byte[] toBefore() {
    return Objects.requireNonNull(end, "a point");
  }
}
