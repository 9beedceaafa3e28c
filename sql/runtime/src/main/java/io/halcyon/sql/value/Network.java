package io.halcyon.sql.value;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// An `inet` or a `cidr` taken apart: an address, of which some leading bits name its network.
///
/// Vectors, rows and keys carry it as {@link Bytes} whose order is PostgreSQL's (`network_cmp`):
/// `bytes of an address (1) | network | bits (1) | address`. Immutable.
///
/// @param width bits of the address: {@link #V4} or {@link #V6}
/// @param address from 0 to 2^width - 1
/// @param bits of the network, from 0 to `width`
public record Network(int width, BigInteger address, int bits) {
  public static final int V4 = 32;
  public static final int V6 = 128;

  /// @param address 4 or 16 bytes, big-endian
  public static Network of(byte[] address, int bits) {
    return new Network(address.length * Byte.SIZE, new BigInteger(1, address), bits);
  }

  public static Network of(Bytes carried) {
    byte[] all = carried.array();
    int bitsAt = 1 + all[0];
    return of(Arrays.copyOfRange(all, bitsAt + 1, all.length), all[bitsAt] & 0xff);
  }

  public Bytes carried() {
    byte[] host = addressBytes();
    return new Bytes(
        ByteBuffer.allocate(2 + 2 * host.length)
            .put((byte) host.length)
            .put(network().addressBytes())
            .put((byte) bits)
            .put(host)
            .array());
  }

  /// Returns 4 or 16 bytes, big-endian.
  public byte[] addressBytes() {
    // The bit in front keeps leading zeros.
    byte[] marked = address.setBit(width).toByteArray();
    return Arrays.copyOfRange(marked, 1, marked.length);
  }

  /// Returns ones for the bits that name the host.
  public BigInteger hostMask() {
    return BigInteger.ONE.shiftLeft(width - bits).subtract(BigInteger.ONE);
  }

  /// Returns it without its host.
  public Network network() {
    return at(address.andNot(hostMask()));
  }

  public Network at(BigInteger other) {
    return new Network(width, other, bits);
  }

  public Network withBits(int other) {
    return new Network(width, address, other);
  }

  /// Returns how many leading bits both networks have in common; -1 for another family.
  public int commonBits(Network other) {
    return width != other.width
        ? -1
        : Math.min(width - address.xor(other.address).bitLength(), Math.min(bits, other.bits));
  }

  /// Returns whether another network is this one or a part of it.
  public boolean contains(Network other) {
    return commonBits(other) == bits;
  }
}
