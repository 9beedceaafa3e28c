package io.halcyon.raftstorage.engine.batch;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The writes of a batch in key order, with decoded keys. The package's documentation has the
/// layout.
///
/// Immutable.
public final class BatchWrites {
  private static final byte FORMAT = 1;
  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final byte DELETE = 0;
  private static final byte PUT = 1;
  private static final byte PUT_EXPIRING = 2;

  /// The most bytes that a write takes beside its key and value.
  private static final int FRAME_BYTES_MAX = 3 + 3 + 1 + Long.BYTES + 5;

  /// The approximate heap overhead of a decoded write.
  private static final int WRITE_BYTES = 64;

  private final byte[] record;
  private final Key[] keys;
  private final int[] valueOffsets;
  // -1 for a deletion.
  private final int[] valueLengths;
  private final long[] expiries;
  private final long heapBytes;

  /// @throws IllegalArgumentException if the record does not follow the layout
  BatchWrites(byte[] record) {
    int count = record.length < HEADER_BYTES ? 0 : ByteBuffer.wrap(record).getInt(1);
    if (count < 1 || count > record.length || record[0] != FORMAT) {
      throw new IllegalArgumentException("unknown format or count");
    }
    this.record = record;
    keys = new Key[count];
    valueOffsets = new int[count];
    valueLengths = new int[count];
    expiries = new long[count];
    long bytes = record.length;
    try {
      CodedInputStream in = CodedInputStream.newInstance(record);
      in.skipRawBytes(HEADER_BYTES);
      for (int i = 0; i < count; i++) {
        keys[i] = readKey(in, i == 0 ? new byte[0] : keys[i - 1].bytes());
        readValue(in, i);
        bytes += WRITE_BYTES + keys[i].bytes().length;
      }
      if (!in.isAtEnd()) {
        throw new IllegalArgumentException("bytes follow the last write");
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("cut off", e);
    }
    heapBytes = bytes;
  }

  private Key readKey(CodedInputStream in, byte[] previous) throws IOException {
    int shared = in.readRawVarint32();
    int rest = in.readRawVarint32();
    int at = in.getTotalBytesRead();
    in.skipRawBytes(rest);
    if (shared < 0 || shared > previous.length) {
      throw new IllegalArgumentException("shared prefix of " + shared + " bytes");
    }
    byte[] key = Arrays.copyOf(previous, shared + rest);
    System.arraycopy(record, at, key, shared, rest);
    return new Key(key);
  }

  private void readValue(CodedInputStream in, int index) throws IOException {
    byte kind = in.readRawByte();
    if (kind == DELETE) {
      valueLengths[index] = -1;
      return;
    }
    if (kind == PUT_EXPIRING) {
      expiries[index] = Long.reverseBytes(in.readRawLittleEndian64());
    } else if (kind != PUT) {
      throw new IllegalArgumentException("kind " + kind);
    }
    valueLengths[index] = in.readRawVarint32();
    valueOffsets[index] = in.getTotalBytesRead();
    in.skipRawBytes(valueLengths[index]);
  }

  /// @param writes in strictly ascending key order
  /// @param bytes the size of their keys and values
  public static ByteBuffer encode(List<Write> writes, int bytes) {
    byte[] target = new byte[HEADER_BYTES + bytes + writes.size() * FRAME_BYTES_MAX];
    ByteBuffer.wrap(target).put(FORMAT).putInt(writes.size());
    var out = CodedOutputStream.newInstance(target, HEADER_BYTES, target.length - HEADER_BYTES);
    byte[] previous = {};
    try {
      for (Write write : writes) {
        byte[] key = write.key().bytes();
        int shared = Arrays.mismatch(previous, key);
        out.writeUInt32NoTag(shared);
        out.writeUInt32NoTag(key.length - shared);
        out.write(key, shared, key.length - shared);
        writeValue(out, write.value());
        previous = key;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the writes exceed their stated size", e);
    }
    return ByteBuffer.wrap(target, 0, HEADER_BYTES + out.getTotalBytesWritten());
  }

  private static void writeValue(CodedOutputStream out, @Nullable Value value) throws IOException {
    if (value == null) {
      out.write(DELETE);
      return;
    }
    if (value.expiresAtMillis() < 0) {
      throw new IllegalArgumentException("expiry must not be negative: " + value.expiresAtMillis());
    }
    out.write(value.expiresAtMillis() == 0 ? PUT : PUT_EXPIRING);
    if (value.expiresAtMillis() != 0) {
      out.writeFixed64NoTag(Long.reverseBytes(value.expiresAtMillis()));
    }
    out.writeByteArrayNoTag(value.bytes());
  }

  public int size() {
    return keys.length;
  }

  public Key key(int index) {
    return keys[index];
  }

  /// Returns a copy of a write's value; null for a deletion.
  public @Nullable Value value(int index) {
    int from = valueOffsets[index];
    return valueLengths[index] < 0
        ? null
        : new Value(Arrays.copyOfRange(record, from, from + valueLengths[index]), expiries[index]);
  }

  /// Returns the index of the first key at or above `key`; {@link #size} if there is none.
  public int ceiling(Key key) {
    int found = Arrays.binarySearch(keys, key);
    return found < 0 ? -found - 1 : found;
  }

  /// Adds a write to an entry as a version or a deletion.
  void addTo(EntryWriter entry, int index, long timestamp) {
    byte[] key = keys[index].bytes();
    if (valueLengths[index] < 0) {
      entry.delete(key, timestamp);
    } else {
      entry.put(key, timestamp, expiries[index], record, valueOffsets[index], valueLengths[index]);
    }
  }

  long heapBytes() {
    return heapBytes;
  }
}
