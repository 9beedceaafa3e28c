package io.halcyon.sql.pgoutput;

import io.halcyon.sql.text.scalar.Encoding;
import java.io.ByteArrayOutputStream;

/// Builds one message from big-endian fields. Not thread-safe.
final class MessageBuilder {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  MessageBuilder(char type) {
    out.write(type);
  }

  MessageBuilder int8(int value) {
    out.write(value);
    return this;
  }

  MessageBuilder int16(int value) {
    return int8(value >>> 8).int8(value);
  }

  MessageBuilder int32(int value) {
    return int16(value >>> 16).int16(value);
  }

  MessageBuilder int64(long value) {
    return int32((int) (value >>> 32)).int32((int) value);
  }

  /// Adds bytes after their length.
  MessageBuilder counted(byte[] bytes) {
    int32(bytes.length).out.writeBytes(bytes);
    return this;
  }

  MessageBuilder name(String name, Encoding encoding) {
    out.writeBytes(encoding.encode(name));
    return int8(0);
  }

  byte[] build() {
    return out.toByteArray();
  }
}
