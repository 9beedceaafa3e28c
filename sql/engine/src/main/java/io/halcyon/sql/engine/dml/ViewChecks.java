package io.halcyon.sql.engine.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.table.RowConstraints;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;

/// Enforces `CHECK OPTION` on rows that were written through views.
record ViewChecks(Target target, TableDescriptor table, EvaluationContext context) {

  /// @param rows rows that begin with the table's columns
  /// @throws SqlError 44000 if a row violates a check option
  void require(Batch rows) {
    for (Target.View view : target.views().reversed()) {
      BoundExpression check = view.check();
      if (check == null || rows.size() == 0) {
        continue;
      }
      Vector met =
          CompiledExpression.folded(check, rows.columns().size(), context).test(rows, context);
      int failing = 0;
      while (failing < rows.size() && Boolean.TRUE.equals(met.get(failing))) {
        failing++;
      }
      if (failing < rows.size()) {
        // The error's subject lets the session hide the row from a user who may not read the table.
        throw new SqlError(
                SqlState.WITH_CHECK_OPTION_VIOLATION,
                "new row violates check option for view \"%s\"".formatted(view.relation().name()))
            .withDetail(RowConstraints.failingRowDetail(table, rows, failing, context))
            .about(
                new SqlError.Subject(target.relation().schema(), table.name(), null, null, null));
      }
    }
  }
}
