package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.DenseVector;
import java.util.StringJoiner;

/// The text of a `vector`: `[1,2.5,3]`. Stateless.
public final class DenseVectorText {
  private DenseVectorText() {}

  public static DenseVector read(String text) {
    String trimmed = Spaces.trim(text);
    if (!trimmed.startsWith("[") || !trimmed.endsWith("]")) {
      throw invalid(text, "A vector is written in square brackets, as in [1,2,3].");
    }
    String inner = Spaces.trim(trimmed.substring(1, trimmed.length() - 1));
    String[] parts = inner.split(",", DenseVector.DIMENSIONS_MAX + 1);
    DenseVector.requireDimensions(inner.isEmpty() ? 0 : parts.length);
    float[] elements = new float[parts.length];
    for (int i = 0; i < parts.length; i++) {
      elements[i] = element(Spaces.trim(parts[i]), i, text);
    }
    return new DenseVector(elements);
  }

  /// Unlike a `real`, an element that is too small becomes zero.
  private static float element(String number, int index, String text) {
    if (NumericText.isNumber(number)) {
      float value = Float.parseFloat(number);
      if (Float.isInfinite(value)) {
        throw new SqlError(
            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
            "\"%s\" is out of range for type vector".formatted(number));
      }
      return value;
    }
    if (number.matches("(?i)nan|[+-]?inf(inity)?")) {
      return FloatText.readReal(number);
    }
    throw invalid(text, "Element %d is not a number.".formatted(index + 1));
  }

  private static SqlError invalid(String text, String detail) {
    return IntegerText.invalid(text, "vector").withDetail(detail);
  }

  /// Writes the shortest exact digits, whatever `extra_float_digits` is.
  public static String write(DenseVector vector) {
    StringJoiner text = new StringJoiner(",", "[", "]");
    for (float element : vector.elements()) {
      text.add(FloatText.writeReal(element, 1));
    }
    return text.toString();
  }
}
