package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Network;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Text of `inet` and `cidr`: IPv4 in decimal, IPv6 as in RFC 4291, section 2.2. Stateless.
public final class NetworkText {
  private static final int CHARS_MAX = 64;
  private static final int GROUPS = 8;
  private static final Pattern DECIMAL = Pattern.compile("[0-9]{1,9}");
  private static final Pattern GROUP = Pattern.compile("\\p{XDigit}{1,4}");

  private NetworkText() {}

  /// @param type `inet` or `cidr`
  public static Bytes read(SqlType type, String text) {
    boolean cidr = type.equals(Types.CIDR);
    Network read = text.length() > CHARS_MAX ? null : parsed(text, cidr);
    if (read == null) {
      throw IntegerText.invalid(text, type.name());
    }
    if (cidr && !read.equals(read.network())) {
      throw new SqlError(
              SqlState.INVALID_TEXT_REPRESENTATION, "invalid cidr value: \"%s\"".formatted(text))
          .withDetail("Value has bits set to right of mask.");
    }
    return read.carried();
  }

  private static @Nullable Network parsed(String text, boolean cidr) {
    int slash = text.indexOf('/');
    String address = slash < 0 ? text : text.substring(0, slash);
    boolean six = address.contains(":");
    int bits = slash < 0 ? -1 : number(text.substring(slash + 1), six ? Network.V6 : Network.V4);
    byte[] bytes = six ? groups(address) : octets(address);
    if (bytes == null || (slash >= 0 && bits < 0)) {
      return null;
    }
    if (six) {
      return Network.of(bytes, bits < 0 ? Network.V6 : bits);
    }
    if (bits < 0) {
      bits = cidr ? bitsOfClass(bytes) : Network.V4;
    }
    // An inet address may omit only octets that lie outside its network prefix.
    return cidr || bits / Byte.SIZE <= bytes.length
        ? Network.of(Arrays.copyOf(bytes, 4), bits)
        : null;
  }

  /// Returns -1 unless the text is a number of at most `greatest`.
  private static int number(String text, int greatest) {
    int number = DECIMAL.matcher(text).matches() ? Integer.parseInt(text) : -1;
    return number > greatest ? -1 : number;
  }

  /// Returns one to four octets; null if the text is malformed.
  private static byte @Nullable [] octets(String text) {
    String[] parts = text.split("\\.", -1);
    byte[] octets = new byte[parts.length];
    for (int i = 0; i < parts.length; i++) {
      int octet = number(parts[i], 255);
      if (octet < 0 || i == 4) {
        return null;
      }
      octets[i] = (byte) octet;
    }
    return octets;
  }

  /// A network without a prefix length gets that of its class (RFC 791), or of the written octets
  /// if that is longer.
  private static int bitsOfClass(byte[] octets) {
    int first = octets[0] & 0xff;
    int ofClass = first >= 240 ? 32 : first >= 224 ? 8 : first >= 192 ? 24 : first >= 128 ? 16 : 8;
    return first == 224 && octets.length == 1 ? 4 : Math.max(ofClass, octets.length * Byte.SIZE);
  }

  private static byte @Nullable [] groups(String text) {
    String[] halves = text.split("::", -1);
    boolean gap = halves.length == 2;
    byte[] front = halves.length > 2 ? null : run(halves[0], !gap);
    byte[] back = gap ? run(halves[1], true) : new byte[0];
    if (front == null || back == null) {
      return null;
    }
    int missing = 2 * GROUPS - front.length - back.length;
    return (gap ? missing > 0 : missing == 0)
        ? ByteBuffer.allocate(2 * GROUPS).put(front).put(front.length + missing, back).array()
        : null;
  }

  /// Reads groups without a `::`.
  ///
  /// @param last whether they end the address, and so may end with an IPv4 address
  private static byte @Nullable [] run(String text, boolean last) {
    String[] parts = text.isEmpty() ? new String[0] : text.split(":", -1);
    ByteBuffer bytes = ByteBuffer.allocate(2 * parts.length + 2);
    for (int i = 0; i < parts.length; i++) {
      byte[] four = last && i == parts.length - 1 ? octets(parts[i]) : null;
      if (four != null && four.length == 4) {
        bytes.put(four);
      } else if (GROUP.matcher(parts[i]).matches()) {
        bytes.putShort((short) Integer.parseInt(parts[i], 16));
      } else {
        return null;
      }
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  /// Returns the text of an `inet` or a `cidr`. An `inet` omits the prefix length of a single host.
  public static String write(Network value, boolean cidr) {
    return host(value) + (cidr || value.bits() < value.width() ? "/" + value.bits() : "");
  }

  /// Returns the address alone.
  public static String host(Network value) {
    byte[] bytes = value.addressBytes();
    if (value.width() == Network.V4) {
      return dotted(bytes, 0);
    }
    List<String> groups =
        IntStream.range(0, GROUPS)
            .mapToObj(i -> Integer.toHexString(ByteBuffer.wrap(bytes).getChar(2 * i)))
            .toList();
    // The first longest run of zero groups is compressed, unless it is a single group.
    int gap = 0;
    int length = 0;
    for (int i = 0, zeros = 0; i < GROUPS; i++) {
      zeros = groups.get(i).equals("0") ? zeros + 1 : 0;
      if (zeros > length) {
        length = zeros;
        gap = i + 1 - zeros;
      }
    }
    if (length < 2) {
      return String.join(":", groups);
    }
    if (gap == 0 && (length == 6 || (length == 5 && groups.get(5).equals("ffff")))) {
      return (length == 6 ? "::" : "::ffff:") + dotted(bytes, 12);
    }
    return String.join(":", groups.subList(0, gap))
        + "::"
        + String.join(":", groups.subList(gap + length, GROUPS));
  }

  private static String dotted(byte[] bytes, int from) {
    return IntStream.range(from, from + 4)
        .mapToObj(i -> Integer.toString(bytes[i] & 0xff))
        .collect(Collectors.joining("."));
  }
}
