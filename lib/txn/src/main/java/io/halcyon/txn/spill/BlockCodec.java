package io.halcyon.txn.spill;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// Encodes the blocks of a run. No file outlives its process, so the format has no version.
///
/// A block is `CRC32C (4 B) | keys`, a key `length (4 B) | bytes | writes, oldest first`, and a
/// write `flags (1 B) | snapshot (8 B) | command (8 B) | expiry (8 B) | length (4 B) | value`. The
/// flags say which fields are present.
final class BlockCodec {
  private static final int KEEPS_KEY = 1;
  private static final int SNAPSHOT = 2;
  private static final int COMMAND = 4;
  private static final int EXPIRY = 8;
  private static final int VALUE = 16;
  private static final int NEWEST = 32;
  private static final int OVERHEAD_BYTES_MAX = 33;

  private ByteBuffer block = ByteBuffer.allocate(256).position(Integer.BYTES);

  /// Adds a write, with its older versions.
  void add(BufferedWrite write) {
    reserve(write);
    block.putInt(write.key().bytes().length).put(write.key().bytes());
    List<BufferedWrite> history = write.history();
    for (int i = history.size() - 1; i > 0; i--) {
      put(history.get(i), false);
    }
    put(write, true);
  }

  private void put(BufferedWrite write, boolean newest) {
    reserve(write);
    Value value = write.value();
    int start = block.position();
    block.put((byte) 0);
    int flags = (newest ? NEWEST : 0) | (write.keepsKey() ? KEEPS_KEY : 0);
    flags |= putUnlessZero(write.snapshot(), SNAPSHOT);
    flags |= putUnlessZero(write.command(), COMMAND);
    if (value != null) {
      flags |= VALUE | putUnlessZero(value.expiresAtMillis(), EXPIRY);
      block.putInt(value.bytes().length).put(value.bytes());
    }
    block.put(start, (byte) flags);
  }

  private int putUnlessZero(long number, int flag) {
    if (number == 0) {
      return 0;
    }
    block.putLong(number);
    return flag;
  }

  private void reserve(BufferedWrite write) {
    long needed = block.position() + write.bytes() + OVERHEAD_BYTES_MAX;
    if (needed > block.capacity()) {
      block = ByteBuffer.allocate(Math.toIntExact(2 * needed)).put(block.flip());
    }
  }

  int bytes() {
    return block.position();
  }

  /// Returns the block, and begins the next.
  byte[] finish() {
    block.putInt(0, checksum(block.array(), block.position()));
    byte[] bytes = Arrays.copyOf(block.array(), block.position());
    block.position(Integer.BYTES);
    return bytes;
  }

  static List<BufferedWrite> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (in.getInt() != checksum(bytes, bytes.length)) {
      throw new IllegalStateException(
          "a temporary file with the transaction's writes is corrupted");
    }
    List<BufferedWrite> writes = new ArrayList<>();
    while (in.hasRemaining()) {
      Key key = new Key(array(in));
      BufferedWrite write = null;
      int flags;
      do {
        flags = in.get();
        long snapshot = (flags & SNAPSHOT) == 0 ? 0 : in.getLong();
        long command = (flags & COMMAND) == 0 ? 0 : in.getLong();
        long expiry = (flags & EXPIRY) == 0 ? 0 : in.getLong();
        Value value = (flags & VALUE) == 0 ? null : new Value(array(in), expiry);
        write = new BufferedWrite(key, value, snapshot, (flags & KEEPS_KEY) != 0, command, write);
      } while ((flags & NEWEST) == 0);
      writes.add(write);
    }
    return writes;
  }

  private static byte[] array(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }

  private static int checksum(byte[] bytes, int end) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, Integer.BYTES, end - Integer.BYTES);
    return (int) crc.getValue();
  }
}
