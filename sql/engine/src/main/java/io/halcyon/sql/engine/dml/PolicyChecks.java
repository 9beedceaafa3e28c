package io.halcyon.sql.engine.dml;

import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Consumer;

/// Checks rows against row-level security policies and the conditions of views.
record PolicyChecks(List<RowChecks.Check> checks, EvaluationContext context)
    implements Consumer<Batch> {
  /// @param rows rows that begin with the table's columns
  /// @throws SqlError 42501 if a row violates a policy, 55000 if a view hides it
  @Override
  public void accept(Batch rows) {
    for (RowChecks.Check check : rows.size() == 0 ? List.<RowChecks.Check>of() : checks) {
      Batch met =
          CompiledExpression.folded(check.condition(), rows.columns().size(), context)
              .filter(rows, context);
      if (met.size() < rows.size()) {
        throw new SqlError(check.sqlState(), check.violation());
      }
    }
  }
}
