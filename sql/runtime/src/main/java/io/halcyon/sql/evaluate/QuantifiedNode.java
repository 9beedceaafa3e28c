package io.halcyon.sql.evaluate;

import io.halcyon.sql.kernel.Kernel;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import org.jspecify.annotations.Nullable;

/// `left operator ANY|ALL (array)`.
///
/// @param members the membership test for `= ANY` or `<> ALL`; otherwise null
record QuantifiedNode(
    Node left,
    Node array,
    Kernel comparison,
    PhysicalType element,
    boolean strict,
    boolean all,
    @Nullable Members members)
    implements Node {
  private static final int SHARED_ROWS_MIN = 16;

  @Override
  @SuppressWarnings("ReferenceEquality") // comparing the arrays' contents would cost too much
  public Vector evaluate(Batch batch, EvaluationContext context) {
    Vector lefts = left.evaluate(batch, context);
    Vector arrays = array.evaluate(batch, context);
    if (members != null
        && strict
        && array instanceof ConstantNode
        && batch.size() >= SHARED_ROWS_MIN
        && arrays.get(0) instanceof SqlArray constant
        && constant.size() > 0) {
      Vector found = members.hasEach(constant, lefts, all);
      if (found != null) {
        return found;
      }
    }
    VectorBuilder result = new VectorBuilder(PhysicalType.BOOLEAN, batch.size());
    // A lookup table pays off even for a short array if many rows share that array.
    boolean shared =
        batch.size() >= SHARED_ROWS_MIN && arrays.get(0) == arrays.get(batch.size() - 1);
    for (int row = 0; row < batch.size(); row++) {
      @Nullable Object value = arrays.get(row);
      result.add(value == null ? null : row((SqlArray) value, lefts, row, shared, context));
    }
    return result.build();
  }

  private @Nullable Boolean row(
      SqlArray elements, Vector lefts, int row, boolean shared, EvaluationContext context) {
    int count = elements.size();
    if (count == 0) {
      return all;
    }
    if (strict && lefts.isNull(row)) {
      return null;
    }
    Object value =
        members != null && (shared || Members.worthwhile(elements)) ? lefts.get(row) : null;
    if (members != null && value != null) {
      Boolean has = members.has(elements, value);
      return has == null ? null : has != all;
    }
    VectorBuilder builder = new VectorBuilder(element, count);
    int[] same = new int[count];
    for (int i = 0; i < count; i++) {
      builder.add(elements.elements()[i]);
      same[i] = row;
    }
    Vector[] arguments = {lefts.select(same, count), builder.build()};
    BooleanVector outcomes = (BooleanVector) comparison.apply(arguments, count, context.session());
    boolean unknown = false;
    for (int i = 0; i < count; i++) {
      if (outcomes.isNull(i)) {
        unknown = true;
      } else if (outcomes.values()[i] != all) {
        return !all;
      }
    }
    return unknown ? null : all;
  }
}
