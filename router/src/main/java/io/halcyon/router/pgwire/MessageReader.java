package io.halcyon.router.pgwire;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.text.scalar.Encoding;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads messages, whose lengths are checked, and room is waited for, before anything is made of
/// them. Owned by the connection's thread.
final class MessageReader {
  private static final int LENGTH_BYTES = 4;
  private static final int HEADER_BYTES = 1 + LENGTH_BYTES;
  private static final int STARTUP_BYTES_MAX = 10_000;
  private static final int BUFFER_BYTES = 16 * 1024;

  /// A batch that has arrived is looked at in parts of this size.
  private static final int AHEAD_BYTES_MAX = 64 * 1024;

  private final Buffer buffered;
  private final DataInputStream in;
  private final ClientPace pace;
  private final int bytesMax;
  private Encoding encoding = Encoding.UTF8;

  private static final class Buffer extends BufferedInputStream {
    Buffer(InputStream in) {
      super(in, BUFFER_BYTES);
    }

    /// Returns the message that begins so many bytes ahead; null unless all of it is here.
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

    /// Takes in what the socket has, as far as there is room. Never waits.
    void topUp() throws IOException {
      int unread = count - pos;
      int wanted = Math.min(in.available(), AHEAD_BYTES_MAX - unread);
      if (wanted > 0) {
        buf = Arrays.copyOfRange(buf, pos, pos + Math.max(BUFFER_BYTES, unread + wanted));
        pos = 0;
        markpos = -1;
        count = unread;
        count += Math.max(0, in.read(buf, unread, wanted));
      }
    }

    byte[] drain() {
      byte[] rest = Arrays.copyOfRange(buf, pos, count);
      pos = count;
      return rest;
    }

    /// Unlike `available`, asks the socket only if the buffer has nothing: that is a system call.
    boolean isEmpty() throws IOException {
      return pos >= count && available() == 0;
    }
  }

  MessageReader(InputStream in, ClientPace pace, int bytesMax) {
    this.pace = pace;
    this.buffered = new Buffer(pace.watch(in));
    this.in = new DataInputStream(buffered);
    this.bytesMax = bytesMax;
  }

  /// Sets the encoding of the texts in the messages that follow.
  void encoding(Encoding ofClient) {
    encoding = ofClient;
  }

  /// Reads a message without a type, as the first ones are.
  Message startup() throws IOException {
    return body((char) 0, STARTUP_BYTES_MAX);
  }

  /// Returns whether nothing has come beyond what was read.
  boolean isEmpty() throws IOException {
    return buffered.isEmpty();
  }

  /// Reads a message of a client who has not proved who he is; null if he has closed his end.
  @Nullable Message startupAnswer() throws IOException {
    int type = in.read();
    return type < 0 ? null : body((char) type, STARTUP_BYTES_MAX);
  }

  /// Reads a message; null if the client has closed its end.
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
      pace.awaitMessage(length - LENGTH_BYTES);
    } catch (SqlError noRoom) {
      in.skipNBytes(length - LENGTH_BYTES);
      return Message.refused(type, noRoom);
    }
    byte[] bytes = new byte[length - LENGTH_BYTES];
    in.readFully(bytes);
    return new Message(type, bytes, encoding);
  }

  /// Returns whether the next message is here already, and of a type.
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

  /// Takes the bytes that have been read from the socket and belong to no message yet.
  byte[] drain() {
    return buffered.drain();
  }

  /// Returns what gives the messages that are here already, one after the other and then null. They
  /// are still to be read, and nothing may be meanwhile.
  Supplier<@Nullable Message> ahead() throws IOException {
    buffered.topUp();
    int[] passed = {0};
    return () -> {
      Message message = buffered.peek(passed[0], encoding);
      passed[0] += message == null ? 0 : HEADER_BYTES + message.size();
      return message;
    };
  }
}
