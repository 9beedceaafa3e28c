package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.RowTypeOids;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A whole-row reference to a `FROM` item whose rows have a named type.
///
/// @param names the names of all fields
/// @param places the fields' indexes among the item's columns. An alias may rename those columns,
///   and a view has no names for columns added after its creation.
public record WholeRow(SqlType type, List<String> names, List<Integer> places) {
  public WholeRow {
    names = List.copyOf(names);
    places = List.copyOf(places);
  }

  private WholeRow(SqlType type, List<Integer> places) {
    this(type, Lists.map(type.fields(), TypeDetails.Field::name), places);
  }

  /// Returns the row as seen by a view that knows only the first `count` fields. The value has all
  /// fields, but `.*` expands to the original columns only.
  WholeRow showing(int count) {
    return new WholeRow(
        type.withFields(type.fields().stream().limit(count).toList()), names, places);
  }

  /// Returns the whole row of a function's result; null unless its type is composite.
  public static @Nullable WholeRow of(SqlType type) {
    return type.isComposite()
        ? new WholeRow(type, IntStream.range(0, type.fields().size()).boxed().toList())
        : null;
  }

  /// Returns the whole row of a table or view; null if it has no row type.
  static @Nullable WholeRow of(
      long id, String schema, String name, List<RelationDescriptor.Column> columns) {
    List<Integer> places =
        IntStream.range(0, columns.size()).filter(i -> !columns.get(i).hidden()).boxed().toList();
    List<TypeDetails.Field> fields =
        places.stream()
            .map(columns::get)
            .map(column -> new TypeDetails.Field(column.name(), column.type(), column.modifier()))
            .toList();
    SqlType type = RowTypeOids.typeOf(id, schema, name, fields);
    return type == null ? null : new WholeRow(type, places);
  }

  /// Returns the row as an expression.
  ///
  /// @param column returns a reference to the item's column at an index
  public BoundExpression value(IntFunction<BoundExpression> column, Position at) {
    return new BoundExpression.RowConstructor(
        at, type, -1, Lists.map(places, column::apply), names);
  }
}
