package io.halcyon.sql.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads the output of a {@link ByteSink}. Every read is bounds-checked. Not thread-safe.
public final class ByteSource {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private final byte[] buffer;
  private final int end;
  private int position;

  public ByteSource(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  public ByteSource(byte[] buffer, int from, int end) {
    this.buffer = buffer;
    this.position = from;
    this.end = end;
  }

  public int remaining() {
    return end - position;
  }

  public int octet() {
    need(1);
    return buffer[position++] & 0xFF;
  }

  public long unsigned() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int octet = octet();
      value |= (long) (octet & 0x7F) << shift;
      if (octet < 0x80) {
        return value;
      }
    }
    throw ValueCodec.corrupted("number");
  }

  public long signed() {
    long value = unsigned();
    return (value >>> 1) ^ -(value & 1);
  }

  public int fixed32() {
    need(4);
    int value = (int) INT.get(buffer, position);
    position += 4;
    return value;
  }

  public long fixed64() {
    need(8);
    long value = (long) LONG.get(buffer, position);
    position += 8;
    return value;
  }

  /// Reads the remaining bytes as text.
  public String utf8() {
    String text = new String(buffer, position, end - position, StandardCharsets.UTF_8);
    position = end;
    return text;
  }

  /// Reads the remaining bytes into a new array.
  public byte[] rest() {
    byte[] bytes = Arrays.copyOfRange(buffer, position, end);
    position = end;
    return bytes;
  }

  /// Returns a reader over the next `length` bytes, and advances past them.
  public ByteSource slice(int length) {
    need(length);
    ByteSource slice = new ByteSource(buffer, position, position + length);
    position += length;
    return slice;
  }

  /// Returns another reader at the same position.
  public ByteSource copy() {
    return new ByteSource(buffer, position, end);
  }

  public void skip(int length) {
    need(length);
    position += length;
  }

  private void need(int count) {
    if (count < 0 || end - position < count) {
      throw ValueCodec.corrupted("row");
    }
  }
}
