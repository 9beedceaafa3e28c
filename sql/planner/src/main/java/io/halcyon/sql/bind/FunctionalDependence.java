package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Scan;
import io.halcyon.sql.bound.RelationDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds columns that are constant within a group because the grouping keys include their table's
/// primary key (PostgreSQL's manual, 7.2.3). Stateless.
final class FunctionalDependence {
  private FunctionalDependence() {}

  /// Returns the table of a column if the keys include its primary key; otherwise null.
  ///
  /// @param keys the grouping keys
  /// @param index the index of a column of `input`
  static @Nullable RelationDescriptor groupedTable(
      BoundQuery input, List<BoundExpression> keys, int index) {
    List<Integer> grouped =
        keys.stream()
            .filter(key -> key instanceof BoundExpression.Column column && column.levelsUp() == 0)
            .map(key -> ((BoundExpression.Column) key).index())
            .toList();
    return groupedTable(input, grouped, index, 0);
  }

  /// @param offset the index of the query's first column in the grouped input
  private static @Nullable RelationDescriptor groupedTable(
      BoundQuery query, List<Integer> grouped, int index, int offset) {
    return switch (query) {
      case Filter filter -> groupedTable(filter.input(), grouped, index, offset);
      case BoundQuery.Barrier(Filter(Scan scan, _)) -> groupedTable(scan, grouped, index, offset);
      case Join join -> {
        int right = offset + join.left().columns().size();
        yield index < right
            ? groupedTable(join.left(), grouped, index, offset)
            : groupedTable(join.right(), grouped, index, right);
      }
      case Scan scan -> {
        List<Integer> key = scan.relation().key();
        yield !key.isEmpty() && key.stream().allMatch(part -> grouped.contains(offset + part))
            ? scan.relation()
            : null;
      }
      default -> null;
    };
  }
}
