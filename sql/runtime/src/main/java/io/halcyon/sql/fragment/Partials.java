package io.halcyon.sql.fragment;

import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.encoding.ExpressionCodec;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.Set;

/// Decides which aggregates shards may compute partially: those whose result does not depend on row
/// order and whose state can be serialized. Pushdown therefore gives exactly the router's result.
/// Sums of floats do not qualify. Stateless.
public final class Partials {
  private static final Set<String> AMPLIFYING = Set.of("repeat", "lpad", "rpad", "array_fill");
  private static final int CONSTANT_BYTES_MAX = 256;

  private Partials() {}

  /// Returns whether an expression's output is about as large as its input. A shard must hold and
  /// send the groups of a whole batch, and cannot spill as a router does.
  public static boolean isModest(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Call call when AMPLIFYING.contains(call.function().name()) -> false;
      case BoundExpression.Call call when isDistance(call) -> true;
      case BoundExpression.Constant(_, _, _, var value) ->
          value instanceof SqlArray || SizeEstimator.ofValue(value) <= CONSTANT_BYTES_MAX;
      default -> BoundTrees.allChildren(expression, Partials::isModest);
    };
  }

  /// A distance is one number, however large the vectors are.
  private static boolean isDistance(BoundExpression.Call call) {
    return call.type().equals(Types.FLOAT8) && call.function().arguments().contains(Types.VECTOR);
  }

  public static boolean exist(BoundExpression.Aggregate aggregate) {
    BoundExpression filter = aggregate.filter();
    return Aggregates.merges(
            aggregate.function(),
            aggregate.arguments().stream().map(BoundExpression::type).toList())
        && GroupStates.streams(aggregate)
        && aggregate.arguments().stream()
            .allMatch(a ->
                isModest(a)
                    && StateCodec.writes(a.type())
                    && ExpressionCodec.writes(a, Integer.MAX_VALUE))
        && (filter == null || ExpressionCodec.writes(filter, Integer.MAX_VALUE));
  }
}
