package io.halcyon.backup;

import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.key.StoredKey;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A range of stored keys, `start` inclusive, `end` exclusive.
public record KeyRange(byte[] start, byte[] end) {
  /// All key-value and SQL data.
  public static final KeyRange ALL =
      new KeyRange(new byte[] {StoredKey.KV}, new byte[] {StoredKey.SQL + 1});

  public static final KeyRange SQL =
      new KeyRange(new byte[] {StoredKey.SQL}, new byte[] {StoredKey.SQL + 1});

  public static final KeyRange NONE =
      new KeyRange(new byte[] {StoredKey.KV}, new byte[] {StoredKey.KV});

  /// Returns the range of the key-value pairs whose keys begin with `prefix`.
  public static KeyRange prefix(byte[] prefix) {
    if (prefix.length > StoredKey.KEY_BYTES_MAX) {
      throw new BackupException("a prefix of " + prefix.length + " bytes is longer than any key");
    }
    byte[] start = StoredKey.kv(prefix);
    byte[] end = StoredKey.prefixEnd(start);
    if (end == null) {
      throw new IllegalStateException("a stored key has an end");
    }
    return new KeyRange(start, end);
  }

  /// Returns the range of the SQL keys that have a storage id.
  public static KeyRange storage(int id) {
    return new KeyRange(storagePrefix(id), storagePrefix(id + 1));
  }

  private static byte[] storagePrefix(int id) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(StoredKey.SQL).putInt(id).array();
  }

  /// Returns whether a record's key is at or after the end.
  public boolean precedes(RecordReader record) {
    return compare(end, record) <= 0;
  }

  public boolean contains(RecordReader record) {
    return compare(start, record) <= 0 && compare(end, record) > 0;
  }

  private static int compare(byte[] bound, RecordReader record) {
    return Arrays.compareUnsigned(
        bound, 0, bound.length, record.buffer(), record.keyOffset(), record.valueOffset());
  }

  /// Returns whether this range contains every key of `other`.
  public boolean covers(KeyRange other) {
    return Arrays.compareUnsigned(start, other.start) <= 0
        && Arrays.compareUnsigned(end, other.end) >= 0;
  }

  /// Returns whether this range overlaps the keys from `first` to `last`, both inclusive.
  public boolean meets(byte[] first, byte[] last) {
    return Arrays.compareUnsigned(start, last) <= 0 && Arrays.compareUnsigned(first, end) < 0;
  }

  public boolean isEmpty() {
    return Arrays.compareUnsigned(start, end) >= 0;
  }

  /// Returns whether this range covers all data.
  public boolean isAll() {
    return covers(ALL);
  }

  /// Returns the part of this range in the key-value keyspace.
  public KeyRange pairs() {
    return hasSql() ? new KeyRange(start, new byte[] {StoredKey.SQL}) : this;
  }

  /// Returns whether this range includes SQL rows.
  public boolean hasSql() {
    return end[0] > StoredKey.SQL;
  }
}
