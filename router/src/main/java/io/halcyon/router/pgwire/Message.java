package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A client message, read sequentially. Every read is bounds-checked. Not thread-safe.
final class Message {
  private final char type;
  private final ByteBuffer bytes;
  private final Encoding encoding;
  private final @Nullable SqlError refusal;

  Message(char type, byte[] bytes, Encoding encoding) {
    this(type, bytes, encoding, null);
  }

  private Message(char type, byte[] bytes, Encoding encoding, @Nullable SqlError refusal) {
    this.encoding = encoding;
    this.type = type;
    this.bytes = ByteBuffer.wrap(bytes);
    this.refusal = refusal;
  }

  /// Returns a message whose body was skipped. Any read from it throws `why`.
  static Message refused(char type, SqlError why) {
    return new Message(type, new byte[0], Encoding.UTF8, why);
  }

  char type() {
    return type;
  }

  int size() {
    return bytes.capacity();
  }

  boolean hasMore() {
    return bytes.hasRemaining();
  }

  int int8() {
    need(1);
    return bytes.get();
  }

  int int16() {
    need(2);
    return bytes.getShort() & 0xFFFF;
  }

  int int32() {
    need(4);
    return bytes.getInt();
  }

  long int64() {
    need(8);
    return bytes.getLong();
  }

  /// Reads text up to a zero byte.
  @SuppressWarnings("ByteBufferBackingArray") // it wraps a whole array
  String text() {
    need(0);
    int start = bytes.position();
    int end = start;
    while (end < bytes.limit() && bytes.get(end) != 0) {
      end++;
    }
    if (end == bytes.limit()) {
      throw violation();
    }
    bytes.position(end + 1);
    return encoding.decode(bytes.array(), start, end - start);
  }

  /// Reads a length-prefixed value; null if the length is -1.
  byte @Nullable [] value() {
    int length = int32();
    if (length == -1) {
      return null;
    }
    need(length);
    byte[] value = new byte[length];
    bytes.get(value);
    return value;
  }

  /// Reads the remaining bytes.
  byte[] rest() {
    need(0);
    byte[] rest = new byte[bytes.remaining()];
    bytes.get(rest);
    return rest;
  }

  private void need(int count) {
    if (refusal != null) {
      throw refusal;
    }
    if (count < 0 || bytes.remaining() < count) {
      throw violation();
    }
  }

  private static SqlError violation() {
    return new SqlError(SqlState.PROTOCOL_VIOLATION, "invalid message format");
  }
}
