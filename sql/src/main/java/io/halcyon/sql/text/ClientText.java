package io.halcyon.sql.text;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/// Reads the texts that clients send. Stateless.
public final class ClientText {
  private static final char REPLACEMENT = 0xFFFD;

  private ClientText() {}

  /// @throws SqlError 22021 if the bytes are not UTF-8, or one is zero
  public static String of(byte[] bytes) {
    return of(bytes, 0, bytes.length);
  }

  /// The same of a part.
  public static String of(byte[] bytes, int offset, int length) {
    String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
    if (text.indexOf(0) >= 0) {
      throw invalid((byte) 0);
    }
    if (text.indexOf(REPLACEMENT) >= 0) {
      ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
      if (StandardCharsets.UTF_8
          .newDecoder()
          .decode(in, CharBuffer.allocate(length), true)
          .isError()) {
        throw invalid(in.get());
      }
    }
    return text;
  }

  private static SqlError invalid(byte first) {
    return new SqlError(
        SqlState.CHARACTER_NOT_IN_REPERTOIRE,
        "invalid byte sequence for encoding \"UTF8\": 0x%02x".formatted(first));
  }
}
