package io.halcyon.sql.value;

/// The distances between vectors that have an operator. Sums have single precision, and add four
/// terms at a time so that the processor can overlap them.
public enum VectorDistance {
  /// `<->`
  L2("l2_distance"),
  /// `<#>`
  NEGATIVE_INNER_PRODUCT("vector_negative_inner_product"),
  /// `<=>`; NaN for a zero vector.
  COSINE("cosine_distance"),
  /// `<+>`
  L1("l1_distance");

  private final String function;

  VectorDistance(String function) {
    this.function = function;
  }

  /// Returns the name of the operator's function.
  public String function() {
    return function;
  }

  /// @throws io.halcyon.sql.error.SqlError 22000 if the dimensions differ
  public double between(float[] a, float[] b) {
    return switch (this) {
      case L2 -> Math.sqrt(squaredL2(a, b));
      case NEGATIVE_INNER_PRODUCT -> -innerProduct(a, b);
      case COSINE -> {
        double norms = Math.sqrt((double) innerProduct(a, a) * innerProduct(b, b));
        yield 1 - Math.clamp(innerProduct(a, b) / norms, -1.0, 1.0);
      }
      case L1 -> manhattan(a, b);
    };
  }

  /// Determines the keys of vector indexes, so the order of the additions is part of the storage
  /// format.
  public static float squaredL2(float[] a, float[] b) {
    DenseVector.requireSameDimensions(a, b);
    float sum = 0;
    int i = 0;
    for (; i + 3 < a.length; i += 4) {
      sum +=
          (square(a[i] - b[i]) + square(a[i + 1] - b[i + 1]))
              + (square(a[i + 2] - b[i + 2]) + square(a[i + 3] - b[i + 3]));
    }
    for (; i < a.length; i++) {
      sum += square(a[i] - b[i]);
    }
    return sum;
  }

  public static float innerProduct(float[] a, float[] b) {
    DenseVector.requireSameDimensions(a, b);
    float sum = 0;
    int i = 0;
    for (; i + 3 < a.length; i += 4) {
      sum += (a[i] * b[i] + a[i + 1] * b[i + 1]) + (a[i + 2] * b[i + 2] + a[i + 3] * b[i + 3]);
    }
    for (; i < a.length; i++) {
      sum += a[i] * b[i];
    }
    return sum;
  }

  private static float manhattan(float[] a, float[] b) {
    DenseVector.requireSameDimensions(a, b);
    float sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += Math.abs(a[i] - b[i]);
    }
    return sum;
  }

  private static float square(float value) {
    return value * value;
  }
}
