package io.halcyon.core.backup;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Collects the records of a backup, one after another. Numbers are big-endian.
///
/// Layout of a record: `kind (1): 1 a version, 2 a deletion | key length (2) | value length (4) |
/// timestamp (8) | expires at, in milliseconds since 1970, or 0 (8) | stored key | value`.
///
/// Not thread-safe.
public final class RecordWriter {
  static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  static final byte VERSION = 1;
  static final byte DELETION = 2;

  /// The size in bytes of the header that precedes a record's key.
  public static final int HEADER_BYTES = 23;

  private static final byte[] NO_VALUE = {};

  private byte[] buffer;
  private int size;
  private int count;

  /// @param capacity expected size in bytes
  public RecordWriter(int capacity) {
    buffer = new byte[Math.max(HEADER_BYTES, capacity)];
  }

  /// Adds a version: the key has this value from `timestamp` on.
  ///
  /// @param timestamp the packed HLC commit timestamp
  /// @param expiresAtMillis 0 if the version does not expire
  public void version(byte[] key, long timestamp, long expiresAtMillis, byte[] value) {
    add(VERSION, key, timestamp, expiresAtMillis, value);
  }

  /// Adds a tombstone: the key is absent from `timestamp` on.
  public void deletion(byte[] key, long timestamp) {
    add(DELETION, key, timestamp, 0, NO_VALUE);
  }

  /// Copies a record unchanged.
  public void copy(RecordReader record) {
    int length = record.recordLength();
    reserve(length);
    System.arraycopy(record.buffer(), record.recordOffset(), buffer, size, length);
    size += length;
    count++;
  }

  /// Copies a SQL record, replacing the storage ID that follows the keyspace byte of its key.
  public void copy(RecordReader record, int number) {
    int start = size;
    copy(record);
    INT.set(buffer, start + HEADER_BYTES + 1, number);
  }

  private void add(byte kind, byte[] key, long timestamp, long expiresAtMillis, byte[] value) {
    if (key.length > 0xFFFF) {
      throw new IllegalArgumentException("key of " + key.length + " bytes");
    }
    reserve(HEADER_BYTES + key.length + value.length);
    buffer[size] = kind;
    SHORT.set(buffer, size + 1, (short) key.length);
    INT.set(buffer, size + 3, value.length);
    LONG.set(buffer, size + 7, timestamp);
    LONG.set(buffer, size + 15, expiresAtMillis);
    System.arraycopy(key, 0, buffer, size + HEADER_BYTES, key.length);
    System.arraycopy(value, 0, buffer, size + HEADER_BYTES + key.length, value.length);
    size += HEADER_BYTES + key.length + value.length;
    count++;
  }

  private void reserve(int bytes) {
    int needed = Math.addExact(size, bytes);
    if (needed > buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.max(needed, buffer.length + buffer.length / 2));
    }
  }

  /// Returns the size of all records, in bytes.
  public int size() {
    return size;
  }

  /// Returns how many records there are.
  public int count() {
    return count;
  }

  /// Returns the internal buffer, whose first {@link #size} bytes are the records. Adding a record
  /// may replace the buffer.
  public byte[] buffer() {
    return buffer;
  }

  /// Discards all records.
  public void clear() {
    size = 0;
    count = 0;
  }
}
