package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Point;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions and operators of `point`. Multiplication and division treat points as complex numbers.
final class PointFunctions {
  /// Coordinates that differ by no more than this are the same to the predicates.
  private static final double TOLERANCE = 1e-6;

  private PointFunctions() {}

  static void define(KernelTable table) {
    table.two("construct_point", (Double x, Double y) -> new Point(x, y));
    table.two("point_left", (Point a, Point b) -> less(a.x(), b.x()));
    table.two("point_right", (Point a, Point b) -> less(b.x(), a.x()));
    table.two("point_below", (Point a, Point b) -> less(a.y(), b.y()));
    table.two("point_above", (Point a, Point b) -> less(b.y(), a.y()));
    table.two("point_vert", (Point a, Point b) -> close(a.x(), b.x()));
    table.two("point_horiz", (Point a, Point b) -> close(a.y(), b.y()));
    table.two("point_eq", (Point a, Point b) -> same(a, b));
    table.two("point_ne", (Point a, Point b) -> !same(a, b));
    table.two("point_add", (Point a, Point b) -> new Point(sum(a.x(), b.x()), sum(a.y(), b.y())));
    table.two("point_sub", PointFunctions::difference);
    table.two("point_mul", PointFunctions::product);
    table.two("point_div", PointFunctions::quotient);
    table.two("point_distance", PointFunctions::distance);
    table.two("point_slope", PointFunctions::slope);
    table.two("point_coordinate", PointFunctions::coordinate);
  }

  private static @Nullable Double coordinate(Point point, Integer subscript) {
    return switch (subscript) {
      case 0 -> point.x();
      case 1 -> point.y();
      default -> null;
    };
  }

  /// Returns a point with one coordinate replaced; unchanged if either is NULL.
  ///
  /// @param a the point, the coordinate, and its subscript
  static @Nullable Object assigned(@Nullable Object[] a) {
    if (Arrays.asList(a).subList(2, a.length).contains(null)) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, "array subscript in assignment must not be null");
    }
    if (!(a[0] instanceof Point point && a[1] instanceof Double value)) {
      return a[0];
    }
    if (a.length > 3) {
      throw ArrayRegion.wrongDimensions();
    }
    return switch ((Integer) Objects.requireNonNull(a[2])) {
      case 0 -> new Point(value, point.y());
      case 1 -> new Point(point.x(), value);
      default -> throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, "array subscript out of range");
    };
  }

  private static boolean less(double a, double b) {
    return a + TOLERANCE < b;
  }

  private static boolean close(double a, double b) {
    return a == b || Math.abs(a - b) <= TOLERANCE;
  }

  /// Points with a `NaN` are compared exactly, and `NaN` equals itself.
  private static boolean same(Point a, Point b) {
    return (close(a.x(), b.x()) && close(a.y(), b.y()))
        || (Order.doubles(a.x(), b.x()) == 0 && Order.doubles(a.y(), b.y()) == 0);
  }

  private static Point difference(Point a, Point b) {
    return new Point(sum(a.x(), -b.x()), sum(a.y(), -b.y()));
  }

  private static Point product(Point a, Point b) {
    return new Point(
        sum(times(a.x(), b.x()), -times(a.y(), b.y())),
        sum(times(a.x(), b.y()), times(a.y(), b.x())));
  }

  private static Point quotient(Point a, Point b) {
    double norm = sum(times(b.x(), b.x()), times(b.y(), b.y()));
    Point scaled = product(a, new Point(b.x(), -b.y()));
    return new Point(divided(scaled.x(), norm), divided(scaled.y(), norm));
  }

  /// Scales by the longer side so that the squares cannot overflow. `Math.hypot` would differ from
  /// PostgreSQL in the last digit.
  private static double distance(Point a, Point b) {
    Point sides = difference(a, b);
    if (Double.isInfinite(sides.x()) || Double.isInfinite(sides.y())) {
      return Double.POSITIVE_INFINITY;
    }
    double longer = Math.max(Math.abs(sides.x()), Math.abs(sides.y()));
    double ratio = longer == 0 ? 0 : Math.min(Math.abs(sides.x()), Math.abs(sides.y())) / longer;
    return times(longer, Math.sqrt(1 + ratio * ratio));
  }

  private static double slope(Point a, Point b) {
    if (close(a.x(), b.x())) {
      return Double.POSITIVE_INFINITY;
    }
    Point sides = difference(a, b);
    return close(a.y(), b.y()) ? 0 : divided(sides.y(), sides.x());
  }

  private static double sum(double a, double b) {
    return finite(a + b, a, b);
  }

  private static double times(double a, double b) {
    if (a * b == 0 && a != 0 && b != 0) {
      throw Failures.floatUnderflow();
    }
    return finite(a * b, a, b);
  }

  private static double divided(double a, double b) {
    if (b == 0 && !Double.isNaN(a)) {
      throw Failures.divisionByZero();
    }
    if (a / b == 0 && a != 0 && !Double.isInfinite(b)) {
      throw Failures.floatUnderflow();
    }
    return finite(a / b, a, b);
  }

  /// Returns a result unless finite operands have made it infinite.
  private static double finite(double result, double a, double b) {
    if (Double.isInfinite(result) && !Double.isInfinite(a) && !Double.isInfinite(b)) {
      throw Failures.floatOverflow();
    }
    return result;
  }
}
