package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.SqlArray;
import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// The functions of `cube` (PostgreSQL's manual, F.11.3).
final class CubeFunctions {
  private static final String CANNOT_EXTEND = "can't extend cube";
  private static final String TOO_LONG = "array is too long";

  private CubeFunctions() {}

  static void define(KernelTable table) {
    table.one("cube_f8", (Double x) -> Cube.point(x));
    table.two("cube_f8_f8", (Double x, Double y) -> extended(Cube.point(), x, y));
    table.two("cube_c_f8", (Cube cube, Double x) -> extended(cube, x, x));
    table.three("cube_c_f8_f8", CubeFunctions::extended);
    table.one("cube_a_f8", (SqlArray point) -> Cube.point(numbers(point, TOO_LONG)));
    table.two("cube_a_f8_f8", CubeFunctions::between);
    table.two("cube_subset", CubeFunctions::subset);
    table.three("cube_enlarge", CubeFunctions::enlarged);
    table.two(
        "cube_union",
        (Cube a, Cube b) ->
            of(axes(a, b), i -> Math.min(a.low(i), b.low(i)), i -> Math.max(a.high(i), b.high(i))));
    table.two(
        "cube_inter",
        (Cube a, Cube b) ->
            of(axes(a, b), i -> Math.max(a.low(i), b.low(i)), i -> Math.min(a.high(i), b.high(i))));
    table.two("cube_cmp", Cube::compareTo);
    table.two("cube_contains", Cube::contains);
    table.two("cube_contained", (Cube a, Cube b) -> b.contains(a));
    table.two("cube_overlap", Cube::overlaps);
    table.two("cube_distance", Cube::distance);
    table.two("distance_taxicab", (Cube a, Cube b) -> gaps(a, b).reduce(0, Double::sum));
    table.two("distance_chebyshev", (Cube a, Cube b) -> gaps(a, b).reduce(0, Math::max));
    table.one("cube_dim", Cube::dimensions);
    table.one("cube_is_point", Cube::isPoint);
    table.one("cube_size", CubeFunctions::volume);
    table.two("cube_ll_coord", (Cube cube, Integer n) -> n < 1 ? 0.0 : cube.low(n - 1));
    table.two("cube_ur_coord", (Cube cube, Integer n) -> n < 1 ? 0.0 : cube.high(n - 1));
    table.two("cube_coord", CubeFunctions::coordinate);
    table.two("cube_coord_llur", CubeFunctions::bound);
  }

  private static Cube of(int dimensions, IntToDoubleFunction first, IntToDoubleFunction second) {
    return Cube.between(
        IntStream.range(0, dimensions).mapToDouble(first).toArray(),
        IntStream.range(0, dimensions).mapToDouble(second).toArray());
  }

  private static int axes(Cube a, Cube b) {
    return Math.max(a.dimensions(), b.dimensions());
  }

  private static DoubleStream gaps(Cube a, Cube b) {
    return IntStream.range(0, axes(a, b)).mapToDouble(axis -> a.gap(b, axis));
  }

  private static double[] numbers(SqlArray array, String tooLong) {
    if (array.list().contains(null)) {
      throw badElement("cannot work with arrays containing NULLs");
    }
    if (array.size() > Cube.DIMENSIONS_MAX) {
      throw Cube.tooManyDimensions(SqlState.PROGRAM_LIMIT_EXCEEDED, tooLong);
    }
    return Arrays.stream(array.elements())
        .map(Number.class::cast)
        .mapToDouble(Number::doubleValue)
        .toArray();
  }

  private static Cube between(SqlArray one, SqlArray other) {
    double[] first = numbers(one, CANNOT_EXTEND);
    double[] second = numbers(other, CANNOT_EXTEND);
    if (first.length != second.length) {
      throw badElement("UR and LL arrays must be of same length");
    }
    return Cube.between(first, second);
  }

  private static Cube extended(Cube cube, Double first, Double second) {
    int last = cube.dimensions();
    if (last == Cube.DIMENSIONS_MAX) {
      throw Cube.tooManyDimensions(SqlState.PROGRAM_LIMIT_EXCEEDED, CANNOT_EXTEND);
    }
    return of(
        last + 1, i -> i == last ? first : cube.first(i), i -> i == last ? second : cube.second(i));
  }

  private static Cube subset(Cube cube, SqlArray wanted) {
    double[] axes = numbers(wanted, TOO_LONG);
    if (Arrays.stream(axes).anyMatch(axis -> axis < 1 || axis > cube.dimensions())) {
      throw badElement("Index out of bounds");
    }
    return of(axes.length, i -> cube.first((int) axes[i] - 1), i -> cube.second((int) axes[i] - 1));
  }

  /// A side that a negative radius would invert shrinks to its middle.
  static Cube enlarged(Cube cube, Double radius, Integer dimensions) {
    int wanted = radius > 0 ? Math.min(dimensions, Cube.DIMENSIONS_MAX) : 0;
    double[] low = new double[Math.max(cube.dimensions(), wanted)];
    double[] high = new double[low.length];
    for (int axis = 0; axis < low.length; axis++) {
      low[axis] = cube.low(axis) - radius;
      high[axis] = cube.high(axis) + radius;
      if (low[axis] > high[axis]) {
        low[axis] = (low[axis] + high[axis]) / 2;
        high[axis] = low[axis];
      }
    }
    return Cube.between(low, high);
  }

  private static double volume(Cube cube) {
    return cube.isPoint()
        ? 0
        : IntStream.range(0, cube.dimensions())
            .mapToDouble(axis -> Math.abs(cube.second(axis) - cube.first(axis)))
            .reduce(1, (product, side) -> product * side);
  }

  /// Numbers the coordinates as they are written.
  private static double coordinate(Cube cube, Integer n) {
    if (n < 1 || n > 2 * cube.dimensions()) {
      throw badElement("cube index %d is out of bounds".formatted(n));
    }
    return n <= cube.dimensions() ? cube.first(n - 1) : cube.second(n - 1 - cube.dimensions());
  }

  /// Numbers the lower and the upper bound of each axis in turn. A negative number negates it.
  private static double bound(Cube cube, Integer n) {
    if (n == 0) {
      throw badElement("zero cube index is not defined");
    }
    int axis = (int) ((Math.abs((long) n) - 1) / 2);
    double bound = n % 2 == 0 ? cube.high(axis) : cube.low(axis);
    return n < 0 ? -bound : bound;
  }

  private static SqlError badElement(String message) {
    return new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
  }
}
