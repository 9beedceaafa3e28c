package io.halcyon.cli.input;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Finds a character encoding by its PostgreSQL name (`LATIN1`, `WIN1252`) or its IANA name.
public final class Encodings {
  private Encodings() {}

  /// @throws IllegalArgumentException if there is no such encoding
  public static Charset named(String name) {
    String plain = name.replaceAll("[^A-Za-z0-9]", "").toUpperCase(Locale.ROOT);
    String standard =
        switch (plain) {
          // The database stores UTF-8, so undeclared bytes have to be that.
          case "UTF8", "UNICODE", "SQLASCII" -> StandardCharsets.UTF_8.name();
          case "LATIN1", "LATIN2", "LATIN3", "LATIN4" -> "ISO-8859-" + plain.substring(5);
          case "LATIN5" -> "ISO-8859-9";
          case "LATIN7" -> "ISO-8859-13";
          case "LATIN9" -> "ISO-8859-15";
          case "LATIN10" -> "ISO-8859-16";
          case "KOI8", "KOI8R" -> "KOI8-R";
          case "KOI8U" -> "KOI8-U";
          case "WIN866" -> "IBM866";
          case "WIN874" -> "x-windows-874";
          case "SJIS", "WIN932" -> "windows-31j";
          case "UHC", "WIN949" -> "x-windows-949";
          case "BIG5", "WIN950" -> "x-windows-950";
          case "EUCCN" -> "GB2312";
          case "EUCJP", "EUCKR", "EUCTW" -> "EUC-" + plain.substring(3);
          case "UTF16LE", "UTF16BE" -> "UTF-16" + plain.substring(5);
          default ->
              plain.matches("WIN125\\d|ISO8859\\d+")
                  ? plain.replace("WIN", "windows-").replace("ISO8859", "ISO-8859-")
                  : name;
        };
    try {
      return Charset.forName(standard);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "unsupported encoding \"" + name + "\"; examples are UTF8, LATIN1, WIN1252 and UTF-16LE",
          e);
    }
  }
}
