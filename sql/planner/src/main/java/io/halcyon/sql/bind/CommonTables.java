package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.error.Position;
import org.jspecify.annotations.Nullable;

/// The CTEs in scope at a point in a query, and the constructs between their `WITH` clauses and
/// that point, innermost first. Immutable.
///
/// @param table null if this entry is a construct
record CommonTables(
    @Nullable CommonTables around,
    String name,
    @Nullable Table table,
    @Nullable Enclosure enclosure) {
  static final CommonTables NONE = new CommonTables(null, "", null, null);

  /// A CTE that a name can resolve to.
  interface Table {
    /// Returns the CTE's rows, or null if the name resolves in an outer scope.
    ///
    /// @param enclosure the construct inside the `WITH` that contains the reference; null if none
    @Nullable BoundQuery read(Position at, Scope scope, @Nullable Enclosure enclosure);
  }

  /// A construct in which a recursive query must not reference itself, because the result would not
  /// be the union of the results of all iterations.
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

  /// Returns the rows of the CTE with the given name, or null if none is in scope.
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
