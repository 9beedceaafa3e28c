package io.halcyon.sql.bound;

/// Is told which columns of one relation a statement uses, so that privileges can be checked.
public interface ColumnUse {
  ColumnUse UNCHECKED = _ -> {};

  /// The row as one value.
  int WHOLE_ROW = -1;

  /// Any system column.
  int SYSTEM = -2;

  /// @param column its place among the relation's columns, or one of the constants
  void add(int column);
}
