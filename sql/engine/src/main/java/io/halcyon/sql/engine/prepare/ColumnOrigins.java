package io.halcyon.sql.engine.prepare;

import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the table column behind each output column of a query, for result metadata. Stateless.
final class ColumnOrigins {
  private ColumnOrigins() {}

  /// Returns the columns of a query, with the origin set for each plain table column.
  static List<OutputColumn> of(BoundQuery query, CatalogSnapshot catalog) {
    List<OutputColumn> columns = new ArrayList<>();
    for (int i = 0; i < query.columns().size(); i++) {
      columns.add(query.columns().get(i).from(origin(query, i, catalog)));
    }
    return List.copyOf(columns);
  }

  /// Returns the columns of a statement's `RETURNING` likewise.
  static List<OutputColumn> of(BoundDml dml, CatalogSnapshot catalog) {
    List<OutputColumn> columns = new ArrayList<>();
    for (OutputColumn column : dml.returning().columns()) {
      columns.add(column.from(origin(dml, columns.size(), catalog)));
    }
    return List.copyOf(columns);
  }

  private static OutputColumn.@Nullable Origin origin(
      BoundQuery query, int index, CatalogSnapshot catalog) {
    return switch (query) {
      case BoundQuery.Scan scan -> origin(scan.relation(), index, catalog);
      case BoundQuery.Filter filter -> origin(filter.input(), index, catalog);
      case BoundQuery.Sort sort -> origin(sort.input(), index, catalog);
      case BoundQuery.Limit limit -> origin(limit.input(), index, catalog);
      case BoundQuery.Distinct distinct -> origin(distinct.input(), index, catalog);
      case BoundQuery.Barrier barrier -> origin(barrier.input(), index, catalog);
      case BoundQuery.DistinctOn distinct -> origin(distinct.input(), index, catalog);
      case BoundQuery.CommonTable table -> origin(table.definition().query(), index, catalog);
      case BoundQuery.DmlCte changed -> origin(changed.dml(), index, catalog);
      case BoundQuery.Project project -> {
        // The binder marks the columns of a view.
        OutputColumn.Origin ofView = project.columns().get(index).origin();
        yield ofView != null
            ? ofView
            : origin(project.input(), project.expressions().get(index), catalog);
      }
      case BoundQuery.Group group when index < group.keys().size() ->
          origin(group.input(), group.keys().get(index), catalog);
      case BoundQuery.Windows windows when index < windows.input().columns().size() ->
          origin(windows.input(), index, catalog);
      case BoundQuery.Join join -> {
        int width = join.left().columns().size();
        yield index < width
            ? origin(join.left(), index, catalog)
            : origin(join.right(), index - width, catalog);
      }
      default -> null;
    };
  }

  /// Returns null for a write through an updatable view, whose columns have been replaced by the
  /// table's.
  private static OutputColumn.@Nullable Origin origin(
      BoundDml dml, int index, CatalogSnapshot catalog) {
    BoundDml.Target target = dml.target();
    if (!(dml.returning().expressions().get(index) instanceof BoundExpression.Column column)
        || column.levelsUp() != 0) {
      return null;
    }
    if (column.index() < target.relation().columns().size()) {
      return target.views().isEmpty() ? origin(target.relation(), column.index(), catalog) : null;
    }
    return column.index() < target.stored().columns().size() || dml instanceof BoundDml.Insert
        ? null
        : origin(dml.source(), column.index(), catalog);
  }

  private static OutputColumn.@Nullable Origin origin(
      BoundQuery input, BoundExpression expression, CatalogSnapshot catalog) {
    return expression instanceof BoundExpression.Column column && column.levelsUp() == 0
        ? origin(input, column.index(), catalog)
        : null;
  }

  private static OutputColumn.Origin origin(
      RelationDescriptor relation, int index, CatalogSnapshot catalog) {
    int number =
        catalog.find((int) relation.id()) instanceof TableDescriptor table
            ? table.columns().get(index).id()
            : index + 1;
    return new OutputColumn.Origin(relation.id(), number);
  }
}
