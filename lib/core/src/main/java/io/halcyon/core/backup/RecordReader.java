package io.halcyon.core.backup;

import io.halcyon.core.key.StoredKey;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads the records that a {@link RecordWriter} wrote, without copying them. Trusts nothing: what
/// does not follow the layout is refused. Not thread-safe.
public final class RecordReader {
  private final byte[] buffer;
  private final int end;
  private int offset;
  private int next;

  public RecordReader(byte[] buffer) {
    this(buffer, 0, buffer.length);
  }

  public RecordReader(byte[] buffer, int offset, int length) {
    this.buffer = buffer;
    this.next = offset;
    this.end = offset + length;
  }

  /// Reads one record from a stream, and returns a reader that is at it; null at the end.
  ///
  /// @throws MalformedRecordsException if what follows is no record
  public static @Nullable RecordReader readFrom(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(RecordWriter.HEADER_BYTES);
    int length = bytes.length;
    if (length == RecordWriter.HEADER_BYTES) {
      RecordReader header = new RecordReader(bytes);
      // `next` refuses the lengths that are cut here.
      int value = Math.max(0, Math.min(header.valueLength(), StoredKey.VALUE_BYTES_MAX));
      bytes = Arrays.copyOf(bytes, length + header.keyLength() + value);
      length += in.readNBytes(bytes, length, bytes.length - length);
    }
    RecordReader record = new RecordReader(bytes, 0, length);
    return record.next() ? record : null;
  }

  /// Moves to the next record, at first to the first one.
  ///
  /// @return false if there is none
  /// @throws MalformedRecordsException if what follows is no record
  public boolean next() {
    if (next == end) {
      return false;
    }
    offset = next;
    if (end - offset < RecordWriter.HEADER_BYTES) {
      throw new MalformedRecordsException("a record is cut off");
    }
    byte kind = buffer[offset];
    int keyLength = keyLength();
    int valueLength = valueLength();
    boolean sound =
        (kind == RecordWriter.VERSION || (kind == RecordWriter.DELETION && valueLength == 0))
            && StoredKey.isUser(buffer, keyOffset(), Math.min(keyLength, end - keyOffset()))
            && valueLength >= 0
            && valueLength <= StoredKey.VALUE_BYTES_MAX
            && timestamp() >= 0
            && expiresAtMillis() >= 0;
    if (!sound) {
      throw new MalformedRecordsException("bytes that are no record");
    }
    if (keyLength + valueLength > end - keyOffset()) {
      throw new MalformedRecordsException("a record is cut off");
    }
    next = keyOffset() + keyLength + valueLength;
    return true;
  }

  public boolean isDeletion() {
    return buffer[offset] == RecordWriter.DELETION;
  }

  /// Returns the packed timestamp of the commit.
  public long timestamp() {
    return (long) RecordWriter.LONG.get(buffer, offset + 7);
  }

  /// Returns 0 if it does not expire.
  public long expiresAtMillis() {
    return (long) RecordWriter.LONG.get(buffer, offset + 15);
  }

  public byte[] buffer() {
    return buffer;
  }

  public int keyOffset() {
    return offset + RecordWriter.HEADER_BYTES;
  }

  public int keyLength() {
    return (short) RecordWriter.SHORT.get(buffer, offset + 1) & 0xFFFF;
  }

  public int valueOffset() {
    return keyOffset() + keyLength();
  }

  public int valueLength() {
    return (int) RecordWriter.INT.get(buffer, offset + 3);
  }

  /// Returns a copy of the stored key.
  public byte[] key() {
    return Arrays.copyOfRange(buffer, keyOffset(), valueOffset());
  }

  /// Returns a copy of the value.
  public byte[] value() {
    return Arrays.copyOfRange(buffer, valueOffset(), valueOffset() + valueLength());
  }

  /// Returns whether the key is one of SQL's.
  public boolean isSql() {
    return buffer[keyOffset()] == StoredKey.SQL;
  }

  /// Returns the number after the keyspace byte of a key of SQL.
  public int number() {
    return (int) RecordWriter.INT.get(buffer, keyOffset() + 1);
  }

  int recordOffset() {
    return offset;
  }

  int recordLength() {
    return next - offset;
  }
}
