package io.halcyon.sql.kernel;

/// Trigonometry in degrees. Results are scaled by the library's own values at 30, 45 and 60
/// degrees, so that they are exact there and at multiples of 90.
final class Degrees {
  private static final double RADIANS = Math.PI / 180;
  private static final double SINE_30 = Math.sin(30 * RADIANS);
  private static final double VERSINE_60 = 1 - Math.cos(60 * RADIANS);
  private static final double RATIO_45 = sin(45) / cos(45);

  private Degrees() {}

  static double sin(double degrees) {
    double angle = principal(degrees);
    double acute = acute(angle);
    return Math.copySign(opposite(acute, 90 - acute), angle);
  }

  static double cos(double degrees) {
    double angle = principal(degrees);
    double acute = acute(angle);
    return (Math.abs(angle) > 90 ? -1 : 1) * opposite(90 - acute, acute);
  }

  static double tan(double degrees) {
    // Adding zero turns -0 into 0.
    return sin(degrees) / cos(degrees) / RATIO_45 + 0.0;
  }

  static double cot(double degrees) {
    return cos(degrees) / sin(degrees) / (cos(45) / sin(45)) + 0.0;
  }

  static double asin(double sine) {
    double size = Math.abs(sine);
    return Math.copySign(size <= 0.5 ? nearZero(size) : 90 - nearOne(size), sine);
  }

  static double acos(double cosine) {
    return cosine > 0.5 ? nearOne(cosine) : 90 - asin(cosine);
  }

  /// Converts the result of an inverse tangent.
  static double ofArcTangent(double radians) {
    return radians / Math.atan(1) * 45;
  }

  /// Returns the same direction between -180 and 180.
  private static double principal(double degrees) {
    double turn = degrees % 360;
    return Math.abs(turn) > 180 ? turn - Math.copySign(360, turn) : turn;
  }

  /// Returns the angle to the horizontal axis.
  private static double acute(double principal) {
    return Math.min(Math.abs(principal), 180 - Math.abs(principal));
  }

  /// Returns the side opposite `angle` in a right triangle with hypotenuse 1.
  private static double opposite(double angle, double complement) {
    return angle <= 30
        ? Math.sin(angle * RADIANS) / SINE_30 / 2
        : 1 - (1 - Math.cos(complement * RADIANS)) / VERSINE_60 / 2;
  }

  private static double nearZero(double sine) {
    return Math.asin(sine) / Math.asin(0.5) * 30;
  }

  private static double nearOne(double cosine) {
    return Math.acos(cosine) / Math.acos(0.5) * 60;
  }
}
