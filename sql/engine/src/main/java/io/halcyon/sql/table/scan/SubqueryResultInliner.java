package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.fragment.StateCodec;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;

/// Replaces subqueries that have already run with their results, so that the enclosing predicates
/// can be pushed down. `x IN (SELECT …)` then becomes a semi-join on the shards.
///
/// No subquery is run for this purpose, because it could fail or take locks although the query
/// would never have evaluated it. The relevant subqueries have already run for the first rows of a
/// range. Stateless.
final class SubqueryResultInliner {
  /// The maximum in-memory size of an inlined result, which is sent with every page request.
  private static final int BYTES_MAX = 1 << 20;

  private SubqueryResultInliner() {}

  static BoundExpression inline(BoundExpression expression, EvaluationContext context) {
    BoundExpression rows = KeyTuples.rowsOf(expression);
    if (!((rows == null ? expression : rows) instanceof BoundExpression.Subquery subquery)) {
      return BoundTrees.replaceChildren(expression, child -> inline(child, context));
    }
    SqlType type = expression.type();
    if (!context.subqueries().hasAnswered(subquery)
        || !StateCodec.writes(type.isArray() ? Types.elementOf(type) : type)) {
      return expression;
    }
    Object value = CompiledExpression.value(expression, context);
    return SizeEstimator.ofValue(value) > BYTES_MAX
        ? expression
        : new BoundExpression.Constant(expression.at(), type, expression.modifier(), value);
  }
}
