package io.halcyon.sql.pgcatalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.value.Batch;
import java.util.BitSet;
import java.util.List;

/// The conditions of a scan of a system table that can be tested before rows are built. Each reads
/// one column, has no side effects, and cannot fail for only some values. It may therefore see
/// values that no row will have, such as the names of hidden tables. Not thread-safe.
final class ScanConditions {
  private final List<BoundExpression> conditions;
  private final EvaluationContext context;
  private boolean tested;

  ScanConditions(List<BoundExpression> all, EvaluationContext context) {
    this.conditions =
        all.stream()
            .flatMap(each -> Conjuncts.of(each).stream())
            .filter(ScanConditions::isHarmless)
            .toList();
    this.context = context;
  }

  private static boolean isHarmless(BoundExpression condition) {
    return !BoundTrees.has(condition, BoundExpression.Subquery.class)
        && Conjuncts.movable(condition)
        && UserCalls.in(List.of(condition)).isEmpty()
        && !Fallibility.dependsOnRow(condition);
  }

  boolean restrict(int column) {
    return !on(column).isEmpty();
  }

  /// Returns for each of a batch of single values whether a row that has it in a column may meet
  /// the conditions.
  boolean[] test(int column, Batch values) {
    tested = true;
    return Conjunction.folded(
            Lists.map(on(column), each -> BoundTrees.remap(each, _ -> 0)), 1, context)
        .test(values, context);
  }

  /// Returns whether rows may have been left out.
  boolean wereTested() {
    return tested;
  }

  private List<BoundExpression> on(int column) {
    return Lists.filter(
        conditions,
        each -> {
          BitSet read = Conjuncts.columns(each);
          return read.get(column) && read.cardinality() == 1;
        });
  }
}
