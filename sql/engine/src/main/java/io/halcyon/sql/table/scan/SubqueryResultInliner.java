package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.fragment.StateCodec;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plan.logical.PredicateSimplifier;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;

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
      BoundExpression inlined =
          BoundTrees.replaceChildren(expression, child -> inline(child, context));
      return isOverResults(expression, inlined) ? computed(inlined, context) : inlined;
    }
    return context.subqueries().hasAnswered(subquery) ? constant(expression, context) : expression;
  }

  /// Returns whether a call needs no row once its subqueries are replaced. Shards may be unable to
  /// make it, as they are to add an interval to a time in the session's zone.
  private static boolean isOverResults(BoundExpression original, BoundExpression inlined) {
    return (inlined instanceof BoundExpression.Call
            || inlined instanceof BoundExpression.TextConversion)
        && PredicateSimplifier.isRowIndependent(inlined)
        && !PredicateSimplifier.isRowIndependent(original)
        && UserCalls.in(List.of(inlined)).isEmpty();
  }

  private static BoundExpression computed(BoundExpression call, EvaluationContext context) {
    try {
      return constant(call, context);
    } catch (SqlError e) {
      if (!e.isOfValue()) {
        throw e;
      }
      // The error is due only if a row reaches the call.
      return call;
    }
  }

  /// Returns an expression's value if a request can carry it, or else the expression.
  private static BoundExpression constant(BoundExpression expression, EvaluationContext context) {
    SqlType type = expression.type();
    if (!StateCodec.writes(type.isArray() ? Types.elementOf(type) : type)) {
      return expression;
    }
    Object value = CompiledExpression.value(expression, context);
    return SizeEstimator.ofValue(value) > BYTES_MAX
        ? expression
        : new BoundExpression.Constant(expression.at(), type, expression.modifier(), value);
  }
}
