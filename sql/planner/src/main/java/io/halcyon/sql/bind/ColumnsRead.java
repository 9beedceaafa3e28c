package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Compares two bindings of the same query text by the columns that they reference. Stateless.
public final class ColumnsRead {
  /// A column of the query that is `levelsUp` levels up.
  private record Place(int levelsUp, int index) {}

  private ColumnsRead() {}

  /// Returns whether both bindings succeed and reference the same columns in the same positions.
  public static boolean same(Supplier<BoundQuery> one, Supplier<BoundQuery> other) {
    try {
      return by(one.get()).equals(by(other.get()));
    } catch (SqlError _) {
      return false;
    }
  }

  private static List<Place> by(BoundQuery query) {
    List<Place> places = new ArrayList<>();
    add(query, places);
    return places;
  }

  private static void add(BoundQuery query, List<Place> places) {
    QueryParts.expressions(query).forEach(expression -> add(expression, places));
    QueryParts.inputs(query).forEach(input -> add(input.query(), places));
  }

  private static void add(BoundExpression expression, List<Place> places) {
    switch (expression) {
      case BoundExpression.Column column ->
          places.add(new Place(column.levelsUp(), column.index()));
      // A whole-row reference adapts to the table's current columns, so it depends on none of them.
      case BoundExpression.RowConstructor row when RowTypes.relation(row.type().oid()) != 0 ->
          places.add(new Place(-1, row.type().oid()));
      case BoundExpression.Subquery subquery -> add(subquery.query(), places);
      default -> BoundTrees.children(expression).forEach(child -> add(child, places));
    }
  }
}
