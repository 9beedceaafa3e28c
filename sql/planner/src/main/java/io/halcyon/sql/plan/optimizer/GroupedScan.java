package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.plan.logical.Conjuncts;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An aggregation over one table, expressed in the table's own columns so that it can be pushed
/// down into the scan.
///
/// @param conditions the predicates on the rows
record GroupedScan(
    BoundQuery.Scan scan,
    List<BoundExpression> conditions,
    List<BoundExpression> keys,
    List<BoundExpression.Aggregate> aggregates) {
  /// Returns the equivalent of an aggregation; null if its input is not a single table, or its rows
  /// must be retained.
  static @Nullable GroupedScan of(BoundQuery.Group group) {
    if (!GroupStates.streams(group)) {
      return null;
    }
    BoundQuery input = group.input();
    List<BoundExpression> all = List.of();
    List<BoundExpression> keys = group.keys();
    List<BoundExpression> aggregates = List.copyOf(group.aggregates());
    while (!(input instanceof BoundQuery.Scan)) {
      if (input instanceof BoundQuery.Filter filter) {
        List<BoundExpression> more = Conjuncts.of(filter.condition());
        more.addAll(all);
        all = more;
        input = filter.input();
      } else if (input instanceof BoundQuery.Barrier barrier && all.isEmpty()) {
        input = barrier.input();
      } else if (input instanceof BoundQuery.Project project
          && project.expressions().stream().allMatch(Conjuncts::movable)
          && Stream.of(all, keys, aggregates)
              .flatMap(List::stream)
              .allMatch(each -> Conjuncts.substitutable(each, project.expressions()))) {
        all = over(project, all);
        keys = over(project, keys);
        aggregates = over(project, aggregates);
        input = project.input();
      } else {
        return null;
      }
    }
    BoundQuery.Scan scan = (BoundQuery.Scan) input;
    boolean movable =
        Stream.of(all, keys, aggregates).flatMap(List::stream).allMatch(Conjuncts::movable);
    return scan.lock() == null && movable
        ? new GroupedScan(
            scan,
            all,
            keys,
            aggregates.stream().map(BoundExpression.Aggregate.class::cast).toList())
        : null;
  }

  /// Rewrites expressions over a projection's output as expressions over its input.
  private static List<BoundExpression> over(
      BoundQuery.Project project, List<BoundExpression> expressions) {
    return expressions.stream()
        .map(e -> Conjuncts.substitute(e, project.expressions()::get))
        .toList();
  }

  /// Returns the table columns that the keys and aggregates reference.
  BitSet needed() {
    BitSet needed = new BitSet();
    keys.forEach(key -> Conjuncts.columns(key, needed));
    aggregates.forEach(aggregate -> Conjuncts.columns(aggregate, needed));
    return needed;
  }
}
