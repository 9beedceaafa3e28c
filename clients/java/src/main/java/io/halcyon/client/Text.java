package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import java.nio.charset.StandardCharsets;

/// Encodes text as UTF-8 and rejects unpaired surrogates. Java and protobuf would encode them as
/// `?`, so different keys could collide.
final class Text {

  private Text() {}

  /// @throws HalcyonException `Invalid` if the text has an unpaired surrogate
  static byte[] utf8(String text) {
    return wellFormed(text).getBytes(StandardCharsets.UTF_8);
  }

  /// @throws HalcyonException `Invalid` if the text has an unpaired surrogate
  static ByteString byteString(String text) {
    return ByteString.copyFromUtf8(wellFormed(text));
  }

  /// Returns its argument.
  ///
  /// @throws HalcyonException `Invalid` if the text has an unpaired surrogate
  static String wellFormed(String text) {
    int at = unpairedSurrogate(text);
    if (at >= 0) {
      throw Limits.invalid(
          "text has an unpaired surrogate, which UTF-8 cannot encode: " + describe(text, at));
    }
    return text;
  }

  /// Validates and returns text that is sent as SQL, where NUL is also invalid.
  ///
  /// @param place describes the text in the error message
  /// @throws SqlException 22021 if the text has a NUL or an unpaired surrogate
  static String forSql(String text, String place) {
    int nul = text.indexOf(0);
    int at = nul >= 0 ? nul : unpairedSurrogate(text);
    if (at >= 0) {
      throw SqlException.of(
          SqlState.CHARACTER_NOT_IN_REPERTOIRE,
          "invalid character for encoding \"UTF8\" in " + place + ": " + describe(text, at));
    }
    return text;
  }

  private static String describe(String text, int at) {
    return "U+%04X at index %d".formatted((int) text.charAt(at), at);
  }

  /// Returns the index of the first unpaired surrogate, or -1 if there is none.
  private static int unpairedSurrogate(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (Character.isSurrogate(text.charAt(at))) {
        if (!Character.isSupplementaryCodePoint(text.codePointAt(at))) {
          return at;
        }
        at++;
      }
    }
    return -1;
  }
}
