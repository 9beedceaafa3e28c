package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Nulls;
import io.halcyon.sql.value.Vector;
import org.jspecify.annotations.Nullable;

/// An expression compiled for evaluation over batches of a known width. Immutable.
public final class CompiledExpression {
  private final Node root;
  private final PhysicalType physicalType;
  private final boolean computes;

  private final @Nullable BoundSlots slots;

  /// @param slots null unless the nodes are those of a template with slots
  CompiledExpression(Node root, BoundExpression of, @Nullable BoundSlots slots) {
    this.slots = slots;
    this.physicalType = of.type().physicalType();
    this.computes =
        !(of instanceof BoundExpression.Column || of instanceof BoundExpression.Constant);
    this.root = root;
  }

  /// Compiles an expression.
  ///
  /// @param width the number of columns in the batches
  /// @throws io.halcyon.sql.error.SqlError if it calls an unimplemented function (0A000)
  public static CompiledExpression of(BoundExpression expression, int width) {
    return new CompiledExpression(new Compiler(width).compile(expression), expression, null);
  }

  /// Returns how many operators and calls this process has compiled.
  public static long compilations() {
    return Compiler.compilations();
  }

  /// Compiles an expression without folding, unless the statement keeps it compiled. A constant
  /// part then fails only for a row that reaches it.
  public static CompiledExpression of(
      BoundExpression expression, int width, EvaluationContext context) {
    CompiledExpression kept = ExpressionTemplate.instantiate(expression, width, context);
    return kept == null ? of(expression, width) : kept;
  }

  /// Compiles an expression after constant folding, unless the statement keeps it compiled.
  public static CompiledExpression folded(
      BoundExpression expression, int width, EvaluationContext context) {
    CompiledExpression kept = ExpressionTemplate.instantiate(expression, width, context);
    return kept == null ? of(Folding.fold(expression, context), width) : kept;
  }

  /// Returns the value of an expression that references no columns.
  public static @Nullable Object value(BoundExpression expression, EvaluationContext context) {
    CompiledExpression kept =
        !context.executorState().isActive() || Folding.foldsToConstant(expression)
            ? null
            : ExpressionTemplate.instantiate(expression, 0, context);
    if (kept != null) {
      return kept.evaluate(Batch.SINGLE_ROW, context).get(0);
    }
    BoundExpression folded = Folding.fold(expression, context);
    return folded instanceof BoundExpression.Constant constant
        ? constant.value()
        : of(folded, 0).evaluate(Batch.SINGLE_ROW, context).get(0);
  }

  /// Returns the values for all rows.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row fails
  public Vector evaluate(Batch batch, EvaluationContext context) {
    context.expressionMemory().beforeEvaluation(batch);
    return root.evaluate(batch, slots == null ? context : context.withSlots(slots));
  }

  /// Returns whether this predicate is a constant that no row meets.
  boolean isNeverTrue() {
    return root instanceof ConstantNode constant && !Boolean.TRUE.equals(constant.value());
  }

  /// Evaluates only the selected rows, and returns their values at their original positions. The
  /// other rows cannot fail and have arbitrary values.
  ///
  /// @param passes true for the selected rows; null for all
  public Vector evaluate(Batch batch, @Nullable BooleanVector passes, EvaluationContext context) {
    if (passes == null || !computes) {
      return evaluate(batch, context);
    }
    int[] rows = new int[batch.size()];
    int count = select(passes, rows);
    if (count == 0) {
      return Vector.repeat(physicalType, null, batch.size());
    }
    int[] places = new int[batch.size()];
    for (int i = 0; i < count; i++) {
      places[rows[i]] = i;
    }
    return evaluate(batch.select(rows, count), context).select(places, places.length);
  }

  /// Returns for which rows this predicate is true; the others are false or NULL. As in PostgreSQL,
  /// a conjunct is evaluated only for the rows for which all earlier ones are true.
  public BooleanVector test(Batch batch, EvaluationContext context) {
    context.expressionMemory().beforeEvaluation(batch);
    return LogicNode.test(root, batch, slots == null ? context : context.withSlots(slots));
  }

  /// Returns the rows for which this predicate is true, not false or unknown.
  public Batch filter(Batch batch, EvaluationContext context) {
    BooleanVector condition = test(batch, context);
    int[] rows = new int[batch.size()];
    int count = select(condition, rows);
    return count == batch.size() ? batch : batch.select(rows, count);
  }

  /// Fills `rows` with the rows that are true, and returns how many there are.
  static int select(BooleanVector condition, int[] rows) {
    boolean[] values = condition.values();
    long[] nulls = condition.nulls();
    int count = 0;
    if (nulls == null) {
      for (int row = 0; row < condition.size(); row++) {
        rows[count] = row;
        count += values[row] ? 1 : 0;
      }
      return count;
    }
    for (int row = 0; row < condition.size(); row++) {
      rows[count] = row;
      count += values[row] && !Nulls.isNull(nulls, row) ? 1 : 0;
    }
    return count;
  }
}
