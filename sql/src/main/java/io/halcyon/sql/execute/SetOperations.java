package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.type.Carrier;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.Function;

/// `UNION`, `INTERSECT` and `EXCEPT`. Stateless.
final class SetOperations {
  private SetOperations() {}

  static Opened open(
      Executor executor, BoundQuery.SetOperation set, Request request, EvaluationContext context) {
    int width = set.columns().size();
    List<BoundExpression> moved = Lists.filter(request.conditions(), each -> goesBelow(each, set));
    List<BoundExpression> kept = Lists.filter(request.conditions(), each -> !goesBelow(each, set));
    boolean appends = set.operator() == Query.SetOperator.UNION && set.all() && kept.isEmpty();
    Request below =
        (appends ? Request.of(request.needed()) : Request.all(width)).withConditions(moved);
    Ranking first = appends ? FirstJoined.within(request.ranking(), 0, width) : null;
    Function<BoundQuery, BatchSource> open =
        side ->
            first == null
                ? executor.open(side, below, context).rows()
                : new FirstJoined(executor, context)
                    .of(new Joins.Side(side, moved, below.needed()), first);
    BatchSource left = open.apply(set.left());
    List<SqlType> types = set.columns().stream().map(OutputColumn::type).toList();
    BatchSource rows;
    if (executor.recorder() != null && set.operator() == Query.SetOperator.UNION) {
      // Known before the first has ended.
      open.apply(set.right()).close();
    }
    if (set.operator() == Query.SetOperator.UNION) {
      BatchSource both =
          Sources.chain(List.of(left, Sources.lazily(() -> open.apply(set.right()))));
      rows = set.all() ? both : new DistinctSource(both, types, executor.memory());
    } else {
      BatchSource right = open.apply(set.right());
      boolean intersect = set.operator() == Query.SetOperator.INTERSECT;
      BatchSource found =
          new MatchedRows(
              left, right, new MatchedRows.Kind(types, intersect, set.all()), executor.memory());
      rows = set.all() ? found : new DistinctSource(found, types, executor.memory());
    }
    return Opened.unsorted(Executor.filtered(rows, kept, width, context));
  }

  /// A condition that tells equal values apart, such as 1.0 and 1.00, could take away the row that
  /// is to be subtracted.
  private static boolean goesBelow(BoundExpression condition, BoundQuery.SetOperation set) {
    return Conjuncts.movable(condition)
        && (set.operator() != Query.SetOperator.EXCEPT
            || Conjuncts.columns(condition).stream()
                .mapToObj(column -> set.columns().get(column).type())
                .allMatch(type -> type.carrier() == Carrier.LONG || type.equals(Types.TEXT)));
  }
}
