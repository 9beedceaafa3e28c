package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.FloatText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.VectorDistance;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The functions, operators and casts of the extension `vector`.
final class VectorFunctions {
  private VectorFunctions() {}

  static void define(KernelTable table) {
    for (VectorDistance distance : VectorDistance.values()) {
      table.two(
          distance.function(),
          (DenseVector a, DenseVector b) -> distance.between(a.elements(), b.elements()));
    }
    table.two(
        "inner_product",
        (DenseVector a, DenseVector b) ->
            (double) VectorDistance.innerProduct(a.elements(), b.elements()));
    table.two(
        "vector_l2_squared_distance",
        (DenseVector a, DenseVector b) ->
            (double) VectorDistance.squaredL2(a.elements(), b.elements()));
    table.one("vector_dims", DenseVector::dimensions);
    table.one("vector_norm", DenseVector::norm);
    table.one("l2_normalize", DenseVector::normalized);
    table.one("binary_quantize", VectorFunctions::signs);
    table.three("subvector", VectorFunctions::slice);
    table.two("vector_add", (DenseVector a, DenseVector b) -> a.combine(b, Double::sum));
    table.two("vector_sub", (DenseVector a, DenseVector b) -> a.combine(b, (x, y) -> x - y));
    table.two("vector_mul", (DenseVector a, DenseVector b) -> a.combine(b, (x, y) -> x * y));
    table.two("vector_concat", VectorFunctions::concat);
    table.two("vector_cmp", DenseVector::compareTo);
    table.two("vector", DenseVector::fitting);
    table.two(
        "array_to_vector", (SqlArray array, Integer modifier) -> ofArray(array).fitting(modifier));
    table.one("vector_to_float4", VectorFunctions::toArray);
  }

  private static BitString signs(DenseVector vector) {
    StringBuilder digits = new StringBuilder();
    for (float element : vector.elements()) {
      digits.append(element > 0 ? '1' : '0');
    }
    return new BitString(digits.toString());
  }

  /// Counts from 1 and ignores positions outside the vector, as `substr` does.
  private static DenseVector slice(DenseVector vector, Integer start, Integer count) {
    int from = Math.clamp(start - 1L, 0, vector.dimensions());
    int to = Math.clamp(start - 1L + count, from, vector.dimensions());
    return new DenseVector(Arrays.copyOfRange(vector.elements(), from, to));
  }

  private static DenseVector concat(DenseVector left, DenseVector right) {
    float[] both = Arrays.copyOf(left.elements(), left.dimensions() + right.dimensions());
    System.arraycopy(right.elements(), 0, both, left.dimensions(), right.dimensions());
    return new DenseVector(both);
  }

  private static DenseVector ofArray(SqlArray array) {
    if (array.dimensions() > 1) {
      throw new SqlError(SqlState.DATA_EXCEPTION, "array must be 1-D");
    }
    float[] elements = new float[array.size()];
    for (int i = 0; i < elements.length; i++) {
      elements[i] =
          switch (array.elements()[i]) {
            case null ->
                throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "array must not contain nulls");
            case Numeric number -> FloatText.readReal(number.toString());
            case Object number -> ((Number) number).floatValue();
          };
    }
    return new DenseVector(elements);
  }

  private static SqlArray toArray(DenseVector vector) {
    @Nullable Object[] elements = new @Nullable Object[vector.dimensions()];
    Arrays.setAll(elements, i -> (double) vector.elements()[i]);
    return SqlArray.of(Types.FLOAT4, elements);
  }
}
