package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Bytes;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Text of `macaddr` and `macaddr8`.
public final class MacAddressText {
  public static final int SHORT_BYTES = 6;
  public static final int LONG_BYTES = 8;

  /// Six numbers, which may lack their leading zeros.
  private static final Pattern OCTETS =
      Pattern.compile("\\p{XDigit}{1,8}([:-])\\p{XDigit}{1,8}(?:\\1\\p{XDigit}{1,8}){4}");

  /// Groups of six or four digits, or all twelve together.
  private static final Pattern GROUPS =
      Pattern.compile(
          "\\p{XDigit}{6}[:-]?\\p{XDigit}{6}|\\p{XDigit}{4}([.-])\\p{XDigit}{4}\\1\\p{XDigit}{4}");

  /// Six or eight pairs of digits, each of which a separator may follow.
  private static final Pattern PAIRS =
      Pattern.compile("(?:\\p{XDigit}{2}[:.-]?){6}(?:(?:\\p{XDigit}{2}[:.-]?){2})?");

  private static final Pattern SEPARATOR = Pattern.compile("[:.-]");

  private MacAddressText() {}

  /// Reads a `macaddr`.
  public static Bytes readShort(String text) {
    String address = Spaces.trim(text);
    if (GROUPS.matcher(address).matches()) {
      return hex(address);
    }
    if (!OCTETS.matcher(address).matches()) {
      throw IntegerText.invalid(text, "macaddr");
    }
    String[] octets = SEPARATOR.split(address, -1);
    byte[] bytes = new byte[SHORT_BYTES];
    for (int i = 0; i < bytes.length; i++) {
      long octet = Long.parseLong(octets[i], 16);
      if (octet > 0xff) {
        throw new SqlError(
            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
            "invalid octet value in \"macaddr\" value: \"%s\"".formatted(text));
      }
      bytes[i] = (byte) octet;
    }
    return new Bytes(bytes);
  }

  /// Reads a `macaddr8`, all of whose separators must be alike.
  public static Bytes readLong(String text) {
    String address = Spaces.trim(text);
    if (!PAIRS.matcher(address).matches()
        || SEPARATOR.matcher(address).results().map(each -> each.group()).distinct().count() > 1) {
      throw IntegerText.invalid(text, "macaddr8");
    }
    return widened(hex(address));
  }

  private static Bytes hex(String address) {
    return new Bytes(HexFormat.of().parseHex(SEPARATOR.matcher(address).replaceAll("")));
  }

  /// Returns an address as a `macaddr8`: one of six bytes gets `ff:fe` in its middle.
  public static Bytes widened(Bytes address) {
    byte[] b = address.array();
    return b.length == LONG_BYTES
        ? address
        : new Bytes(new byte[] {b[0], b[1], b[2], (byte) 0xff, (byte) 0xfe, b[3], b[4], b[5]});
  }

  public static String write(Bytes address) {
    return HexFormat.ofDelimiter(":").formatHex(address.array());
  }
}
