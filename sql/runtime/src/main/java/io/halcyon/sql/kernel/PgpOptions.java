package io.halcyon.sql.kernel;

import io.halcyon.sql.error.SqlError;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// The options of `pgp_sym_encrypt` and `pgp_sym_decrypt`. Algorithms have their numbers in RFC
/// 4880, section 9.
final class PgpOptions {
  private static final Map<String, Integer> CIPHERS =
      Map.of(
          "3des",
          2,
          "cast5",
          3,
          "bf",
          4,
          "blowfish",
          4,
          "aes",
          7,
          "aes128",
          7,
          "aes192",
          8,
          "aes256",
          9);
  private static final Map<String, Integer> DIGESTS =
      Map.of(
          "md5", 1, "sha1", 2, "sha-1", 2, "ripemd160", 3, "sha256", 8, "sha384", 9, "sha512", 10);

  private final Map<String, Integer> values =
      new HashMap<>(
          Map.of(
              "cipher-algo",
              7,
              "s2k-digest-algo",
              2,
              "s2k-mode",
              3,
              "s2k-count",
              253_952,
              "compress-level",
              6));

  /// @param text `name=value`, separated by commas
  PgpOptions(String text) {
    for (String option :
        text.isBlank() ? new String[0] : text.toLowerCase(Locale.ROOT).split(",", -1)) {
      String[] sides = option.split("=", -1);
      if (sides.length != 2) {
        throw illegal();
      }
      values.put(sides[0].strip(), parse(sides[0].strip(), sides[1].strip()));
    }
  }

  private static int parse(String name, String value) {
    return switch (name) {
      case "cipher-algo", "s2k-cipher-algo" -> algorithm(CIPHERS, value, "cipher");
      case "s2k-digest-algo" -> algorithm(DIGESTS, value, "digest");
      case "convert-crlf", "disable-mdc", "sess-key", "unicode-mode" -> number(value, 0, 1);
      case "compress-algo" -> number(value, 0, 2);
      case "compress-level" -> number(value, 0, 9);
      case "s2k-mode" -> number(value, 0, 3);
      case "s2k-count" -> number(value, 1_024, 65_011_712);
      default -> throw illegal();
    };
  }

  private static int algorithm(Map<String, Integer> known, String name, String kind) {
    Integer number = known.get(name);
    if (number == null) {
      throw CryptoFunctions.failure("Unsupported %s algorithm".formatted(kind));
    }
    return number;
  }

  private static int number(String text, int min, int max) {
    int number = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    if (number < min || number > max) {
      throw illegal();
    }
    return number;
  }

  private static SqlError illegal() {
    return CryptoFunctions.failure("Illegal argument to function");
  }

  int get(String name) {
    return values.getOrDefault(name, 0);
  }

  boolean has(String name) {
    return get(name) != 0;
  }

  /// Returns the least coded count that hashes `s2k-count` bytes (RFC 4880, section 3.7.1.3).
  int codedCount() {
    return IntStream.range(0, 256)
        .filter(code -> ((16 + (code & 15)) << ((code >> 4) + 6)) >= get("s2k-count"))
        .findFirst()
        .orElseThrow();
  }
}
