package io.halcyon.sql.statement;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.LongPredicate;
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

  /// Returns whether it no longer means what it was prepared as: the last attempt to bind it to a
  /// newer catalog has failed, or has given it other columns.
  boolean isStale();

  /// Returns the rows of a run if they have the names and types of {@link #columns}, which a client
  /// has been told and will decode them by; the tables may have changed since.
  ///
  /// @throws SqlError if not; the rows are closed then
  default Rows asDescribed(Rows rows) {
    if (alike(rows.columns(), columns())) {
      return rows;
    }
    rows.close();
    throw resultChanged();
  }

  static SqlError resultChanged() {
    return new SqlError(SqlState.FEATURE_NOT_SUPPORTED, RESULT_CHANGED);
  }

  /// Returns whether a client that was told of some columns reads rows of the others right.
  static boolean alike(List<OutputColumn> now, List<OutputColumn> told) {
    return now.equals(told)
        || (types(now).equals(types(told))
            && Lists.map(now, OutputColumn::name).equals(Lists.map(told, OutputColumn::name)));
  }

  private static List<SqlType> types(List<OutputColumn> columns) {
    return Lists.map(columns, OutputColumn::type);
  }

  /// Returns the procedure that a `CALL` has meant last. Its one row is a number, and then the
  /// values that the procedure takes.
  Routine procedure();

  /// Says who accounts for the memory of its cached plans.
  ///
  /// @param account is given their bytes, and returns whether they may be kept
  void chargePlansTo(LongPredicate account);
}
