package io.halcyon.sql.table.write;

import io.halcyon.core.wire.PairReader;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.memory.SpillSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// A temporary file of sorted entries. Owned by one thread.
///
/// Layout: blocks of `length (4 B) | pairs`, as {@link PairWriter} writes them.
final class EntryFile implements AutoCloseable {

  /// The approximate size of a block. A cursor has one in memory.
  private static final int BLOCK_BYTES = 64 << 10;

  private final SpillSpace space;
  private final FileChannel channel;
  private long reserved;

  private EntryFile(SpillSpace space) {
    this.space = space;
    this.channel = space.open();
  }

  /// Writes a file; leaves none if it fails.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53100 if disk space is exhausted, 58030 for other I/O
  ///   errors
  static EntryFile write(SpillSpace space, EntryCursor entries) {
    EntryFile file = new EntryFile(space);
    try {
      PairWriter block = new PairWriter();
      while (entries.next()) {
        if (block.size() >= BLOCK_BYTES) {
          file.append(block);
        }
        block.add(entries.key(), entries.value());
      }
      file.append(block);
      return file;
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private void append(PairWriter block) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + block.size());
    bytes.putInt(block.size()).put(block.toBytes()).flip();
    block.clear();
    space.reserve(bytes.remaining());
    reserved += bytes.remaining();
    try {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    } catch (IOException e) {
      throw space.failed("write", e);
    }
  }

  EntryCursor read() {
    return new EntryCursor() {
      private long position;
      private PairReader block = new PairReader(new byte[0]);
      private byte[] key = {};

      @Override
      public boolean next() {
        while (!block.next()) {
          if (position == reserved) {
            return false;
          }
          block = new PairReader(take(ByteBuffer.wrap(take(Integer.BYTES)).getInt()));
        }
        key = block.key();
        return true;
      }

      private byte[] take(int count) {
        byte[] bytes = load(position, count);
        position += count;
        return bytes;
      }

      @Override
      public byte[] key() {
        return key;
      }

      @Override
      public byte[] value() {
        return block.value();
      }
    };
  }

  private byte[] load(long from, int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    try {
      while (bytes.hasRemaining()) {
        if (channel.read(bytes, from + bytes.position()) < 0) {
          throw ValueCodec.corrupted("temporary file");
        }
      }
    } catch (IOException e) {
      throw space.failed("read", e);
    }
    return bytes.array();
  }

  @Override
  public void close() {
    space.release(reserved);
    reserved = 0;
    try {
      channel.close();
    } catch (IOException e) {
      throw space.failed("close", e);
    }
  }
}
