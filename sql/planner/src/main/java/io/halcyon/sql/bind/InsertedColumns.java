package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;

/// The target columns of an `INSERT`, in the order of its values. Without a column list the
/// statement may supply fewer values, so a non-insertable column is an error only when it is
/// accessed.
///
/// @param places the column indexes in the relation that the statement names
record InsertedColumns(TargetRelation named, List<Integer> places) {

  /// @param given the statement's column list; empty if it has none
  static InsertedColumns of(List<DataStatement.Target> given, TargetRelation named) {
    List<Integer> places = new ArrayList<>();
    if (given.isEmpty()) {
      List<RelationDescriptor.Column> columns = named.named().columns();
      for (int i = 0; i < columns.size(); i++) {
        if (!columns.get(i).hidden()) {
          places.add(i);
        }
      }
    }
    for (DataStatement.Target column : given) {
      if (!column.path().isEmpty()) {
        throw SqlError.unsupported("inserting a part of a column", column.at());
      }
      int place = named.position(column);
      if (places.contains(place)) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "column \"%s\" specified more than once".formatted(column.column()),
            column.at());
      }
      places.add(place);
    }
    return new InsertedColumns(named, places);
  }

  int size() {
    return places.size();
  }

  /// Returns the ordinal of the table's column that a value is for.
  int get(int value) {
    return named.ordinal(places.get(value), "insert into");
  }

  /// Returns the column ordinals for the first `values` values.
  List<Integer> first(int values) {
    List<Integer> ordinals = new ArrayList<>(values);
    for (int value = 0; value < values; value++) {
      if (ordinals.contains(get(value))) {
        throw named.assignedTwice(get(value));
      }
      ordinals.add(get(value));
    }
    return ordinals;
  }
}
