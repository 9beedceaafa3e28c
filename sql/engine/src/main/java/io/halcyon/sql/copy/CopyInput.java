package io.halcyon.sql.copy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import java.util.function.Consumer;

/// Transcodes the input chunks of a text or CSV `COPY FROM` to UTF-8 without a byte-order mark. All
/// data before an invalid sequence is passed on before the error is thrown, so the reader can
/// report the line. Owned by one thread.
final class CopyInput {
  private static final byte[] UTF8_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};
  private static final byte[] UTF16_LITTLE_MARK = {(byte) 0xFF, (byte) 0xFE};
  private static final byte[] UTF16_BIG_MARK = {(byte) 0xFE, (byte) 0xFF};

  private final Encoding encoding;
  private final CharsetDecoder decoder;
  private final Consumer<byte[]> utf8;

  /// The first bytes, until there are enough to detect a byte-order mark. Later, an incomplete
  /// character.
  private byte[] pending = new byte[0];

  private boolean begun;
  private boolean skippedMark;

  CopyInput(Encoding encoding, Consumer<byte[]> utf8) {
    this.encoding = encoding;
    this.decoder = encoding.newDecoder();
    this.utf8 = utf8;
  }

  boolean skippedMark() {
    return skippedMark;
  }

  /// @param last whether no more bytes follow
  /// @throws SqlError 22021 or 22P05 if the bytes are invalid in the encoding
  void add(byte[] piece, boolean last) {
    byte[] bytes = afterPending(piece);
    if (!begun) {
      if (bytes.length < UTF8_MARK.length && !last) {
        pending = bytes;
        return;
      }
      begun = true;
      bytes = withoutMark(bytes);
    }
    if (encoding.isUtf8()) {
      // The reader validates each line.
      utf8.accept(bytes);
      return;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CoderResult result = decoder.decode(in, out, last);
    utf8.accept(Encoding.UTF8.encode(out.flip().toString()));
    if (result.isError()) {
      throw encoding.undecodable(in, result);
    }
    pending = Arrays.copyOfRange(bytes, in.position(), bytes.length);
  }

  private byte[] afterPending(byte[] piece) {
    if (pending.length == 0) {
      return piece;
    }
    byte[] both = Arrays.copyOf(pending, pending.length + piece.length);
    System.arraycopy(piece, 0, both, pending.length, piece.length);
    pending = new byte[0];
    return both;
  }

  private byte[] withoutMark(byte[] bytes) {
    if (startsWith(bytes, UTF16_LITTLE_MARK) || startsWith(bytes, UTF16_BIG_MARK)) {
      throw misdeclared(bytes[0])
          .withHint("The data begins with the byte-order mark of UTF-16. Save the file as UTF-8.");
    }
    if (!startsWith(bytes, UTF8_MARK)) {
      return bytes;
    }
    if (!encoding.isUtf8()) {
      throw misdeclared(bytes[0])
          .withHint("The data begins with the byte-order mark of UTF-8. Use ENCODING 'UTF8'.");
    }
    skippedMark = true;
    return Arrays.copyOfRange(bytes, UTF8_MARK.length, bytes.length);
  }

  private SqlError misdeclared(byte first) {
    return new SqlError(
        SqlState.CHARACTER_NOT_IN_REPERTOIRE,
        "invalid byte sequence for encoding \"%s\": 0x%02x".formatted(encoding, first));
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }
}
