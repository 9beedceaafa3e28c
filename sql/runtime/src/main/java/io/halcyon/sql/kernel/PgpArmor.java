package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.value.SqlArray;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.bcpg.CRC24;
import org.jspecify.annotations.Nullable;

/// OpenPGP's ASCII armor (RFC 4880, section 6.2), with PostgreSQL's line length. Stateless.
final class PgpArmor {
  private PgpArmor() {}

  static String write(byte[] data, SqlArray keys, SqlArray values) {
    if (keys.dimensions() > 1 || keys.dimensions() != values.dimensions()) {
      throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, "wrong number of array subscripts");
    }
    if (keys.size() != values.size()) {
      throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, "mismatched array dimensions");
    }
    ValueLimit.require(2L * data.length);
    StringBuilder armor = new StringBuilder("-----BEGIN PGP MESSAGE-----\n");
    for (int i = 0; i < keys.size(); i++) {
      String key = header(keys.elements()[i], "key");
      if (key.contains(": ")) {
        throw Failures.invalidParameter("header key must not contain \": \"");
      }
      armor.append(key).append(": ").append(header(values.elements()[i], "value")).append('\n');
    }
    armor.append('\n').append(Base64Text.encode(data)).append(data.length == 0 ? "" : "\n");
    return armor.append(checksum(data)).append("\n-----END PGP MESSAGE-----\n").toString();
  }

  private static String header(@Nullable Object given, String kind) {
    if (!(given instanceof String text)) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, "null value not allowed for header " + kind);
    }
    if (text.chars().anyMatch(c -> c > 127 || c == '\n')) {
      throw Failures.invalidParameter(
          "header %s must not contain %s"
              .formatted(kind, text.contains("\n") ? "newlines" : "non-ASCII characters"));
    }
    return text;
  }

  private static String checksum(byte[] data) {
    CRC24 crc = new CRC24();
    for (byte each : data) {
      crc.update(each & 0xff);
    }
    return "="
        + Base64Text.encode(
            Arrays.copyOfRange(ByteBuffer.allocate(4).putInt(crc.getValue()).array(), 1, 4));
  }

  static byte[] read(String armor) {
    List<String> body =
        lines(armor).stream()
            .dropWhile(line -> !line.isEmpty())
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
    if (body.isEmpty()) {
      throw corrupt();
    }
    byte[] data;
    try {
      data = Base64.getDecoder().decode(String.join("", body.subList(0, body.size() - 1)));
    } catch (IllegalArgumentException _) {
      throw corrupt();
    }
    if (!checksum(data).equals(body.getLast())) {
      throw corrupt();
    }
    return data;
  }

  /// Returns the key and the value of each header.
  static List<Object[]> headers(String armor) {
    List<Object[]> headers =
        lines(armor).stream()
            .takeWhile(line -> !line.isEmpty())
            .<Object[]>map(line -> line.split(": ", 2))
            .toList();
    if (Lists.any(headers, each -> each.length != 2)) {
      throw corrupt();
    }
    return headers;
  }

  /// Returns the lines between the markers.
  private static List<String> lines(String armor) {
    ValueLimit.requireParts(armor.lines().count());
    List<String> rest =
        armor.lines().dropWhile(line -> !line.startsWith("-----BEGIN ")).skip(1).toList();
    List<String> inside = rest.stream().takeWhile(line -> !line.startsWith("-----END ")).toList();
    if (inside.size() == rest.size()) {
      throw corrupt();
    }
    return inside;
  }

  private static SqlError corrupt() {
    return CryptoFunctions.failure("Corrupt ascii-armor");
  }
}
