package io.halcyon.sql.statement;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.IntFunction;

/// Takes rows for a table, in bounded memory.
public interface RowSink {
  /// Returns the columns to give, in order.
  List<OutputColumn> columns();

  /// Takes rows.
  ///
  /// @param places tells where a row, by its index, has come from: the context of an error about
  ///   it, which a later call may throw
  void add(Batch rows, IntFunction<String> places);

  /// All rows have been given. Returns how many there were.
  long finish();
}
