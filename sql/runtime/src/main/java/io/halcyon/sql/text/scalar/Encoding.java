package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A character encoding of clients and files, with PostgreSQL's name and number. Stored text is
/// always Unicode. Conversion is strict: an unmappable character is an error, never a replacement
/// character.
public enum Encoding {
  /// Declares no encoding, so that bytes pass unconverted and must be UTF-8.
  SQL_ASCII(0, "UTF-8"),
  EUC_CN(2, "GB2312"),
  EUC_KR(3, "EUC-KR"),
  UTF8(6, "UTF-8", "UNICODE"),
  LATIN1(8, "ISO-8859-1"),
  LATIN2(9, "ISO-8859-2"),
  LATIN3(10, "ISO-8859-3"),
  LATIN4(11, "ISO-8859-4"),
  LATIN5(12, "ISO-8859-9"),
  LATIN7(14, "ISO-8859-13"),
  LATIN9(16, "ISO-8859-15"),
  LATIN10(17, "ISO-8859-16"),
  WIN1256(18, "windows-1256"),
  WIN1258(19, "windows-1258", "ABC", "TCVN", "TCVN5712", "VSCII"),
  WIN866(20, "IBM866", "ALT", "WINDOWS866"),
  WIN874(21, "x-windows-874", "WINDOWS874"),
  KOI8R(22, "KOI8-R", "KOI8"),
  WIN1251(23, "windows-1251", "WIN"),
  WIN1252(24, "windows-1252"),
  ISO_8859_5(25, "ISO-8859-5"),
  ISO_8859_6(26, "ISO-8859-6"),
  ISO_8859_7(27, "ISO-8859-7"),
  ISO_8859_8(28, "ISO-8859-8"),
  WIN1250(29, "windows-1250"),
  WIN1253(30, "windows-1253"),
  WIN1254(31, "windows-1254"),
  WIN1255(32, "windows-1255"),
  WIN1257(33, "windows-1257"),
  KOI8U(34, "KOI8-U"),
  SJIS(35, "windows-31j", "SHIFTJIS", "MSKANJI", "WIN932", "WINDOWS932"),
  GBK(37, "x-mswin-936", "WIN936", "WINDOWS936"),
  UHC(38, "x-windows-949", "WIN949", "WINDOWS949");

  private static final char REPLACEMENT = 0xFFFD;
  private static final Map<String, Encoding> BY_NAME = new HashMap<>();

  /// The JDK lacks these encodings, or maps some of their characters differently from PostgreSQL.
  private static final Set<String> UNSUPPORTED =
      Set.of(
          "BIG5",
          "EUCJP",
          "EUCJIS2004",
          "EUCTW",
          "GB18030",
          "JOHAB",
          "LATIN6",
          "LATIN8",
          "MULEINTERNAL",
          "SHIFTJIS2004");

  static {
    for (Encoding encoding : values()) {
      BY_NAME.put(key(encoding.name()), encoding);
      if (encoding != SQL_ASCII) {
        BY_NAME.put(key(encoding.charsetName), encoding);
      }
      encoding.aliases.forEach(alias -> BY_NAME.put(alias, encoding));
    }
  }

  private final int number;
  private final String charsetName;

  @SuppressWarnings("ImmutableEnumChecker") // List.of
  private final List<String> aliases;

  private final boolean utf8;

  Encoding(int number, String charsetName, String... aliases) {
    this.number = number;
    this.charsetName = charsetName;
    this.aliases = List.of(aliases);
    this.utf8 = charsetName.equals("UTF-8");
  }

  private static String key(String name) {
    return name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "");
  }

  /// Returns the encoding of a name, in any case and punctuation; null if there is none.
  ///
  /// @throws SqlError 0A000 if only PostgreSQL has it
  public static @Nullable Encoding find(String name) {
    Encoding exact = BY_NAME.get(name);
    if (exact != null) {
      return exact;
    }
    if (UNSUPPORTED.contains(key(name))) {
      throw SqlError.unsupported("encoding \"" + name + "\"")
          .withHint("Convert the text to UTF-8 first, for instance with iconv.");
    }
    return BY_NAME.get(key(name));
  }

  /// Returns the encoding of a number; null if there is none.
  public static @Nullable Encoding find(int number) {
    return Arrays.stream(values()).filter(each -> each.number == number).findAny().orElse(null);
  }

  /// Returns the encoding with a name.
  ///
  /// @param refusal the error message if there is none, with `%s` for the name
  /// @throws SqlError 22023 if there is none, 0A000 if only PostgreSQL has it
  public static Encoding named(String name, String refusal) {
    Encoding found = find(name);
    if (found == null) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, refusal.formatted(name));
    }
    return found;
  }

  public int number() {
    return number;
  }

  /// Returns whether its bytes are UTF-8.
  public boolean isUtf8() {
    return utf8;
  }

  private Charset charset() {
    return utf8 ? StandardCharsets.UTF_8 : Charset.forName(charsetName);
  }

  /// Returns a decoder that reports bad input, which {@link #undecodable} describes.
  public CharsetDecoder newDecoder() {
    return charset().newDecoder();
  }

  /// @throws SqlError 22021 or 22P05 if the bytes are invalid in this encoding, or contain a zero
  ///   byte
  public String decode(byte[] bytes) {
    return decode(bytes, 0, bytes.length);
  }

  /// Decodes a range of bytes, with the same errors.
  public String decode(byte[] bytes, int offset, int length) {
    String text = new String(bytes, offset, length, charset());
    if (text.indexOf(REPLACEMENT) >= 0) {
      ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
      CoderResult result = newDecoder().decode(in, CharBuffer.allocate(length), true);
      if (result.isError()) {
        throw undecodable(in, result);
      }
    }
    if (text.indexOf(0) >= 0) {
      // Clients would truncate the text at the NUL, also when they restore a dump.
      throw invalid(new byte[1]);
    }
    return text;
  }

  /// Returns the error for the bytes at which a decoder has stopped.
  public SqlError undecodable(ByteBuffer in, CoderResult result) {
    byte[] sequence = new byte[utf8 ? 1 : result.length()];
    in.get(in.position(), sequence);
    return result.isUnmappable() ? untranslatable(sequence, this, UTF8) : invalid(sequence);
  }

  /// @throws SqlError 22P05 if this encoding lacks one of the characters
  public byte[] encode(String text) {
    byte[] bytes = encodeLeniently(text);
    // Check by round trip, because some charsets substitute a similar character for one that they
    // lack.
    if (utf8 || new String(bytes, charset()).equals(text)) {
      return bytes;
    }
    String lacking =
        text.codePoints()
            .mapToObj(Character::toString)
            .filter(each -> !new String(encodeLeniently(each), charset()).equals(each))
            .findFirst()
            .orElse(text);
    throw untranslatable(UTF8.encode(lacking), UTF8, this);
  }

  /// Writes `?` for unmappable characters. It is for messages, which must always be delivered.
  public byte[] encodeLeniently(String text) {
    return text.getBytes(charset());
  }

  private SqlError invalid(byte[] sequence) {
    return new SqlError(
        SqlState.CHARACTER_NOT_IN_REPERTOIRE,
        "invalid byte sequence for encoding \"%s\": %s"
            .formatted(utf8 ? UTF8 : this, hex(sequence)));
  }

  private static SqlError untranslatable(byte[] sequence, Encoding from, Encoding to) {
    return new SqlError(
        SqlState.UNTRANSLATABLE_CHARACTER,
        "character with byte sequence %s in encoding \"%s\" has no equivalent in encoding \"%s\""
            .formatted(hex(sequence), from, to));
  }

  private static String hex(byte[] sequence) {
    return HexFormat.ofDelimiter(" ").withPrefix("0x").formatHex(sequence);
  }
}
