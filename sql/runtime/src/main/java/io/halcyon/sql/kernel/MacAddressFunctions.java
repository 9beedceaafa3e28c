package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.MacAddressText;
import io.halcyon.sql.value.Bytes;
import java.util.List;
import java.util.function.IntUnaryOperator;

/// Functions and operators of `macaddr` and `macaddr8`, except their comparison operators.
final class MacAddressFunctions {
  /// The length of the manufacturer's prefix.
  private static final int PREFIX_BYTES = 3;

  /// The bit of the first byte that a modified EUI-64 has set.
  private static final int UNIVERSAL = 0x02;

  private MacAddressFunctions() {}

  static void define(KernelTable table) {
    for (String type : List.of("macaddr", "macaddr8")) {
      table.one(type + "_trunc", (Bytes a) -> mapped(a, i -> i < PREFIX_BYTES ? a.array()[i] : 0));
      table.one(type + "_not", (Bytes a) -> mapped(a, i -> ~a.array()[i]));
      table.two(type + "_and", (Bytes a, Bytes b) -> mapped(a, i -> a.array()[i] & b.array()[i]));
      table.two(type + "_or", (Bytes a, Bytes b) -> mapped(a, i -> a.array()[i] | b.array()[i]));
      table.two(type + "_cmp", (Bytes a, Bytes b) -> Integer.signum(a.compareTo(b)));
    }
    table.one(
        "macaddr8_set7bit", (Bytes a) -> mapped(a, i -> a.array()[i] | (i == 0 ? UNIVERSAL : 0)));
    table.one("macaddrtomacaddr8", MacAddressText::widened);
    table.one("macaddr8tomacaddr", MacAddressFunctions::narrowed);
  }

  private static Bytes mapped(Bytes like, IntUnaryOperator byteAt) {
    byte[] bytes = new byte[like.array().length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) byteAt.applyAsInt(i);
    }
    return new Bytes(bytes);
  }

  private static Bytes narrowed(Bytes address) {
    byte[] b = address.array();
    Bytes narrow = new Bytes(new byte[] {b[0], b[1], b[2], b[5], b[6], b[7]});
    if (!MacAddressText.widened(narrow).equals(address)) {
      throw new SqlError(
              SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
              "macaddr8 data out of range to convert to macaddr")
          .withHint(
              "Only addresses that have FF and FE as values in the 4th and 5th bytes from the left,"
                  + " for example xx:xx:xx:ff:fe:xx:xx:xx, are eligible to be converted from"
                  + " macaddr8 to macaddr.");
    }
    return narrow;
  }
}
