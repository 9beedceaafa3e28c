package io.halcyon.sql.value;

/// A value of type `bit` or `bit varying`.
///
/// @param digits zeros and ones
public record BitString(String digits) implements Comparable<BitString> {
  private static final int KEY_GROUP_BITS = 7;

  /// Returns bytes that sort like the value. Each byte stands for up to seven bits: it is their
  /// rank among all 255 strings of at most that length.
  public byte[] toKey() {
    byte[] key = new byte[Math.ceilDiv(digits.length(), KEY_GROUP_BITS)];
    for (int i = 0; i < digits.length(); i++) {
      // A one follows its prefix, and all strings that have a zero in its place.
      int step = digits.charAt(i) == '1' ? 1 << (KEY_GROUP_BITS - i % KEY_GROUP_BITS) : 1;
      key[i / KEY_GROUP_BITS] += (byte) step;
    }
    return key;
  }

  @Override
  public int compareTo(BitString other) {
    return digits.compareTo(other.digits);
  }
}
