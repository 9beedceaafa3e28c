package io.halcyon.sql.evaluate;

import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Nulls;
import io.halcyon.sql.value.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `AND` and `OR` in three-valued logic. An operand is evaluated only for the rows that earlier
/// operands left undecided.
///
/// @param all true for `AND`, false for `OR`
record LogicNode(List<Node> operands, boolean all) implements Node {
  @Override
  public Vector evaluate(Batch batch, EvaluationContext context) {
    return evaluate(batch, context, false);
  }

  /// Evaluates a predicate of which only truth matters. An unknown conjunct then decides as a false
  /// one does, and so guards those after it.
  static BooleanVector test(Node predicate, Batch batch, EvaluationContext context) {
    return predicate instanceof LogicNode and && and.all
        ? and.evaluate(batch, context, true)
        : (BooleanVector) predicate.evaluate(batch, context);
  }

  private BooleanVector evaluate(Batch batch, EvaluationContext context, boolean unknownDecides) {
    int rows = batch.size();
    boolean[] decided = new boolean[rows];
    long[] unknown = Nulls.none(rows);
    boolean anyUnknown = false;
    int[] open = new int[rows];
    for (int row = 0; row < rows; row++) {
      open[row] = row;
    }
    int count = rows;
    for (Node operand : operands) {
      Batch rest = count == rows ? batch : batch.select(open, count);
      BooleanVector values =
          unknownDecides
              ? test(operand, rest, context)
              : (BooleanVector) operand.evaluate(rest, context);
      int kept = 0;
      for (int i = 0; i < count; i++) {
        int row = open[i];
        if (values.isNull(i) && !unknownDecides) {
          Nulls.set(unknown, row);
          anyUnknown = true;
        } else if (values.isNull(i) || values.values()[i] != all) {
          decided[row] = true;
          continue;
        }
        open[kept++] = row;
      }
      count = kept;
      if (count == 0) {
        break;
      }
    }
    return result(decided, anyUnknown ? unknown : null, rows);
  }

  private BooleanVector result(boolean[] decided, long @Nullable [] unknown, int rows) {
    boolean[] values = new boolean[rows];
    for (int row = 0; row < rows; row++) {
      values[row] = decided[row] != all;
      if (unknown != null && decided[row]) {
        unknown[row >>> 6] &= ~(1L << row);
      }
    }
    return new BooleanVector(values, rows, unknown);
  }
}
