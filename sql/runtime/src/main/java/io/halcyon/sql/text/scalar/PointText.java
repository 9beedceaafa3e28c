package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Point;

/// Text of points.
public final class PointText {
  private PointText() {}

  /// Reads `(x,y)` or `x,y`.
  public static Point read(String text) {
    String pair = Spaces.trim(text);
    if (pair.startsWith("(") && pair.endsWith(")")) {
      pair = pair.substring(1, pair.length() - 1);
    }
    int comma = pair.indexOf(',');
    if (comma < 0) {
      throw IntegerText.invalid(text, "point");
    }
    return new Point(
        coordinate(pair.substring(0, comma), text), coordinate(pair.substring(comma + 1), text));
  }

  private static double coordinate(String number, String text) {
    try {
      return FloatText.readDouble(number);
    } catch (SqlError e) {
      throw e.sqlState().equals(SqlState.INVALID_TEXT_REPRESENTATION)
          ? IntegerText.invalid(text, "point")
          : e;
    }
  }

  public static String write(Point point, int extraDigits) {
    return "(%s,%s)"
        .formatted(
            FloatText.writeDouble(point.x(), extraDigits),
            FloatText.writeDouble(point.y(), extraDigits));
  }
}
