package io.halcyon.sql.statistics;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates the constant operands of predicates, to compare them with statistics. Stateless.

final class ConstantValues {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(
          SessionContext.FOR_TEXTS,
          List.of(),
          (_, _, _) -> {
            throw new IllegalStateException("a constant has no subquery");
          },
          List.of(),
          ExpressionMemory.UNLIMITED);

  private ConstantValues() {}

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

  /// Returns whether a binary predicate is true with a value as its first operand.
  static boolean matches(Call call, Object first) {
    Constant operand = new Constant(call.at(), call.arguments().getFirst().type(), -1, first);
    return Boolean.TRUE.equals(
        value(
            new Call(
                call.at(),
                call.function(),
                call.type(),
                -1,
                List.of(operand, call.arguments().getLast()),
                false)));
  }

  private static @Nullable Object value(BoundExpression operand) {
    try {
      return Folding.isImmutable(operand, false)
          ? CompiledExpression.value(operand, CONTEXT)
          : null;
    } catch (SqlError _) {
      // Execution raises the error if it evaluates the operand.
      return null;
    }
  }
}
