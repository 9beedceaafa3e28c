package io.halcyon.sql.kernel;

import io.halcyon.sql.numeric.Failures;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Base64;

/// Base64 in PostgreSQL's format, which has 76 characters per line.
final class Base64Text {
  private static final int LINE_CHARS = 76;

  private Base64Text() {}

  static String encode(byte[] bytes) {
    return Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(bytes);
  }

  /// As in PostgreSQL, symbols may follow padding; each group from there on is as short as the
  /// padded one.
  static byte[] decode(String text) {
    byte[] symbols = symbols(text);
    int padding = symbols.length;
    for (int i = symbols.length - 1; i >= 0; i--) {
      if (symbols[i] == '=') {
        symbols[i] = 'A';
        padding = i;
      }
    }
    byte[] groups = Base64.getDecoder().decode(symbols);
    int whole = padding / 4 * 3;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(groups.length);
    bytes.write(groups, 0, whole);
    for (int at = whole; at < groups.length; at += 3) {
      bytes.write(groups, at, padding % 4 - 1);
    }
    return bytes.toByteArray();
  }

  /// Returns the text without white space, checked to be whole groups of four symbols.
  private static byte[] symbols(String text) {
    byte[] symbols = new byte[text.length()];
    int count = 0;
    boolean padded = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '=' && !padded && count % 4 < 2) {
        throw Failures.invalidParameter("unexpected \"=\" while decoding base64 sequence");
      }
      padded |= c == '=';
      if (c < 0x80 && (Character.isLetterOrDigit(c) || "+/=".indexOf(c) >= 0)) {
        symbols[count++] = (byte) c;
      } else if (" \t\n\r".indexOf(c) < 0) {
        throw Failures.invalidParameter(
            "invalid symbol \"" + c + "\" found while decoding base64 sequence");
      }
    }
    if (count % 4 != 0) {
      throw Failures.invalidParameter("invalid base64 end sequence")
          .withHint("Input data is missing padding, is truncated, or is otherwise corrupted.");
    }
    return Arrays.copyOf(symbols, count);
  }
}
