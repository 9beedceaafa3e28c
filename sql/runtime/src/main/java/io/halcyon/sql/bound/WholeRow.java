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

/// What the name of a `FROM` item is as a value, where its rows have a named type.
///
/// @param names of all fields
/// @param places of these among the item's columns. These may have other names by an alias, and
///   none for a view that was made before they were added.
public record WholeRow(SqlType type, List<String> names, List<Integer> places) {
  public WholeRow {
    names = List.copyOf(names);
    places = List.copyOf(places);
  }

  private WholeRow(SqlType type, List<Integer> places) {
    this(type, Lists.map(type.fields(), TypeDetails.Field::name), places);
  }

  /// Returns it as a view has it that knows the first so many fields. The value has all, but `.*`
  /// gives no more columns than it did.
  WholeRow showing(int count) {
    return new WholeRow(
        type.withFields(type.fields().stream().limit(count).toList()), names, places);
  }

  /// Returns that of a function's result; null unless it is of a composite type.
  public static @Nullable WholeRow of(SqlType type) {
    return type.isComposite()
        ? new WholeRow(type, IntStream.range(0, type.fields().size()).boxed().toList())
        : null;
  }

  /// Returns that of a table or view; null if its rows have no type.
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
  /// @param column refers to the item's column at a place
  public BoundExpression value(IntFunction<BoundExpression> column, Position at) {
    return new BoundExpression.RowConstructor(
        at, type, -1, Lists.map(places, column::apply), names);
  }
}
