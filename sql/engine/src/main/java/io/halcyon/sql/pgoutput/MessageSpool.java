package io.halcyon.sql.pgoutput;

import io.halcyon.sql.memory.SpillSpace;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// A list of messages that moves to a temporary file when it grows. Not thread-safe.
///
/// Layout of each: `length (4 B) | bytes`.
final class MessageSpool implements AutoCloseable {
  private static final int MEMORY_BYTES_MAX = 256 << 10;

  private final SpillSpace space;
  private ByteArrayOutputStream tail = new ByteArrayOutputStream();
  private @Nullable FileChannel file;
  private long fileBytes;
  private long count;

  MessageSpool(SpillSpace space) {
    this.space = space;
  }

  /// @throws SqlError 53100 if the spill space is exhausted
  void add(byte[] message) {
    tail.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(message.length).array());
    tail.writeBytes(message);
    count++;
    if (tail.size() > MEMORY_BYTES_MAX) {
      var _ = spill();
    }
  }

  long count() {
    return count;
  }

  /// Passes the messages and their offsets to a consumer, which must not use this spool.
  void forEach(ObjLongConsumer<byte[]> consumer) {
    try {
      DataInputStream in =
          new DataInputStream(
              file == null
                  ? new ByteArrayInputStream(tail.toByteArray())
                  : new BufferedInputStream(Channels.newInputStream(spill().position(0))));
      long offset = 0;
      for (long i = 0; i < count; i++) {
        byte[] message = next(in);
        consumer.accept(message, offset);
        offset += Integer.BYTES + message.length;
      }
    } catch (IOException e) {
      throw space.failed("read", e);
    }
  }

  /// Returns a function from an offset to its message, valid until the next {@link #add}.
  LongFunction<byte[]> reader() {
    byte[] memory = tail.toByteArray();
    return offset -> {
      try {
        return next(
            new DataInputStream(
                file == null
                    ? new ByteArrayInputStream(memory, (int) offset, memory.length)
                    : Channels.newInputStream(spill().position(offset))));
      } catch (IOException e) {
        throw space.failed("read", e);
      }
    };
  }

  private static byte[] next(DataInputStream in) throws IOException {
    byte[] message = new byte[in.readInt()];
    in.readFully(message);
    return message;
  }

  /// Moves what is in memory to the file, and returns the file.
  private FileChannel spill() {
    FileChannel open = file == null ? space.open() : file;
    file = open;
    ByteBuffer bytes = ByteBuffer.wrap(tail.toByteArray());
    tail = new ByteArrayOutputStream();
    long start = fileBytes;
    space.reserve(bytes.remaining());
    fileBytes += bytes.remaining();
    try {
      while (bytes.hasRemaining()) {
        var _ = open.write(bytes, start + bytes.position());
      }
    } catch (IOException e) {
      throw space.failed("write", e);
    }
    return open;
  }

  @Override
  public void close() {
    FileChannel open = file;
    if (open == null) {
      return;
    }
    file = null;
    space.release(fileBytes);
    try {
      open.close();
    } catch (IOException e) {
      throw space.failed("close", e);
    }
  }
}
