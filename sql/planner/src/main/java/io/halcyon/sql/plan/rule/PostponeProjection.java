package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.plan.logical.Conjuncts;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Evaluates the volatile functions of a select list after the sort, as PostgreSQL does.
///
/// ```
/// Sort[x](Project[x, f()](a))  =>  Project[x, f()](Sort[x](a))
/// ```

public final class PostponeProjection implements Rule {
  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return Rule.belowFilter(
        node, input -> input instanceof BoundQuery.Sort sort ? postponed(sort, false) : null);
  }

  /// Returns an equivalent plan that evaluates the select list's side effects after the sort, as
  /// PostgreSQL does (its documentation of `SELECT`, "SELECT List"). Returns null if there is
  /// nothing to postpone.
  ///
  /// @param few whether only the first rows are needed, in which case subqueries and calls of
  ///   user-defined functions are postponed too
  public static @Nullable BoundQuery postponed(BoundQuery.Sort sort, boolean few) {
    if (!(sort.input() instanceof BoundQuery.Project list)) {
      return null;
    }
    BitSet keys = new BitSet();
    sort.keys().forEach(key -> Conjuncts.columns(key.expression(), keys));
    int shown = sort.columns().size();
    if (IntStream.range(0, shown)
        .noneMatch(i -> !keys.get(i) && waits(list.expressions().get(i), few))) {
      return null;
    }
    // The sorted rows have the input columns at their original indexes, followed by the sort keys.
    List<BoundQuery.OutputColumn> columns = new ArrayList<>(list.input().columns());
    List<BoundExpression> early = carried(list, keys);
    int[] places = new int[list.columns().size()];
    for (int key : keys.stream().toArray()) {
      places[key] = early.size();
      columns.add(list.columns().get(key));
      early.add(list.expressions().get(key));
    }
    List<SortKey> order =
        sort.keys().stream()
            .map(key ->
                new SortKey(
                    BoundTrees.remap(key.expression(), at -> places[at]),
                    key.descending(),
                    key.nullsFirst()))
            .toList();
    BoundQuery sorted =
        new BoundQuery.Sort(new BoundQuery.Project(list.input(), columns, early), order, columns);
    List<BoundExpression> late =
        IntStream.range(0, shown)
            .mapToObj(
                i -> keys.get(i) ? Conjuncts.column(sorted, places[i]) : list.expressions().get(i))
            .toList();
    return new BoundQuery.Project(sorted, sort.columns(), late);
  }

  private static boolean waits(BoundExpression expression, boolean few) {
    return !VolatileCalls.in(List.of(expression)).isEmpty()
        || (few
            && (BoundTrees.has(expression, BoundExpression.Subquery.class)
                || !UserCalls.in(List.of(expression)).isEmpty()));
  }

  /// Returns the input columns of a select list, with NULL for those that are unused or used only
  /// by sort keys.
  private static List<BoundExpression> carried(BoundQuery.Project list, BitSet keys) {
    BitSet needed = new BitSet();
    for (int i = keys.nextClearBit(0);
        i < list.expressions().size();
        i = keys.nextClearBit(i + 1)) {
      Conjuncts.columns(list.expressions().get(i), needed);
    }
    List<BoundExpression> carried = new ArrayList<>();
    for (int i = 0; i < list.input().columns().size(); i++) {
      BoundExpression column = Conjuncts.column(list.input(), i);
      carried.add(
          needed.get(i)
              ? column
              : new BoundExpression.Constant(column.at(), column.type(), column.modifier(), null));
    }
    return carried;
  }
}
