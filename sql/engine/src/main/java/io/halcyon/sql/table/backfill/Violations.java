package io.halcyon.sql.table.backfill;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.ExpressionCodec;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.table.TableLayout;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the predicate with which shards find the rows that violate new `NOT NULL` and `CHECK`
/// constraints. The router checks those rows again, and reports the error. Stateless.
final class Violations {
  private Violations() {}

  /// Returns null if the router needs all rows.
  ///
  /// @param target the layout of the table after the statement
  static @Nullable BoundExpression of(
      BackfillPlan plan, TableLayout target, EvaluationContext context) {
    if (!plan.indexesToBuild().isEmpty() || !plan.foreignKeysCheckedByRow().isEmpty()) {
      return null;
    }
    TableDescriptor table = target.table();
    Position at = new Position(0);
    List<BoundExpression> cases = new ArrayList<>();
    for (int i = 0; i < table.columns().size(); i++) {
      ColumnDescriptor column = table.columns().get(i);
      if (plan.needsCheck(column)) {
        if (plan.needsDomainCheck(column) && target.domains().containsKey(i)) {
          return null;
        }
        var value =
            new BoundExpression.Column(
                at, column.sqlType(), column.modifier(), 0, i, table.name(), column.name());
        cases.add(new BoundExpression.IsNull(at, value, false));
      }
    }
    for (int i = 0; i < table.checks().size(); i++) {
      if (plan.needsCheck(table.checks().get(i))) {
        cases.add(new BoundExpression.IsTruth(at, target.checks().get(i), false, false));
      }
    }
    // The error of one condition must not precede the violation of another.
    if (cases.isEmpty() || (cases.size() > 1 && Lists.any(cases, Fallibility::canFail))) {
      return null;
    }
    BoundExpression any = cases.size() == 1 ? cases.getFirst() : new BoundExpression.Or(at, cases);
    if (!ExpressionCodec.writes(any, table.columns().size())) {
      return null;
    }
    BoundExpression folded = Folding.fold(any, context);
    return ExpressionCodec.writes(folded, table.columns().size()) ? folded : null;
  }
}
