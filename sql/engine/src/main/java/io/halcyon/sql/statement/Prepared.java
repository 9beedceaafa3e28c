package io.halcyon.sql.statement;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// A bound statement that can be executed any number of times.
public interface Prepared {
  /// Returns the types of its parameters, `$1` first.
  List<SqlType> parameters();

  /// Returns the columns of its rows; empty if it returns none (see {@link #returnsRows}).
  List<OutputColumn> columns();

  /// Returns the expression of `AS OF SYSTEM TIME`; null if the statement reads current data.
  @Nullable Expression asOf();

  /// Returns whether it returns rows, perhaps without columns.
  boolean returnsRows();

  /// Returns whether it is a read-only query.
  boolean onlyReads();

  /// Returns whether it is a query whose only effect is its result, as it was last executed.
  boolean hasNoEffects();

  /// Returns whether it may write or lock rows, and can therefore conflict with other transactions.
  boolean mayConflict();

  /// Returns whether {@link EngineSession#executeEach} may be faster than separate executions.
  boolean isBatchable();

  /// Returns whether the last attempt to bind it to a newer catalog has failed, or has changed its
  /// columns.
  boolean isStale();

  /// Returns an execution's rows if they have the names and types of {@link #columns}. The client
  /// decodes the rows by that description, but the tables may have changed since.
  ///
  /// @throws SqlError if they differ; the rows are then closed
  default Rows asDescribed(Rows rows) {
    if (areCompatible(rows.columns(), columns())) {
      return rows;
    }
    rows.close();
    throw resultChanged();
  }

  static SqlError resultChanged() {
    return new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "cached plan must not change result type")
        .from(SqlError.Origin.CHANGED_RESULT_TYPE);
  }

  /// Returns whether a client that has the description `described` decodes rows with the columns
  /// `actual` correctly.
  static boolean areCompatible(List<OutputColumn> actual, List<OutputColumn> described) {
    return actual.equals(described)
        || (types(actual).equals(types(described))
            && Lists.map(actual, OutputColumn::name)
                .equals(Lists.map(described, OutputColumn::name)));
  }

  private static List<SqlType> types(List<OutputColumn> columns) {
    return Lists.map(columns, OutputColumn::type);
  }

  /// Returns the procedure that a `CALL` was last bound to. The statement's single row is a number
  /// followed by the procedure's input arguments.
  Routine procedure();

  /// Returns how many executions have used a generic plan.
  long genericPlans();

  /// Returns how many executions have used a custom plan.
  long customPlans();

  /// Continues the counts of an earlier preparation of the same statement.
  void continueFrom(Prepared earlier);

  /// Returns this `EXPLAIN` with the plans of the prepared statement that it explains.
  Prepared withPlansOf(Prepared explained);

  /// Sets the callback that accounts for the memory of the statement's cached plans.
  ///
  /// @param account receives their size in bytes, and returns whether they may be cached
  void chargePlansTo(LongPredicate account);
}
