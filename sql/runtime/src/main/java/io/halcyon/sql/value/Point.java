package io.halcyon.sql.value;

import java.nio.ByteBuffer;

/// A value of type `point`. Points have no order, and SQL has no equality for them.
public record Point(double x, double y) {
  /// Reads the form of {@link #toBytes}.
  public static Point read(ByteBuffer in) {
    return new Point(in.getDouble(), in.getDouble());
  }

  /// Returns the stored and binary form: `x (8 B) | y (8 B)`, big-endian.
  public byte[] toBytes() {
    return ByteBuffer.allocate(2 * Double.BYTES).putDouble(x).putDouble(y).array();
  }

  /// Returns bytes that sort by `x`, then by `y`.
  public byte[] toKey() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(sortable(x)).putLong(sortable(y)).array();
  }

  private static long sortable(double value) {
    long bits = Double.doubleToLongBits(value);
    return bits < 0 ? ~bits : bits | Long.MIN_VALUE;
  }
}
