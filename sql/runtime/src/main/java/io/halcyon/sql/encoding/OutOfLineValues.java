package io.halcyon.sql.encoding;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.value.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores values that are too large for their row out of line, like PostgreSQL's TOAST
/// (docs/internals/mvcc-storage.md#large-values). The row contains their lengths and names. Their
/// bytes are split into chunks under `table | 0 | name | chunk number`.
///
/// A name is a hash of the row's key, the column and the bytes. So a chunk never changes, no two
/// rows share one, and an unchanged value need not be written again. Thread-safe.
public final class OutOfLineValues {
  /// Chunks are stored like the entries of an index with this number.
  public static final int INDEX = 0;

  static final int NAME_BYTES = 16;

  /// A row is in memory several times over while it is written, and more so as JSON in a feed.
  private static final long ROW_BYTES_MAX =
      Math.max(StoredKey.VALUE_BYTES_MAX, ValueLimit.BYTES_MAX / 4);

  /// Part of the stored format.
  private static final int CHUNK_BYTES = 512 << 10;

  private static final int CHUNKS_PER_READ = 4;

  /// Values are moved out of an oversized row until this many bytes remain.
  private static final int INLINE_BYTES_TARGET = 16 << 10;

  /// Moving a shorter value would save little more than its name takes.
  private static final int OUT_OF_LINE_BYTES_MIN = 4 * NAME_BYTES;

  /// A reference to an out-of-line value.
  ///
  /// @param column the column id
  public record Pointer(int column, int length, Bytes name) {}

  /// A row in its stored form.
  ///
  /// @param outOfLine the bytes of its out-of-line values
  public record Split(byte[] row, Map<Pointer, ByteSource> outOfLine) {}

  private final TableDescriptor table;
  private final RowCodec codec;

  OutOfLineValues(TableDescriptor table, RowCodec codec) {
    this.table = table;
    this.codec = codec;
  }

  /// Returns whether a stored row has out-of-line values.
  public static boolean hasOutOfLineValues(byte[] row) {
    return hasOutOfLineValues(row, 0, row.length);
  }

  public static boolean hasOutOfLineValues(byte[] buffer, int offset, int length) {
    return length > 0 && buffer[offset] == RowCodec.FORMAT_WITH_OUT_OF_LINE_VALUES;
  }

  /// @throws SqlError 54000 if `bytes` exceeds the row size limit
  static void requireRow(TableDescriptor table, long bytes) {
    if (bytes > ROW_BYTES_MAX) {
      throw tooBig(table, bytes, ROW_BYTES_MAX)
          .withHint("Increase the routers' heap: a row may use 1/32 of it.");
    }
  }

  private static SqlError tooBig(TableDescriptor table, long bytes, long most) {
    return new SqlError(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "row is too big: size %d, maximum size %d".formatted(bytes, most))
        .withDetail("The row belongs to table \"%s\".".formatted(table.name()));
  }

  /// Returns the key range of all chunks of a table.
  public static KeyRange all(TableDescriptor table) {
    return KeyRange.of(prefix(table).toBytes());
  }

  private static KeyEncoder prefix(TableDescriptor table) {
    return new KeyEncoder().tablePrefix(table.storage(), INDEX);
  }

  /// Moves the largest values out of a row that is too large for a shard.
  public Split split(byte[] key, byte[] whole) {
    if (whole.length <= StoredKey.VALUE_BYTES_MAX || table.temporary()) {
      return new Split(whole, Map.of());
    }
    int least = shortestOutOfLine(whole);
    Map<Pointer, ByteSource> outOfLine = new LinkedHashMap<>();
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT_WITH_OUT_OF_LINE_VALUES);
    long last = 0;
    for (StoredFields field = new StoredFields(whole);
        field.id() != StoredFields.END;
        field.next()) {
      ByteSource bytes = field.payload();
      if (field.kind() == RowCodec.BYTES && bytes.remaining() >= least) {
        var _ = bytes.unsigned();
        outOfLine.put(appendPointer(key, (int) field.id(), bytes, last, out), bytes);
        last = field.id();
      } else {
        last = field.copyTo(out, last);
      }
    }
    if (out.length() > StoredKey.VALUE_BYTES_MAX) {
      throw tooBig(table, out.length(), StoredKey.VALUE_BYTES_MAX);
    }
    return new Split(out.toBytes(), outOfLine);
  }

  /// Writes the field that points to a column's value, after the field of column `last`.
  static Pointer appendPointer(byte[] key, int column, ByteSource value, long last, ByteSink out) {
    Pointer pointer = new Pointer(column, value.remaining(), name(key, column, value.copy()));
    out.unsigned((column - last) << 3 | RowCodec.OUT_OF_LINE);
    out.unsigned(pointer.length());
    out.bytes(pointer.name().array());
    return pointer;
  }

  /// Returns the size of the shortest payload that must be moved out of line.
  private static int shortestOutOfLine(byte[] whole) {
    List<Integer> sizes = new ArrayList<>();
    for (StoredFields field = new StoredFields(whole);
        field.id() != StoredFields.END;
        field.next()) {
      sizes.add(field.payload().remaining());
    }
    sizes.sort(Comparator.reverseOrder());
    int left = whole.length;
    for (int size : sizes) {
      left -= size;
      if (left <= INLINE_BYTES_TARGET) {
        return Math.max(size, OUT_OF_LINE_BYTES_MIN);
      }
    }
    return OUT_OF_LINE_BYTES_MIN;
  }

  /// Hashes a value. The storage id is excluded, because a restore changes it.
  private static Bytes name(byte[] key, int column, ByteSource bytes) {
    MessageDigest hash = EntryDigest.sha256();
    hash.update(ByteBuffer.allocate(2 * Integer.BYTES).putInt(column).putInt(key.length).array());
    hash.update(key, StoredKey.SQL_PREFIX_BYTES, key.length - StoredKey.SQL_PREFIX_BYTES);
    while (bytes.remaining() > 0) {
      hash.update(nextChunk(bytes));
    }
    return new Bytes(Arrays.copyOf(hash.digest(), NAME_BYTES));
  }

  private static byte[] nextChunk(ByteSource bytes) {
    return bytes.slice(Math.min(CHUNK_BYTES, bytes.remaining())).rest();
  }

  /// Returns the pointers to a stored row's out-of-line values, including those of dropped columns.
  public static List<Pointer> pointers(byte[] row) {
    if (!hasOutOfLineValues(row)) {
      return List.of();
    }
    List<Pointer> pointers = new ArrayList<>();
    for (StoredFields field = new StoredFields(row); field.id() != StoredFields.END; field.next()) {
      if (field.kind() == RowCodec.OUT_OF_LINE) {
        pointers.add(pointer(field));
      }
    }
    return pointers;
  }

  static Pointer pointer(StoredFields field) {
    ByteSource payload = field.payload();
    return new Pointer((int) field.id(), (int) payload.unsigned(), new Bytes(payload.rest()));
  }

  /// Returns the pointers to the out-of-line values of the requested columns, by ordinal.
  ///
  /// @param slots by ordinal; -1 for a column that is not requested
  public Map<Integer, Pointer> pointersOfColumns(byte[] row, int[] slots) {
    Map<Integer, Pointer> wanted = new HashMap<>();
    for (Pointer pointer : pointers(row)) {
      int ordinal = codec.ordinal(pointer.column());
      if (ordinal >= 0 && slots[ordinal] >= 0) {
        wanted.put(ordinal, pointer);
      }
    }
    return wanted;
  }

  /// Returns the keys of a value's chunks, which are all on one shard.
  public List<byte[]> keys(Pointer value) {
    List<byte[]> keys = new ArrayList<>();
    for (int chunk = 0; chunk < Math.ceilDiv(value.length(), CHUNK_BYTES); chunk++) {
      KeyEncoder key = prefix(table);
      key.appendBytes(value.name().array(), 0, NAME_BYTES, KeyOrder.ASC_NULLS_LAST);
      int part = key.length() - StoredKey.SQL_PREFIX_BYTES;
      keys.add(key.appendInt4(chunk, KeyOrder.ASC_NULLS_LAST).distributedBy(0, part).toBytes());
    }
    return keys;
  }

  /// Writes a row, adds its new out-of-line values and deletes the obsolete ones.
  ///
  /// @param before the row stored under the same key; null for none
  /// @param keepsKeys whether this is an update that changes no key column
  public void write(
      byte[] key, byte[] whole, byte @Nullable [] before, boolean keepsKeys, EntryWrites writes) {
    Split stored = split(key, whole);
    if (before != null) {
      writes.onFreed(key.length + before.length);
    }
    if (keepsKeys) {
      writes.putKeepingKeys(key, stored.row());
    } else {
      writes.put(key, stored.row());
    }
    List<Pointer> old = before == null ? List.of() : pointers(before);
    for (Pointer value : old) {
      if (!stored.outOfLine().containsKey(value)) {
        remove(value, writes);
      }
    }
    stored
        .outOfLine()
        .forEach((value, bytes) -> {
          if (!old.contains(value)) {
            writeChunks(value, bytes, writes::writeDerived);
          }
        });
  }

  void writeChunks(Pointer value, ByteSource bytes, BiConsumer<byte[], byte @Nullable []> writer) {
    keys(value).forEach(chunk -> writer.accept(chunk, nextChunk(bytes)));
  }

  /// Deletes a row and its out-of-line values.
  public void remove(byte[] key, byte[] row, EntryWrites writes) {
    writes.delete(key);
    writes.onFreed(row.length);
    pointers(row).forEach(value -> remove(value, writes));
  }

  private void remove(Pointer value, EntryWrites writes) {
    keys(value).forEach(chunk -> writes.writeDerived(chunk, null));
    writes.onFreed(value.length());
  }

  /// Reads the out-of-line value of a column.
  ///
  /// @param reader returns the values of keys at the snapshot from which the row was read
  /// @throws SqlError 53200 if the value is too large for this server, XX001 if a chunk is missing
  public Object read(
      int ordinal, Pointer value, Function<List<byte[]>, List<byte @Nullable []>> reader) {
    return ValueCodec.read(table.columns().get(ordinal).sqlType(), bytes(ordinal, value, reader));
  }

  /// Like {@link #read}, without decoding the value.
  ByteSource bytes(
      int ordinal, Pointer value, Function<List<byte[]>, List<byte @Nullable []>> reader) {
    ValueLimit.require(value.length());
    ByteBuffer bytes = ByteBuffer.allocate(value.length());
    List<byte[]> keys = keys(value);
    for (int from = 0; from < keys.size(); from += CHUNKS_PER_READ) {
      for (byte[] chunk :
          reader.apply(keys.subList(from, Math.min(keys.size(), from + CHUNKS_PER_READ)))) {
        if (chunk == null || chunk.length != Math.min(CHUNK_BYTES, bytes.remaining())) {
          throw new SqlError(
              SqlState.DATA_CORRUPTED,
              "a value of column \"%s\" of table \"%s\" is missing an out-of-line chunk"
                  .formatted(table.columns().get(ordinal).name(), table.name()));
        }
        bytes.put(chunk);
      }
    }
    return new ByteSource(bytes.array());
  }
}
