package io.halcyon.txn.record;

import io.halcyon.core.key.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A stored key, ordered by its unsigned bytes.
///
/// The array is not copied, so the caller must not modify it afterwards.
public final class Key implements Comparable<Key> {
  private final byte[] bytes;
  // Computed when first needed, by any thread; 0 until then.
  private int hash;

  public Key(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Returns a key with the UTF-8 bytes of `text`.
  public static Key of(String text) {
    return new Key(text.getBytes(StandardCharsets.UTF_8));
  }

  public byte[] bytes() {
    return bytes;
  }

  /// Returns the least key above this one.
  public Key next() {
    return new Key(Arrays.copyOf(bytes, bytes.length + 1));
  }

  @Override
  public int compareTo(Key other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Key key && Arrays.equals(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    int known = hash;
    if (known == 0) {
      known = Hashes.of(bytes);
      hash = known;
    }
    return known;
  }

  /// Returns the key as text if it is printable, otherwise as hexadecimal, for use in user-facing
  /// messages.
  @Override
  public String toString() {
    for (byte b : bytes) {
      if (b < ' ' || b > '~') {
        return "0x" + HexFormat.of().formatHex(bytes);
      }
    }
    return new String(bytes, StandardCharsets.US_ASCII);
  }
}
