package io.halcyon.core.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Collects stored keys with their values, one pair after another: `key length (2) | value length
/// (4) | key | value`, numbers big-endian. Not thread-safe.
public final class PairWriter {
  static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /// The size in bytes of the header that precedes a pair's key.
  public static final int HEADER_BYTES = 6;

  private static final int KEY_BYTES_MAX = 0xFFFF;
  private static final int INITIAL_BYTES = 256;

  private byte[] buffer = new byte[INITIAL_BYTES];
  private int size;
  private int count;

  public void add(byte[] key, byte[] value) {
    if (key.length > KEY_BYTES_MAX) {
      throw new IllegalArgumentException("key of " + key.length + " bytes");
    }
    int end = Math.addExact(size, HEADER_BYTES + key.length + value.length);
    if (end > buffer.length) {
      buffer = Arrays.copyOf(buffer, (int) Math.max(end, Math.min(2L * buffer.length, 1 << 30)));
    }
    SHORT.set(buffer, size, (short) key.length);
    INT.set(buffer, size + 2, value.length);
    System.arraycopy(key, 0, buffer, size + HEADER_BYTES, key.length);
    System.arraycopy(value, 0, buffer, size + HEADER_BYTES + key.length, value.length);
    size = end;
    count++;
  }

  /// Returns the size of all pairs, in bytes.
  public int size() {
    return size;
  }

  /// Returns how many pairs there are.
  public int count() {
    return count;
  }

  public byte[] toBytes() {
    return Arrays.copyOf(buffer, size);
  }

  /// Discards all pairs.
  public void clear() {
    size = 0;
    count = 0;
  }
}
