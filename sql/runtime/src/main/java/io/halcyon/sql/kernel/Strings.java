package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.nio.charset.StandardCharsets;

/// String operations that count characters as code points.
final class Strings {
  /// PostgreSQL's size limit for a value: 1 GB.
  static final long BYTES_MAX = 0x3fff_ffff;

  /// The longest text that is searched for without a check for cancellation.
  private static final int SEARCHED_CHARS_MAX = 16;

  private Strings() {}

  static int length(String text) {
    return text.codePointCount(0, text.length());
  }

  /// Returns whether each character is one UTF-16 unit.
  static boolean isSimple(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  /// Returns a part by characters; `from` and `to` are within the text.
  static String part(String text, int from, int to) {
    if (isSimple(text)) {
      return text.substring(from, to);
    }
    int start = text.offsetByCodePoints(0, from);
    return text.substring(start, text.offsetByCodePoints(start, to - from));
  }

  /// Returns `count` characters from the 1-based position `start`. The range may extend beyond
  /// either end of the text.
  static String substring(String text, long start, long count) {
    int length = length(text);
    if (count < 0) {
      throw new SqlError(SqlState.SUBSTRING_ERROR, "negative substring length not allowed");
    }
    long from = Math.max(start, 1) - 1;
    long to = Math.min(start - 1 + count, length);
    return from >= to ? "" : part(text, (int) from, (int) to);
  }

  /// Like {@link String#indexOf(String, int)}, whose time is the product of the lengths at worst,
  /// but cancellable.
  static int indexOf(String text, String part, int from) {
    if (part.length() <= SEARCHED_CHARS_MAX) {
      return text.indexOf(part, from);
    }
    String head = part.substring(0, SEARCHED_CHARS_MAX);
    int at = text.indexOf(head, from);
    while (at >= 0 && !text.startsWith(part, at)) {
      CancellationCheck.afterSteps(part.length());
      at = text.indexOf(head, at + 1);
    }
    return at;
  }

  static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  static void requireLength(long bytes) {
    if (bytes > BYTES_MAX) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "requested length too large");
    }
    ValueLimit.require(bytes);
  }
}
