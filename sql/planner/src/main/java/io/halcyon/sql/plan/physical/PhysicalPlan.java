package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An operator with its inputs and estimates.
///
/// @param columns the output columns; those that no parent needs may be NULL
/// @param width the estimated size in bytes of the needed columns of a row
/// @param sorted whether the rows are in the requested order

public record PhysicalPlan(
    PhysicalOperator operator,
    List<OutputColumn> columns,
    double rows,
    int width,
    Cost cost,
    boolean sorted) {
  public PhysicalPlan {
    rows = Math.max(1, rows);
  }

  /// Returns the plan of an operator that passes on the rows of this one.
  public PhysicalPlan under(PhysicalOperator parent) {
    return new PhysicalPlan(parent, columns, rows, width, cost, sorted);
  }

  public PhysicalPlan estimated(double count, Cost price) {
    return new PhysicalPlan(operator, columns, count, width, price, sorted);
  }

  public PhysicalPlan withSorted(boolean inOrder) {
    return new PhysicalPlan(operator, columns, rows, width, cost, inOrder);
  }

  /// Returns a copy with the estimates for a consumer that stops after `count` rows.
  public PhysicalPlan stoppedAfter(double count) {
    return estimated(Math.min(rows, count), cost.fraction(count / rows));
  }

  /// Returns an alternative if there is one and it costs less, else this plan.
  public PhysicalPlan orCheaper(@Nullable PhysicalPlan other) {
    return other != null && other.cost.total() < cost.total() ? other : this;
  }
}
