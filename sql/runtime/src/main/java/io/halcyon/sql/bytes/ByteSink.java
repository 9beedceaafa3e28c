package io.halcyon.sql.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A growable byte buffer. Not thread-safe; reusable after {@link #reset}.
public final class ByteSink {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private byte[] buffer = new byte[128];
  private int length;

  public void reset() {
    length = 0;
  }

  public int length() {
    return length;
  }

  public void octet(int value) {
    room(1);
    buffer[length++] = (byte) value;
  }

  /// Writes a number as a varint: seven bits a byte, the lowest first.
  public void unsigned(long value) {
    room(10);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      buffer[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[length++] = (byte) rest;
  }

  /// Writes a zigzag varint, so that small negative numbers are short.
  public void signed(long value) {
    unsigned((value << 1) ^ (value >> 63));
  }

  public void fixed32(int value) {
    room(4);
    INT.set(buffer, length, value);
    length += 4;
  }

  public void fixed64(long value) {
    room(8);
    LONG.set(buffer, length, value);
    length += 8;
  }

  public void bytes(byte[] bytes) {
    room(bytes.length);
    System.arraycopy(bytes, 0, buffer, length, bytes.length);
    length += bytes.length;
  }

  public void append(ByteSink other) {
    room(other.length);
    System.arraycopy(other.buffer, 0, buffer, length, other.length);
    length += other.length;
  }

  public void utf8(String text) {
    bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  public byte[] toBytes() {
    return Arrays.copyOf(buffer, length);
  }

  private void room(int count) {
    if (buffer.length - length < count) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + count));
    }
  }
}
