package io.halcyon.txn.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A key's value, with an optional expiry time.
///
/// The array is not copied, so the caller must not modify it afterwards.
public final class Value {
  /// The empty value, which is also the stored response of a transaction that has none.
  public static final Value EMPTY = new Value(new byte[0], 0);

  private final byte[] bytes;
  private final long expiresAtMillis;

  /// @param expiresAtMillis the physical time from which the key counts as absent; 0 for never
  public Value(byte[] bytes, long expiresAtMillis) {
    this.bytes = bytes;
    this.expiresAtMillis = expiresAtMillis;
  }

  public byte[] bytes() {
    return bytes;
  }

  public long expiresAtMillis() {
    return expiresAtMillis;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Value value
        && expiresAtMillis == value.expiresAtMillis
        && Arrays.equals(bytes, value.bytes);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(bytes) + Long.hashCode(expiresAtMillis);
  }

  @Override
  public String toString() {
    return bytes.length + " bytes";
  }
}
