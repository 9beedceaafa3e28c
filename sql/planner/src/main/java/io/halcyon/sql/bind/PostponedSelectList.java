package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.error.Position;
import java.util.ArrayList;
import java.util.List;

/// Moves a select list that calls a user's volatile function above `ORDER BY` and `LIMIT`. As in
/// PostgreSQL, the calls are then made in the order of the rows, and only for those that are read.
/// Stateless.
final class PostponedSelectList {
  private PostponedSelectList() {}

  /// Returns an equivalent query, or the same one if there is nothing to move.
  static BoundQuery of(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Limit(var input, var count, var offset)
          when offset == null && of(input) instanceof BoundQuery.Project list && isMovable(list) ->
          new BoundQuery.Project(
              new BoundQuery.Limit(list.input(), count, null), list.columns(), list.expressions());
      case BoundQuery.Limit(BoundQuery.Sort input, var count, var offset) when offset != null ->
          new BoundQuery.Limit(of(input), count, offset);
      case BoundQuery.Sort sort
          when sort.input() instanceof BoundQuery.Project list && isMovable(list) ->
          aboveSort(sort, list);
      default -> query;
    };
  }

  private static boolean isMovable(BoundQuery.Project list) {
    return VolatileCalls.in(list.expressions()).hasUserCalls()
        && !Lists.any(list.expressions(), BoundTrees::returnsSet);
  }

  private static BoundQuery aboveSort(BoundQuery.Sort sort, BoundQuery.Project list) {
    int width = sort.columns().size();
    BoundQuery rows = list.input();
    List<BoundQuery.OutputColumn> columns = new ArrayList<>(rows.columns());
    List<BoundExpression> values = new ArrayList<>(RowFields.columnsOf(rows, new Position(0)));
    List<SortKey> keys = new ArrayList<>();
    for (SortKey key : sort.keys()) {
      // A key that is selected too is evaluated twice.
      if (!(key.expression() instanceof BoundExpression.Column column)
          || (column.index() < width
              && !DeterminismAnalyzer.isDeterministic(list.expressions().get(column.index())))) {
        return sort;
      }
      keys.add(
          new SortKey(
              BoundTrees.shift(column, values.size() - column.index()),
              key.descending(),
              key.nullsFirst()));
      columns.add(list.columns().get(column.index()));
      values.add(list.expressions().get(column.index()));
    }
    BoundQuery keyed = new BoundQuery.Project(rows, List.copyOf(columns), List.copyOf(values));
    return new BoundQuery.Project(
        new BoundQuery.Sort(keyed, List.copyOf(keys), rows.columns()),
        sort.columns(),
        List.copyOf(list.expressions().subList(0, width)));
  }
}
