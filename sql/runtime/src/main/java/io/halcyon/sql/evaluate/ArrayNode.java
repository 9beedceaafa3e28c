package io.halcyon.sql.evaluate;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `ARRAY[…]`.
record ArrayNode(List<Node> elements, SqlType type, boolean nested) implements Node {
  @Override
  public Vector evaluate(Batch batch, EvaluationContext context) {
    List<Vector> values =
        elements.stream().map(element -> element.evaluate(batch, context)).toList();
    VectorBuilder result = new VectorBuilder(PhysicalType.OBJECT, batch.size());
    for (int row = 0; row < batch.size(); row++) {
      @Nullable Object[] here = new @Nullable Object[values.size()];
      for (int i = 0; i < here.length; i++) {
        here[i] = values.get(i).get(row);
      }
      result.add(nested ? joined(here) : listed(here));
    }
    return result.build();
  }

  /// The system catalogs' vector types have lower bound 0, and joins rely on those subscripts.
  private SqlArray listed(@Nullable Object[] values) {
    int first = Types.isVector(type) ? 0 : 1;
    return new SqlArray(
        Types.elementOf(type), new int[] {values.length}, new int[] {first}, values);
  }

  /// Builds a multidimensional array. The result is empty if all parts are NULL or empty.
  private SqlArray joined(@Nullable Object[] parts) {
    SqlType elementType = Types.elementOf(type);
    List<SqlArray> arrays = new ArrayList<>();
    for (@Nullable Object part : parts) {
      if (part instanceof SqlArray array && array.dimensions() > 0) {
        arrays.add(array);
      }
    }
    if (arrays.isEmpty()) {
      return SqlArray.empty(elementType);
    }
    SqlArray first = arrays.getFirst();
    if (arrays.size() != parts.length || Lists.any(arrays, array -> !array.sameShape(first))) {
      throw new SqlError(
          SqlState.ARRAY_SUBSCRIPT_ERROR,
          "multidimensional arrays must have array expressions with matching dimensions");
    }
    return SqlArray.ofArrays(elementType, arrays);
  }
}
