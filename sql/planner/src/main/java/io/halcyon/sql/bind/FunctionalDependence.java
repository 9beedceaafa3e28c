package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Scan;
import java.util.List;

/// Finds columns that are constant within a group because the grouping keys include their table's
/// primary key (PostgreSQL's manual, 7.2.3). Stateless.
final class FunctionalDependence {
  private FunctionalDependence() {}

  /// @param keys the grouping keys
  /// @param index the index of a column of `input`
  static boolean holds(BoundQuery input, List<BoundExpression> keys, int index) {
    List<Integer> grouped =
        keys.stream()
            .filter(key -> key instanceof BoundExpression.Column column && column.levelsUp() == 0)
            .map(key -> ((BoundExpression.Column) key).index())
            .toList();
    return holds(input, grouped, index, 0);
  }

  /// @param offset the index of the query's first column in the grouped input
  private static boolean holds(BoundQuery query, List<Integer> grouped, int index, int offset) {
    return switch (query) {
      case Filter filter -> holds(filter.input(), grouped, index, offset);
      case BoundQuery.Barrier(Filter(Scan scan, _)) -> holds(scan, grouped, index, offset);
      case Join join -> {
        int right = offset + join.left().columns().size();
        yield index < right
            ? holds(join.left(), grouped, index, offset)
            : holds(join.right(), grouped, index, right);
      }
      case Scan scan -> {
        List<Integer> key = scan.relation().key();
        yield !key.isEmpty() && key.stream().allMatch(part -> grouped.contains(offset + part));
      }
      default -> false;
    };
  }
}
