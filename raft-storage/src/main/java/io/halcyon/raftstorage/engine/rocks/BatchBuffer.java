package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.VersionSlice;
import io.halcyon.raftstorage.entry.SpareBuffer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/// Builds a RocksDB write batch in its serialized form. A batch of any size then costs three native
/// calls (create, write, free) instead of one or two per record.
///
/// The form is that of RocksDB's write-ahead log and replication interface, which RocksDB keeps
/// stable: `sequence (8, little-endian) | count (4, little-endian) | records`. A record is `tag (1)
/// | family (varint) | key (varint length, bytes)`, and for a put `| value (varint length, bytes)`.
/// A test compares the bytes with those of RocksDB's own builder.
///
/// Not thread-safe. The buffer is reused between batches.
public final class BatchBuffer {
  private static final VarHandle LITTLE_INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final byte TAG_DELETE = 4;
  private static final byte TAG_PUT = 5;
  private static final byte TAG_DELETE_RANGE = 0xE;
  private static final int HEADER = 12;
  private static final int COUNT_AT = 8;
  private static final int VARINT_BYTES_MAX = 5;
  private static final int INITIAL_BYTES = 16 * 1024;

  private final Map<ColumnFamily, Integer> familyIds;
  private final ColumnFamily[] families;
  private final SpareBuffer spare = new SpareBuffer();
  private byte[] buffer = new byte[INITIAL_BYTES];
  private int length = HEADER;
  private int count;
  // The position after the varint that was read last.
  private int read;

  /// Visits the records of a batch.
  public interface Visitor {
    /// @param valueAt where the value begins; -1 for a deletion
    void record(ColumnFamily family, byte[] buffer, int keyAt, int keyLength, int valueAt);
  }

  /// @param familyIds RocksDB's id of each family
  BatchBuffer(Map<ColumnFamily, Integer> familyIds) {
    this.familyIds = familyIds;
    this.families =
        new ColumnFamily[familyIds.values().stream().mapToInt(id -> id).max().orElse(0) + 1];
    familyIds.forEach((family, id) -> families[id] = family);
  }

  public static BatchBuffer of(Database database) {
    Map<ColumnFamily, Integer> ids = new EnumMap<>(ColumnFamily.class);
    for (ColumnFamily family : database.families()) {
      ids.put(family, database.handle(family).getID());
    }
    return new BatchBuffer(ids);
  }

  /// Empties the batch, and gives up the memory of a large one.
  public void reset() {
    buffer = spare.shrink(buffer, INITIAL_BYTES);
    length = HEADER;
    count = 0;
  }

  public int count() {
    return count;
  }

  public int bytes() {
    return length;
  }

  public void put(ColumnFamily family, byte[] key, byte[] value) {
    int keyAt = begin(TAG_PUT, family, key.length, value.length);
    System.arraycopy(key, 0, buffer, keyAt, key.length);
    int valueAt = beginValue(keyAt + key.length, value.length);
    System.arraycopy(value, 0, buffer, valueAt, value.length);
  }

  /// Adds a record whose key and value are slices of one buffer.
  public void put(
      ColumnFamily family,
      byte[] source,
      int keyOffset,
      int keyLength,
      int valueOffset,
      int valueLength) {
    int keyAt = begin(TAG_PUT, family, keyLength, valueLength);
    System.arraycopy(source, keyOffset, buffer, keyAt, keyLength);
    int valueAt = beginValue(keyAt + keyLength, valueLength);
    System.arraycopy(source, valueOffset, buffer, valueAt, valueLength);
  }

  /// Adds a record of `newest`.
  public void putNewest(byte[] key, int keyOffset, int keyLength, VersionSlice version) {
    int valueLength = Layout.NEWEST_HEADER + version.length();
    int keyAt = begin(TAG_PUT, ColumnFamily.NEWEST, keyLength, valueLength);
    System.arraycopy(key, keyOffset, buffer, keyAt, keyLength);
    int at = beginValue(keyAt + keyLength, valueLength);
    version.writeNewest(buffer, at);
  }

  /// Adds a record of `history`.
  public void putHistory(
      byte[] key, int keyOffset, int keyLength, long superseded, byte flags, VersionSlice version) {
    int historyKeyLength = Layout.historyKeyLength(Layout.escapedLength(key, keyOffset, keyLength));
    int valueLength = Layout.HISTORY_HEADER + version.length();
    int keyAt = begin(TAG_PUT, ColumnFamily.HISTORY, historyKeyLength, valueLength);
    Layout.writeHistoryKey(key, keyOffset, keyLength, superseded, buffer, keyAt);
    int at = beginValue(keyAt + historyKeyLength, valueLength);
    Layout.LONG.set(buffer, at, version.timestamp());
    buffer[at + 8] = flags;
    Layout.LONG.set(buffer, at + 9, version.expiresAtMillis());
    version.copyTo(buffer, at + Layout.HISTORY_HEADER);
  }

  /// Adds a record of `outcomes` whose value is a slice of `source`.
  public void putOutcome(byte[] key, byte[] source, int valueOffset, int valueLength) {
    int keyAt = begin(TAG_PUT, ColumnFamily.OUTCOMES, Layout.OUTCOME_KEY_BYTES, valueLength);
    System.arraycopy(key, 0, buffer, keyAt, Layout.OUTCOME_KEY_BYTES);
    int valueAt = beginValue(keyAt + Layout.OUTCOME_KEY_BYTES, valueLength);
    System.arraycopy(source, valueOffset, buffer, valueAt, valueLength);
  }

  /// Adds a record of `remembered` whose key and value are slices of `source`.
  public void putRemembered(
      long createdMillis,
      byte[] source,
      int keyOffset,
      int keyLength,
      int valueOffset,
      int valueLength) {
    int length = Layout.BUCKET_BYTES + keyLength;
    int keyAt = begin(TAG_PUT, ColumnFamily.REMEMBERED, length, valueLength);
    Layout.INT.set(buffer, keyAt, Layout.bucketOfMillis(Math.max(0, createdMillis)));
    System.arraycopy(source, keyOffset, buffer, keyAt + Layout.BUCKET_BYTES, keyLength);
    int valueAt = beginValue(keyAt + length, valueLength);
    System.arraycopy(source, valueOffset, buffer, valueAt, valueLength);
  }

  /// Adds a record of `expiry`.
  public void putExpiry(
      long expiresAtMillis, byte[] key, int keyOffset, int keyLength, long timestamp) {
    int at = beginExpiry(TAG_PUT, expiresAtMillis, key, keyOffset, keyLength, 8);
    Layout.LONG.set(buffer, beginValue(at, 8), timestamp);
  }

  public void deleteExpiry(long expiresAtMillis, byte[] key, int keyOffset, int keyLength) {
    beginExpiry(TAG_DELETE, expiresAtMillis, key, keyOffset, keyLength, 0);
  }

  public void delete(ColumnFamily family, byte[] key, int keyOffset, int keyLength) {
    int keyAt = begin(TAG_DELETE, family, keyLength, 0);
    System.arraycopy(key, keyOffset, buffer, keyAt, keyLength);
  }

  /// Deletes all records from `start` (inclusive) to `end` (exclusive).
  public void deleteRange(ColumnFamily family, byte[] start, byte[] end) {
    int keyAt = begin(TAG_DELETE_RANGE, family, start.length, end.length);
    System.arraycopy(start, 0, buffer, keyAt, start.length);
    int endAt = beginValue(keyAt + start.length, end.length);
    System.arraycopy(end, 0, buffer, endAt, end.length);
  }

  /// Visits every record except range deletions.
  public void forEach(Visitor visitor) {
    walk((family, record) -> {
      if (record.kind() != BatchRecord.Kind.DELETE_RANGE) {
        int valueAt = record.kind() == BatchRecord.Kind.PUT ? record.valueAt() : -1;
        visitor.record(family, buffer, record.keyAt(), record.keyLength(), valueAt);
      }
    });
  }

  /// Returns the records of a family, in the order in which they were added.
  public List<BatchRecord> records(ColumnFamily wanted) {
    List<BatchRecord> records = new ArrayList<>();
    walk((family, record) -> {
      if (family == wanted) {
        records.add(record);
      }
    });
    return records;
  }

  private void walk(BiConsumer<ColumnFamily, BatchRecord> visitor) {
    int at = HEADER;
    for (int i = 0; i < count; i++) {
      BatchRecord.Kind kind =
          switch (buffer[at]) {
            case TAG_PUT -> BatchRecord.Kind.PUT;
            case TAG_DELETE -> BatchRecord.Kind.DELETE;
            default -> BatchRecord.Kind.DELETE_RANGE;
          };
      int family = readVarint(at + 1);
      int keyLength = readVarint(read);
      int keyAt = read;
      read = keyAt + keyLength;
      int valueLength = kind == BatchRecord.Kind.DELETE ? 0 : readVarint(read);
      var record = new BatchRecord(kind, buffer, at, keyAt, keyLength, read, valueLength);
      visitor.accept(families[family], record);
      at = record.end();
    }
  }

  /// @param removed some of the result of one call of {@link #records}, in the same order
  public void remove(List<BatchRecord> removed) {
    int to = removed.isEmpty() ? length : removed.getFirst().start();
    for (int i = 0; i < removed.size(); i++) {
      int from = removed.get(i).end();
      int kept = (i + 1 < removed.size() ? removed.get(i + 1).start() : length) - from;
      System.arraycopy(buffer, from, buffer, to, kept);
      to += kept;
    }
    length = to;
    count -= removed.size();
  }

  private int readVarint(int from) {
    int value = 0;
    int at = from;
    for (int shift = 0; ; shift += 7) {
      byte next = buffer[at++];
      value |= (next & 0x7F) << shift;
      if (next >= 0) {
        read = at;
        return value;
      }
    }
  }

  /// Returns the batch as an array of exact length.
  public byte[] serialize() {
    LITTLE_INT.set(buffer, COUNT_AT, count);
    return Arrays.copyOf(buffer, length);
  }

  private int beginExpiry(
      byte tag, long expiresAtMillis, byte[] key, int keyOffset, int keyLength, int valueLength) {
    int at = begin(tag, ColumnFamily.EXPIRY, 8 + keyLength, valueLength);
    Layout.LONG.set(buffer, at, expiresAtMillis);
    System.arraycopy(key, keyOffset, buffer, at + 8, keyLength);
    return at + 8 + keyLength;
  }

  /// Starts a record and returns the position of its key. The batch's length then includes the key,
  /// but not yet the value.
  private int begin(byte tag, ColumnFamily family, int keyLength, int valueLength) {
    long needed = (long) length + 1 + 3L * VARINT_BYTES_MAX + keyLength + valueLength;
    if (needed > buffer.length) {
      buffer = spare.grow(buffer, Math.toIntExact(needed));
    }
    int at = length;
    buffer[at++] = tag;
    at = varint(at, Objects.requireNonNull(familyIds.get(family)));
    at = varint(at, keyLength);
    length = at + keyLength;
    count++;
    return at;
  }

  private int beginValue(int at, int valueLength) {
    int valueAt = varint(at, valueLength);
    length = valueAt + valueLength;
    return valueAt;
  }

  private int varint(int position, int value) {
    int at = position;
    int rest = value;
    while (rest >= 0x80) {
      buffer[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[at++] = (byte) rest;
    return at;
  }
}
