package io.halcyon.sql.statement;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/// Accepts rows to insert into a table, in bounded memory.
public interface RowSink {
  /// Returns the columns that the caller must supply, in order.
  List<OutputColumn> columns();

  /// Adds rows.
  ///
  /// @param places maps a row's index to its input location, which is the context of an error about
  ///   that row; a later call may throw that error
  void add(Batch rows, IntFunction<String> places);

  /// Converts an input value within the inserting statement, so that functions may be called.
  Object convert(Function<SessionContext, Object> conversion);

  /// Ends the input, and returns the number of rows inserted.
  long finish();
}
