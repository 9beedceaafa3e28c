package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement whose meaning is decided, for any number of runs.
public interface Prepared {
  /// The message of {@link #asDescribed}.
  String RESULT_CHANGED = "cached plan must not change result type";

  /// Returns the types of its parameters, `$1` first.
  List<SqlType> parameters();

  /// Returns the columns of its rows; empty if it returns none (see {@link #returnsRows}).
  List<OutputColumn> columns();

  /// Returns the moment of the past that it reads (`AS OF SYSTEM TIME`); null for now.
  @Nullable Expression asOf();

  /// Returns whether it returns rows, perhaps without columns.
  boolean returnsRows();

  /// Returns whether it is a query that changes nothing. Any other statement is done when its first
  /// row is asked for.
  boolean onlyReads();

  /// Returns whether {@link EngineSession#executeEach} may do better than one run after the other.
  boolean runsInSeries();

  /// Returns the rows of a run if they have the types of {@link #columns}, which a client has been
  /// told and will decode them by; the tables may have changed since.
  ///
  /// @throws SqlError if not; the rows are closed then
  default Rows asDescribed(Rows rows) {
    if (rows.columns().equals(columns()) || types(rows.columns()).equals(types(columns()))) {
      return rows;
    }
    rows.close();
    throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, RESULT_CHANGED);
  }

  private static List<SqlType> types(List<OutputColumn> columns) {
    return Lists.map(columns, OutputColumn::type);
  }

  /// Returns the procedure that a `CALL` has meant last. Its one row is a number, and then the
  /// values that the procedure takes.
  Routine procedure();
}
