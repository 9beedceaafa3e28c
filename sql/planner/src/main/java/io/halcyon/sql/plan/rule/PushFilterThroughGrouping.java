package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Pushes predicates that keep or drop whole groups below aggregation, `DISTINCT` and window
/// functions.
///
/// ```
/// Filter[x = 1](Group[x; count(*)](a))  =>  Group[x; count(*)](Filter[x = 1](a))
/// ```

final class PushFilterThroughGrouping implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_FILTER_THROUGH_GROUPING;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    if (!(node instanceof Filter filter) || Comparisons.readsNondeterministic(filter.condition())) {
      return null;
    }
    return switch (filter.input()) {
      case Group group when !group.keys().isEmpty() ->
          context.pushDown(filter, each -> Conjuncts.below(each, group.keys()));
      case BoundQuery.Distinct _ -> context.pushDown(filter, each -> each);
      case BoundQuery.DistinctOn distinct ->
          context.pushDown(
              filter,
              each ->
                  Conjuncts.columns(each).stream().allMatch(distinct.keys()::contains)
                      ? each
                      : null);
      case BoundQuery.Windows windows ->
          context.pushDown(filter, each -> keepsPartitions(windows, each) ? each : null);
      default -> null;
    };
  }

  /// Returns whether a condition is true for all rows of a partition or for none, in all windows.
  private static boolean keepsPartitions(BoundQuery.Windows windows, BoundExpression condition) {
    return Conjuncts.movable(condition)
        && windows.calls().stream()
            .allMatch(call -> {
              BitSet others = Conjuncts.columns(condition);
              for (BoundExpression key : call.window().partition()) {
                if (key instanceof BoundExpression.Column column && column.levelsUp() == 0) {
                  others.clear(column.index());
                }
              }
              return others.isEmpty();
            });
  }
}
