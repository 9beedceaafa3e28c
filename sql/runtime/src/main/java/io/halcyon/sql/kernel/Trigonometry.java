package io.halcyon.sql.kernel;

import io.halcyon.sql.numeric.Failures;

/// Trigonometric and hyperbolic functions, in radians and, exact where it can be, in degrees.
final class Trigonometry {
  private static final double RADIANS_PER_DEGREE = 0.017453292519943295;

  private Trigonometry() {}

  static void define(KernelTable table) {
    table.any("dpi", (_, _) -> Math.PI);
    table.one("dsin", (Double a) -> Math.sin(finite(a)));
    table.one("dcos", (Double a) -> Math.cos(finite(a)));
    table.one("dtan", (Double a) -> Math.tan(finite(a)));
    table.one("dcot", (Double a) -> 1 / Math.tan(finite(a)));
    table.one("dasin", (Double a) -> Math.asin(unit(a)));
    table.one("dacos", (Double a) -> Math.acos(unit(a)));
    table.one("datan", (Double a) -> Math.atan(a));
    table.two("datan2", (Double a, Double b) -> Math.atan2(a, b));
    table.one("dsinh", (Double a) -> Math.sinh(a));
    table.one("dcosh", (Double a) -> Math.cosh(a));
    table.one("dtanh", (Double a) -> Math.tanh(a));
    table.one("dasinh", (Double a) -> asinh(a));
    table.one("dacosh", Trigonometry::acosh);
    table.one("datanh", Trigonometry::atanh);
    table.one("degrees", (Double a) -> checked(a / RADIANS_PER_DEGREE, a));
    table.one("radians", (Double a) -> a * RADIANS_PER_DEGREE);
    table.one("dsind", (Double a) -> Degrees.sin(finite(a)));
    table.one("dcosd", (Double a) -> Degrees.cos(finite(a)));
    table.one("dtand", (Double a) -> Degrees.tan(finite(a)));
    table.one("dcotd", (Double a) -> Degrees.cot(finite(a)));
    table.one("dasind", (Double a) -> Degrees.asin(unit(a)));
    table.one("dacosd", (Double a) -> Degrees.acos(unit(a)));
    table.one("datand", (Double a) -> Degrees.ofArcTangent(Math.atan(a)));
    table.two("datan2d", (Double a, Double b) -> Degrees.ofArcTangent(Math.atan2(a, b)));
  }

  static double finite(double value) {
    if (Double.isInfinite(value)) {
      throw FloatFunctions.inputOutOfRange();
    }
    return value;
  }

  private static double unit(double value) {
    if (value < -1 || value > 1) {
      throw FloatFunctions.inputOutOfRange();
    }
    return value;
  }

  private static double checked(double result, double operand) {
    if (Double.isInfinite(result) && !Double.isInfinite(operand)) {
      throw Failures.floatOverflow();
    }
    return result;
  }

  private static double asinh(double value) {
    if (Double.isInfinite(value) || value == 0) {
      return value;
    }
    double distance = Math.abs(value);
    double squared = distance * distance;
    double result =
        distance > 1e8
            ? Math.log(distance) + Math.log(2)
            : Math.log1p(distance + squared / (1 + Math.sqrt(1 + squared)));
    return Math.copySign(result, value);
  }

  private static double acosh(Double value) {
    if (value < 1) {
      throw FloatFunctions.inputOutOfRange();
    }
    double below = value - 1;
    return value > 1e8
        ? Math.log(value) + Math.log(2)
        : Math.log1p(below + Math.sqrt(2 * below + below * below));
  }

  private static double atanh(Double value) {
    unit(value);
    if (Math.abs(value) == 1) {
      return value * Double.POSITIVE_INFINITY;
    }
    return 0.5 * Math.log1p(2 * value / (1 - value));
  }
}
