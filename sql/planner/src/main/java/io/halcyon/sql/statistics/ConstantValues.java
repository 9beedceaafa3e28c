package io.halcyon.sql.statistics;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates the constant operands of predicates, to compare them with statistics or with the
/// predicates of indexes. Stateless.
public final class ConstantValues {
  private ConstantValues() {}

  /// Returns a context that counts no memory, and is cancelled with the statement being planned.
  private static EvaluationContext context() {
    Runnable check = CancellationCheck.current();
    return EvaluationContext.withoutSubqueries(
        SessionContext.FOR_TEXTS,
        List.of(),
        new ExpressionMemory() {
          @Override
          public void onAllocated(long bytes) {}

          @Override
          public void checkNotCancelled() {
            check.run();
          }
        });
  }

  /// Returns an expression with values in place of the parts that are the same in every session.
  public static BoundExpression folded(BoundExpression expression) {
    if (expression instanceof BoundExpression.Leaf) {
      return expression;
    }
    Object value = value(expression);
    return value == null
        ? BoundTrees.replaceChildren(expression, ConstantValues::folded)
        : new Constant(expression.at(), expression.type(), expression.modifier(), value);
  }

  /// Returns an operand's value, converted approximately to the column's type, or null if it is not
  /// known.
  static @Nullable Object comparableTo(ColumnStatistics column, @Nullable BoundExpression operand) {
    if (operand == null || column.distinct() < 1) {
      return null;
    }
    Object value = value(operand);
    SqlType from = operand.type();
    SqlType to = column.type();
    if (value == null || from.equals(to) || (from.category() == 'S' && to.category() == 'S')) {
      return value;
    }
    return switch (value) {
      case Double _ when to.physicalType() == PhysicalType.DOUBLE -> value;
      case Number number when from.isInteger() && to.isInteger() -> carried(number.longValue(), to);
      case Long micros when isTimestamp(from) && to.equals(Types.DATE) ->
          carried(micros / Calendar.MICROS_PER_DAY, to);
      case Long _ when isTimestamp(from) && isTimestamp(to) -> value;
      case Integer days when from.equals(Types.DATE) && isTimestamp(to) ->
          carried((long) ((double) days * Calendar.MICROS_PER_DAY), to);
      default -> null;
    };
  }

  private static boolean isTimestamp(SqlType type) {
    return type.equals(Types.TIMESTAMP) || type.equals(Types.TIMESTAMPTZ);
  }

  private static Object carried(long value, SqlType type) {
    return type.physicalType() == PhysicalType.INT
        ? (Object) Math.clamp(value, Integer.MIN_VALUE, Integer.MAX_VALUE)
        : (Object) value;
  }

  /// Returns the selectivity of a predicate that depends only on one column, by trying it on the
  /// values in the statistics; empty if there are none, or if it fails.
  static OptionalDouble matching(ColumnStatistics column, BoundExpression predicate) {
    List<Object> values = new ArrayList<>(column.mostCommon());
    values.addAll(column.histogram());
    if (values.isEmpty()) {
      return OptionalDouble.empty();
    }
    VectorBuilder sample = new VectorBuilder(column.type().physicalType(), values.size());
    values.forEach(sample::add);
    EvaluationContext context = context();
    Vector results;
    try {
      results =
          CompiledExpression.folded(BoundTrees.remap(predicate, _ -> 0), 1, context)
              .evaluate(new Batch(values.size(), List.of(sample.build())), context);
    } catch (SqlError _) {
      CancellationCheck.current().run();
      // Execution raises the error if it evaluates the predicate for such a value.
      return OptionalDouble.empty();
    }
    Set<Object> matches = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int i = 0; i < values.size(); i++) {
      if (Boolean.TRUE.equals(results.get(i))) {
        matches.add(values.get(i));
      }
    }
    return OptionalDouble.of(column.matching(matches::contains));
  }

  private static @Nullable Object value(BoundExpression operand) {
    try {
      return Folding.isImmutable(operand, false)
          ? CompiledExpression.value(operand, context())
          : null;
    } catch (SqlError _) {
      CancellationCheck.current().run();
      // Execution raises the error if it evaluates the operand.
      return null;
    }
  }
}
