package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.error.Position;
import org.jspecify.annotations.Nullable;

/// The tables of the `WITH` clauses around a place, and the constructs between them and it, the
/// nearest first. Immutable.
///
/// @param table null if this is a construct
record CommonTables(
    @Nullable CommonTables around,
    String name,
    @Nullable Table table,
    @Nullable Enclosure enclosure) {
  static final CommonTables NONE = new CommonTables(null, "", null, null);

  /// What a name of a `WITH` stands for.
  interface Table {
    /// Returns its rows; null if the name means something further out.
    ///
    /// @param enclosure the construct that the reference stands in, within the `WITH`; null if none
    @Nullable BoundQuery read(Position at, Scope scope, @Nullable Enclosure enclosure);
  }

  /// A construct within which a recursive query must not refer to itself: its result there would
  /// not be the union of what each round gives.
  enum Enclosure {
    SUBQUERY("a subquery"),
    OUTER_JOIN("an outer join"),
    INTERSECT("INTERSECT"),
    EXCEPT("EXCEPT");

    final String words;

    Enclosure(String words) {
      this.words = words;
    }
  }

  CommonTables with(String newName, Table newTable) {
    return new CommonTables(this, newName, newTable, null);
  }

  CommonTables within(Enclosure construct) {
    return around == null || construct == enclosure
        ? this
        : new CommonTables(this, "", null, construct);
  }

  /// Returns the rows that a name means at a place; null if it means none.
  @Nullable BoundQuery find(String wanted, Position at, Scope scope) {
    Enclosure passed = null;
    for (CommonTables tables = this; tables != null; tables = tables.around) {
      if (tables.enclosure != null && passed != Enclosure.SUBQUERY) {
        passed = tables.enclosure;
      }
      BoundQuery rows =
          tables.table != null && tables.name.equals(wanted)
              ? tables.table.read(at, scope, passed)
              : null;
      if (rows != null) {
        return rows;
      }
    }
    return null;
  }
}
