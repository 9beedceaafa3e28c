package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.Nullable;

/// A value of pgvector's type `vector`: 1 to 16,000 finite single-precision numbers.
///
/// @param elements not copied, and must not be modified
public record DenseVector(float[] elements) implements Comparable<DenseVector> {
  public static final int DIMENSIONS_MAX = 16_000;

  /// @throws SqlError 22000 or 54000 if the elements or their number are invalid
  public DenseVector {
    requireDimensions(elements.length);
    for (float element : elements) {
      if (!Float.isFinite(element)) {
        throw new SqlError(
            SqlState.DATA_EXCEPTION,
            (Float.isNaN(element) ? "NaN" : "infinite value") + " not allowed in vector");
      }
    }
  }

  /// Checks that `count` is a valid number of dimensions.
  public static void requireDimensions(long count) {
    if (count < 1) {
      throw new SqlError(SqlState.DATA_EXCEPTION, "vector must have at least 1 dimension");
    }
    if (count > DIMENSIONS_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "vector cannot have more than %d dimensions".formatted(DIMENSIONS_MAX));
    }
  }

  static void requireSameDimensions(float[] left, float[] right) {
    if (left.length != right.length) {
      throw new SqlError(
          SqlState.DATA_EXCEPTION,
          "different vector dimensions %d and %d".formatted(left.length, right.length));
    }
  }

  public static void requireExpected(int expected, int dimensions) {
    if (dimensions != expected) {
      throw new SqlError(
          SqlState.DATA_EXCEPTION,
          "expected %d dimensions, not %d".formatted(expected, dimensions));
    }
  }

  /// Returns the mean of `count` vectors, given the sums of their elements.
  public static DenseVector mean(double[] sums, long count) {
    float[] mean = new float[sums.length];
    for (int i = 0; i < mean.length; i++) {
      mean[i] = (float) (sums[i] / count);
    }
    return new DenseVector(mean);
  }

  public int dimensions() {
    return elements.length;
  }

  /// Returns this vector after checking it against a type modifier; -1 allows any dimensions.
  public DenseVector fitting(int modifier) {
    if (modifier != -1) {
      requireExpected(modifier, elements.length);
    }
    return this;
  }

  /// Applies an operation element by element.
  ///
  /// @throws SqlError 22003 if a result is beyond single precision
  public DenseVector combine(DenseVector other, DoubleBinaryOperator operation) {
    requireSameDimensions(elements, other.elements);
    float[] result = new float[elements.length];
    for (int i = 0; i < result.length; i++) {
      double exact = operation.applyAsDouble(elements[i], other.elements[i]);
      result[i] = (float) exact;
      if (Float.isInfinite(result[i]) || (result[i] == 0 && exact != 0)) {
        throw new SqlError(
            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
            "value out of range: " + (result[i] == 0 ? "underflow" : "overflow"));
      }
    }
    return new DenseVector(result);
  }

  /// Returns the Euclidean length.
  public double norm() {
    double sum = 0;
    for (double element : elements) {
      sum += element * element;
    }
    return Math.sqrt(sum);
  }

  /// Returns the unit vector of the same direction; a zero vector stays as it is.
  public DenseVector normalized() {
    double norm = norm();
    float[] unit = new float[elements.length];
    for (int i = 0; norm > 0 && i < unit.length; i++) {
      unit[i] = (float) (elements[i] / norm);
    }
    return new DenseVector(unit);
  }

  /// Returns the wire and storage format, in big-endian order: `dimensions (2 B) | 0 (2 B) |
  /// elements (4 B each)`.
  public byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + Float.BYTES * elements.length);
    out.putShort((short) elements.length).putShort((short) 0).asFloatBuffer().put(elements);
    return out.array();
  }

  /// Reads the format of {@link #toBytes}.
  public static DenseVector read(ByteBuffer in) {
    int dimensions = in.getShort();
    int unused = in.getShort();
    requireDimensions(dimensions);
    if (unused != 0) {
      throw new SqlError(SqlState.DATA_EXCEPTION, "expected unused to be 0, not " + unused);
    }
    float[] elements = new float[dimensions];
    in.asFloatBuffer().get(elements);
    in.position(in.position() + Float.BYTES * dimensions);
    return new DenseVector(elements);
  }

  /// Returns bytes that sort as the vectors do.
  public byte[] toKey() {
    ByteBuffer key = ByteBuffer.allocate(Float.BYTES * elements.length);
    for (float element : elements) {
      int bits = element == 0 ? 0 : Float.floatToIntBits(element);
      key.putInt(bits < 0 ? ~bits : bits ^ Integer.MIN_VALUE);
    }
    return key.array();
  }

  /// Compares lexicographically; -0 equals 0.
  @Override
  public int compareTo(DenseVector other) {
    for (int i = 0; i < Math.min(elements.length, other.elements.length); i++) {
      if (elements[i] != other.elements[i]) {
        return Float.compare(elements[i], other.elements[i]);
      }
    }
    return Integer.compare(elements.length, other.elements.length);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DenseVector vector && compareTo(vector) == 0;
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(toKey());
  }
}
