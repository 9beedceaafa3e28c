package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.text.scalar.Spaces;
import io.halcyon.sql.value.Json;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The text and binary formats of `hstore`. For duplicate keys, the first wins.
final class HstoreFormats {
  private final String text;
  private int at;

  private HstoreFormats(String text) {
    this.text = text;
  }

  static Json.Members read(String text) {
    return new HstoreFormats(text).pairs();
  }

  private Json.Members pairs() {
    SortedMap<String, Json> pairs = new TreeMap<>();
    while (hasMore()) {
      if (text.charAt(at) == '=') {
        throw unexpected();
      }
      String key = word('=');
      expect("=>");
      boolean quoted = hasMore() && text.charAt(at) == '"';
      String value = word(',');
      pairs.putIfAbsent(
          key, !quoted && value.equalsIgnoreCase("null") ? new Json.Null() : new Json.Text(value));
      ValueLimit.requireParts(2L * pairs.size());
      if (hasMore()) {
        expect(",");
      }
    }
    return new Json.Members(pairs);
  }

  /// Skips white space.
  private boolean hasMore() {
    at = Spaces.skip(text, at);
    return at < text.length();
  }

  private void expect(String symbol) {
    if (!hasMore() || !text.startsWith(symbol, at)) {
      throw unexpected();
    }
    at += symbol.length();
  }

  /// @param delimiter ends a word that has no quotes, as does white space
  private String word(char delimiter) {
    StringBuilder word = new StringBuilder();
    if (text.startsWith("\"", at)) {
      at++;
      while (!text.startsWith("\"", at)) {
        word.append(character());
      }
      at++;
    } else {
      do {
        word.append(character());
      } while (at < text.length()
          && text.charAt(at) != delimiter
          && !Spaces.isSpace(text.charAt(at)));
    }
    return word.toString();
  }

  private char character() {
    if (text.startsWith("\\", at)) {
      at++;
    }
    if (at == text.length()) {
      throw unexpected();
    }
    return text.charAt(at++);
  }

  private SqlError unexpected() {
    return new SqlError(
        SqlState.SYNTAX_ERROR,
        at == text.length()
            ? "syntax error in hstore: unexpected end of string"
            : "syntax error in hstore, near \"%c\" at position %d"
                .formatted(text.codePointAt(at), at));
  }

  static String write(Json.Members pairs) {
    return pairs.members().entrySet().stream()
        .map(pair ->
            quoted(pair.getKey())
                + "=>"
                + (pair.getValue() instanceof Json.Text(String value) ? quoted(value) : "NULL"))
        .collect(Collectors.joining(", "));
  }

  private static String quoted(String word) {
    return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /// Writes the number of pairs, then each key and value with a length prefix, which is -1 for
  /// NULL.
  static byte[] writeBinary(Json.Members pairs, Encoding encoding) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writeInt(pairs.members().size(), out);
    pairs
        .members()
        .forEach((key, value) -> {
          writeWord(encoding.encode(key), out);
          if (value instanceof Json.Text(String word)) {
            writeWord(encoding.encode(word), out);
          } else {
            writeInt(-1, out);
          }
        });
    return out.toByteArray();
  }

  private static void writeWord(byte[] word, ByteArrayOutputStream out) {
    writeInt(word.length, out);
    out.writeBytes(word);
  }

  private static void writeInt(int number, ByteArrayOutputStream out) {
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  static Json.Members readBinary(ByteBuffer in, Encoding encoding) {
    SortedMap<String, Json> pairs = new TreeMap<>();
    for (long left = Integer.toUnsignedLong(in.getInt()); left > 0; left--) {
      if (!(readWord(in, encoding) instanceof Json.Text(String key))) {
        throw new SqlError(
            SqlState.NULL_VALUE_NOT_ALLOWED, "null value not allowed for hstore key");
      }
      pairs.putIfAbsent(key, readWord(in, encoding));
      ValueLimit.requireParts(2L * pairs.size());
    }
    return new Json.Members(pairs);
  }

  private static Json readWord(ByteBuffer in, Encoding encoding) {
    int length = in.getInt();
    if (length < 0) {
      return new Json.Null();
    }
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new Json.Text(encoding.decode(bytes));
  }
}
