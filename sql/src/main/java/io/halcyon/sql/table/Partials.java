package io.halcyon.sql.table;

import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.fragment.ExpressionCodec;
import io.halcyon.sql.fragment.StateCodec;

/// Which aggregates shards may begin: those whose result does not depend on the order of the rows,
/// and whose state can be sent. So what is grouped at shards gives exactly what the router would
/// have given. Sums of floats are not among them. Stateless.
final class Partials {
  private Partials() {}

  static boolean exist(BoundExpression.Aggregate aggregate) {
    BoundExpression filter = aggregate.filter();
    return Aggregates.merges(
            aggregate.function(),
            aggregate.arguments().stream().map(BoundExpression::type).toList())
        && GroupStates.streams(aggregate)
        && aggregate.arguments().stream()
            .allMatch(
                a -> StateCodec.writes(a.type()) && ExpressionCodec.writes(a, Integer.MAX_VALUE))
        && (filter == null || ExpressionCodec.writes(filter, Integer.MAX_VALUE));
  }
}
