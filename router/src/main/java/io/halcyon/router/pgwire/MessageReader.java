package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads client messages. It checks each message's length and reserves memory before it allocates
/// the message. Owned by the connection's thread.
final class MessageReader {
  private static final int LENGTH_BYTES = 4;
  static final int HEADER_BYTES = 1 + LENGTH_BYTES;
  private static final int STARTUP_BYTES_MAX = 10_000;
  private static final int BUFFER_BYTES = 16 * 1024;

  /// The maximum look-ahead into a batch that has already arrived.
  private static final int AHEAD_BYTES_MAX = 64 * 1024;

  private final AwaitableInput input;
  private final Buffer buffered;
  private final DataInputStream in;
  private final ClientStallMonitor stallMonitor;
  private final int bytesMax;
  private Encoding encoding = Encoding.UTF8;

  private static final class Buffer extends BufferedInputStream {
    Buffer(InputStream in) {
      super(in, BUFFER_BYTES);
    }

    /// Returns the message that begins `ahead` bytes ahead; null unless it is completely buffered.
    @Nullable Message peek(int ahead, Encoding encoding) {
      int body = pos + ahead + HEADER_BYTES;
      if (body > count) {
        return null;
      }
      int length = ByteBuffer.wrap(buf).getInt(body - LENGTH_BYTES);
      return length < LENGTH_BYTES || length - LENGTH_BYTES > count - body
          ? null
          : new Message(
              (char) buf[pos + ahead],
              Arrays.copyOfRange(buf, body, body + length - LENGTH_BYTES),
              encoding);
    }

    /// Buffers the bytes available on the socket, up to the look-ahead limit, and returns whether
    /// there were any. Never blocks.
    boolean topUp() throws IOException {
      int unread = count - pos;
      int wanted = Math.min(in.available(), AHEAD_BYTES_MAX - unread);
      if (wanted > 0) {
        buf = Arrays.copyOfRange(buf, pos, pos + Math.max(BUFFER_BYTES, unread + wanted));
        pos = 0;
        markpos = -1;
        count = unread;
        count += Math.max(0, in.read(buf, unread, wanted));
      }
      return count - pos > unread;
    }

    byte[] drain() {
      byte[] rest = Arrays.copyOfRange(buf, pos, count);
      pos = count;
      return rest;
    }

    /// Unlike `available`, queries the socket only if the buffer is empty, which saves a system
    /// call.
    boolean isEmpty() throws IOException {
      return pos >= count && available() == 0;
    }
  }

  MessageReader(InputStream in, ClientStallMonitor stallMonitor, int bytesMax) {
    this.stallMonitor = stallMonitor;
    this.input = new AwaitableInput(in);
    this.buffered = new Buffer(stallMonitor.watch(input));
    this.in = new DataInputStream(buffered);
    this.bytesMax = bytesMax;
  }

  /// Sets the encoding of the texts in the messages that follow.
  void encoding(Encoding ofClient) {
    encoding = ofClient;
  }

  /// Reads a startup message, which has no type byte.
  Message startup() throws IOException {
    return body((char) 0, STARTUP_BYTES_MAX);
  }

  /// Returns whether no unread bytes have arrived.
  boolean isEmpty() throws IOException {
    return buffered.isEmpty();
  }

  /// Reads a message from a client that is not yet authenticated; null at the end of the stream.
  @Nullable Message nextUnauthenticated() throws IOException {
    int type = in.read();
    return type < 0 ? null : body((char) type, STARTUP_BYTES_MAX);
  }

  /// Reads a message; null at the end of the stream.
  @Nullable Message next() throws IOException {
    int type = in.read();
    return type < 0 ? null : body((char) type, bytesMax);
  }

  private Message body(char type, int most) throws IOException {
    int length = in.readInt();
    if (length < LENGTH_BYTES || length - LENGTH_BYTES > most) {
      throw new SqlError(SqlState.PROTOCOL_VIOLATION, "invalid message length: " + length);
    }
    try {
      stallMonitor.awaitMessage(length - LENGTH_BYTES);
    } catch (SqlError noRoom) {
      in.skipNBytes(length - LENGTH_BYTES);
      return Message.refused(type, noRoom);
    }
    byte[] bytes = new byte[length - LENGTH_BYTES];
    in.readFully(bytes);
    return new Message(type, bytes, encoding);
  }

  /// Returns whether the next message has begun to arrive and has this type.
  boolean isNext(char type) throws IOException {
    return !isEmpty() && peek() == type;
  }

  /// Waits for the next byte and returns it, leaving it to be read; -1 at the end.
  int peek() throws IOException {
    buffered.mark(1);
    int next = buffered.read();
    buffered.reset();
    return next;
  }

  /// Returns the message that begins `offset` bytes ahead, and leaves it unread. Returns null if it
  /// lies beyond the look-ahead limit, or if the client pauses for `timeout` before its end.
  @Nullable Message peekAt(int offset, Duration timeout) throws IOException {
    while (true) {
      Message message = buffered.peek(offset, encoding);
      if (message != null) {
        return message;
      }
      if (!buffered.topUp()
          && !(timeout.isPositive() && input.await(timeout) && buffered.topUp())) {
        return null;
      }
    }
  }

  /// Removes and returns the buffered bytes that have not been parsed as a message yet.
  byte[] drain() {
    return buffered.drain();
  }

  /// Returns a supplier that peeks at the buffered messages in order, and then returns null. The
  /// messages stay unread, and nothing may be read while the supplier is in use.
  Supplier<@Nullable Message> lookAhead() throws IOException {
    buffered.topUp();
    int[] passed = {0};
    return () -> {
      Message message = buffered.peek(passed[0], encoding);
      passed[0] += message == null ? 0 : HEADER_BYTES + message.size();
      return message;
    };
  }
}
