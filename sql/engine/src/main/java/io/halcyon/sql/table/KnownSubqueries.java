package io.halcyon.sql.table;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.fragment.StateCodec;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;

/// Puts what subqueries have answered in their place, so that shards can check the conditions that
/// they are part of: `x IN (SELECT …)` becomes a semi-join at the shards.
///
/// None is run for that, since it might fail, or lock, where nobody would have asked it. Those that
/// matter have been run for the first rows of a range. Stateless.
final class KnownSubqueries {
  /// Of an answer in memory: it is sent with the request for each page.
  private static final int BYTES_MAX = 1 << 20;

  private KnownSubqueries() {}

  static BoundExpression answered(BoundExpression expression, EvaluationContext context) {
    if (!(expression instanceof BoundExpression.Subquery subquery)) {
      return BoundTrees.replaceChildren(expression, child -> answered(child, context));
    }
    SqlType type = subquery.type();
    if (!context.subqueries().hasAnswered(subquery)
        || !StateCodec.writes(type.isArray() ? Types.elementOf(type) : type)) {
      return subquery;
    }
    Object value = CompiledExpression.value(subquery, context);
    return Footprint.ofOne(value) > BYTES_MAX
        ? subquery
        : new BoundExpression.Constant(subquery.at(), type, subquery.modifier(), value);
  }
}
