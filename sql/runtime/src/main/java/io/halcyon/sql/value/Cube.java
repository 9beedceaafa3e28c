package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A value of type `cube`: a box between two opposite corners, or a point. Coordinates beyond its
/// dimensions count as zero. Immutable; the arrays are not copied.
///
/// Cubes are ordered by their lower corners, then by their upper corners, then by dimensions.
public final class Cube implements Comparable<Cube> {
  public static final int DIMENSIONS_MAX = 100;

  private static final int POINT_FLAG = Integer.MIN_VALUE;

  private final double[] first;
  private final double[] second;
  private final boolean point;

  private Cube(double[] first, double[] second, boolean point) {
    this.first = first;
    this.second = second;
    this.point = point;
  }

  public static Cube point(double... coordinates) {
    return new Cube(coordinates, coordinates, true);
  }

  /// Returns a point if the corners coincide.
  public static Cube between(double[] first, double[] second) {
    return IntStream.range(0, first.length).allMatch(i -> first[i] == second[i])
        ? point(first)
        : new Cube(first, second, false);
  }

  public int dimensions() {
    return first.length;
  }

  public boolean isPoint() {
    return point;
  }

  /// Returns a coordinate of the corner that was given first. Axes are numbered from 0.
  public double first(int axis) {
    return axis < first.length ? first[axis] : 0;
  }

  public double second(int axis) {
    return axis < second.length ? second[axis] : 0;
  }

  public double low(int axis) {
    return first(axis) < second(axis) ? first(axis) : second(axis);
  }

  public double high(int axis) {
    return first(axis) > second(axis) ? first(axis) : second(axis);
  }

  /// As in PostgreSQL, axes that the other cube lacks are not compared.
  public boolean contains(Cube other) {
    return IntStream.range(0, other.dimensions())
        .noneMatch(i -> low(i) > other.low(i) || high(i) < other.high(i));
  }

  public boolean overlaps(Cube other) {
    return IntStream.range(0, Math.max(dimensions(), other.dimensions()))
        .noneMatch(i -> low(i) > other.high(i) || high(i) < other.low(i));
  }

  /// Returns the distance between the projections of two cubes on an axis.
  public double gap(Cube other, int axis) {
    if (high(axis) <= other.low(axis)) {
      return other.low(axis) - high(axis);
    }
    return low(axis) > other.high(axis) ? low(axis) - other.high(axis) : 0;
  }

  /// Returns the Euclidean distance between the nearest points of two cubes.
  public double distance(Cube other) {
    double squares = 0;
    for (int axis = 0; axis < Math.max(dimensions(), other.dimensions()); axis++) {
      double gap = gap(other, axis);
      squares += gap * gap;
    }
    return Math.sqrt(squares);
  }

  /// Returns PostgreSQL's binary format, which is also stored: `point flag (1 bit) | dimensions (31
  /// bits) | first corner | second corner, unless it is a point`.
  public byte[] toBytes() {
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + (point ? 1 : 2) * Double.BYTES * dimensions());
    out.putInt(point ? dimensions() | POINT_FLAG : dimensions());
    Arrays.stream(first).forEach(out::putDouble);
    if (!point) {
      Arrays.stream(second).forEach(out::putDouble);
    }
    return out.array();
  }

  /// Reads the output of {@link #toBytes}.
  public static Cube read(ByteBuffer in) {
    int head = in.getInt();
    int dimensions = head & ~POINT_FLAG;
    if (dimensions > DIMENSIONS_MAX) {
      throw tooManyDimensions(SqlState.PROGRAM_LIMIT_EXCEEDED, "cube dimension is too large");
    }
    double[] first = corner(in, dimensions);
    return head < 0 ? point(first) : between(first, corner(in, dimensions));
  }

  private static double[] corner(ByteBuffer in, int dimensions) {
    double[] corner = new double[dimensions];
    Arrays.setAll(corner, _ -> in.getDouble());
    return corner;
  }

  public static SqlError tooManyDimensions(String state, String message) {
    return new SqlError(state, message)
        .withDetail("A cube cannot have more than %d dimensions.".formatted(DIMENSIONS_MAX));
  }

  /// Returns bytes that sort like the cubes, and are equal for equal cubes: `lower corner | upper
  /// corner | dimensions`. A corner lists its nonzero coordinates as `00 | axis | value` if they
  /// are negative, else as `02 | ~axis | value`, and ends with `01`. **This format is stored.**
  public byte[] toKey() {
    ByteBuffer key = ByteBuffer.allocate(2 * (2 + Double.BYTES) * dimensions() + 3);
    for (boolean upper : new boolean[] {false, true}) {
      for (int axis = 0; axis < dimensions(); axis++) {
        double value = upper ? high(axis) : low(axis);
        long bits = Double.doubleToLongBits(value);
        if (value < 0) {
          key.put((byte) 0).put((byte) axis).putLong(~bits);
        } else if (value != 0) {
          key.put((byte) 2).put((byte) ~axis).putLong(bits);
        }
      }
      key.put((byte) 1);
    }
    key.put((byte) dimensions());
    return Arrays.copyOf(key.array(), key.position());
  }

  @Override
  public int compareTo(Cube other) {
    int axes = Math.max(dimensions(), other.dimensions());
    int order = 0;
    for (int axis = 0; order == 0 && axis < axes; axis++) {
      order = Order.doubles(low(axis), other.low(axis));
    }
    for (int axis = 0; order == 0 && axis < axes; axis++) {
      order = Order.doubles(high(axis), other.high(axis));
    }
    return order == 0 ? Integer.compare(dimensions(), other.dimensions()) : order;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cube cube && compareTo(cube) == 0;
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(toKey());
  }
}
