package io.halcyon.sql.bound;

/// A callback for the columns of one relation that a statement uses, so that privileges can be
/// checked.
public interface ColumnUse {
  ColumnUse UNCHECKED = _ -> {};

  /// A whole-row reference.
  int WHOLE_ROW = -1;

  /// Any system column.
  int SYSTEM = -2;

  /// @param column the index among the relation's columns, or one of the constants
  void add(int column);
}
