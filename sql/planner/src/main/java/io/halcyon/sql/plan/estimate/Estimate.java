package io.halcyon.sql.plan.estimate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.statistics.Selectivity;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.IntFunction;

/// The estimated row count of a plan, at least one, and an estimate for each column.

public record Estimate(double rows, IntFunction<ColumnEstimate> columns) {
  /// Keeps products of estimates and costs finite.
  private static final double ROWS_MAX = 1e18;

  public Estimate {
    rows = Math.clamp(rows, 1, ROWS_MAX);
  }

  /// Returns an estimate that assumes all values are distinct.
  public static Estimate of(double rows) {
    return new Estimate(rows, _ -> new ColumnEstimate(Math.clamp(rows, 1, ROWS_MAX), null));
  }

  public Estimate withRows(double count) {
    return new Estimate(count, columns);
  }

  /// Returns the estimate of the cross product with other rows.
  Estimate cross(int width, Estimate right) {
    return new Estimate(
        rows * right.rows,
        index -> index < width ? columns.apply(index) : right.columns.apply(index - width));
  }

  /// Returns the column estimate for an expression over these rows.
  public ColumnEstimate column(BoundExpression expression) {
    int index = Comparisons.columnIndex(expression);
    if (index >= 0) {
      return columns.apply(index);
    }
    double distinct =
        ColumnEstimate.combinations(
            Conjuncts.columns(expression).stream().mapToObj(columns).toList());
    return new ColumnEstimate(
        Math.min(distinct, expression.type().equals(Types.BOOL) ? 2 : ROWS_MAX), null);
  }

  /// Returns how many distinct combinations of some expressions occur in these rows.
  public double groups(List<BoundExpression> keys) {
    return Math.min(
        rows,
        keys.size() == 1
            ? column(keys.getFirst()).distinct()
            : ColumnEstimate.combinations(Lists.map(keys, this::column)));
  }

  double selectivity(List<BoundExpression> predicates) {
    return new Selectivity(rows, index -> columns.apply(index).statistics())
        .ofConditions(predicates);
  }
}
