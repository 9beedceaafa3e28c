package io.halcyon.sql.plan.explain;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.List;
import java.util.function.IntFunction;

/// Labels the columns of plans. An unnamed column is labelled with its expression. Stateless.

final class ColumnLabels {
  private ColumnLabels() {}

  static IntFunction<String> of(PhysicalPlan plan) {
    return index ->
        plan.columns().get(index).name().isEmpty()
            ? source(plan, index)
            : plan.columns().get(index).name();
  }

  static IntFunction<String> of(PhysicalPlan left, PhysicalPlan right) {
    int width = left.columns().size();
    return index -> index < width ? of(left).apply(index) : of(right).apply(index - width);
  }

  /// Returns the expression that computes a column, whether or not the column has a name.
  static String source(PhysicalPlan plan, int index) {
    return switch (plan.operator()) {
      case PhysicalOperator.Project project ->
          ExpressionText.of(project.expressions().get(index), of(project.input()));
      case PhysicalOperator.Rearrange(var input, var places) -> source(input, places.get(index));
      case PhysicalOperator.Aggregate(var input, var group, _) ->
          among(QueryParts.expressions(group), index, input);
      case PhysicalOperator.GroupingSets(var input, var group) ->
          among(QueryParts.expressions(group), index, input);
      case PhysicalOperator.Unary step when index < step.input().columns().size() ->
          source(step.input(), index);
      case PhysicalOperator.Window(var input, var windows) ->
          among(windows.calls(), index - input.columns().size(), input);
      case PhysicalOperator.Binary both -> of(both.left(), both.right()).apply(index);
      default ->
          plan.columns().get(index).name().isEmpty()
              ? "?column?"
              : plan.columns().get(index).name();
    };
  }

  private static String among(
      List<? extends BoundExpression> computed, int index, PhysicalPlan input) {
    return index < computed.size()
        ? ExpressionText.of(computed.get(index), of(input))
        : "GROUPING(...)";
  }
}
