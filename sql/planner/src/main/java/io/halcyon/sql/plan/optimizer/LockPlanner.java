package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.plan.logical.SearchValidation;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.rule.SearchConditions;
import io.halcyon.sql.plan.rule.SubqueryToSemiJoin;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Places the locking of rows after joins, filters and sorts, and below limits and select lists, so
/// that a query locks only the rows that it returns.

record LockPlanner(Planner planner) {
  /// Returns a plan that locks the node's rows directly above it, or null if locking does not
  /// belong there.
  @Nullable PhysicalPlan plan(BoundQuery node, RequiredProperties required) {
    LockPlan.Builder builder = new LockPlan.Builder(planner.context());
    BoundQuery unlocked = node instanceof BoundQuery.Barrier ? withoutScanLock(node) : null;
    if (unlocked != null && !builder.applies(node) && !locksOnRead(node, required.rowsMax())) {
      return planner.plan(unlocked, required);
    }
    if (node instanceof Project
        || !builder.applies(node)
        || locksOnRead(node, required.rowsMax())) {
      return null;
    }
    LockPlan locks = builder.of(node, required.needed());
    BitSet read = locks.carried();
    read.or(required.needed());
    PhysicalPlan candidates =
        planner.plan(
            locks.candidates(),
            new RequiredProperties(
                read,
                required.order(),
                required.rowsMax(),
                RequiredProperties.ALL,
                null,
                required.underLimit()));
    // Without a limit, the other inputs may be those of an enclosing query that has no locking
    // clause.
    boolean searchesAll =
        Lists.any(locks.inputs(), LockPlan.Input::skipsLockedRows)
            && (required.underLimit()
                || locks.inputs().stream().allMatch(LockPlan.Input::skipsLockedRows))
            && LockPlan.returnsOnlyLockedValues(node, required.needed());
    return new PhysicalPlan(
        new PhysicalOperator.Lock(
            candidates,
            locks,
            required.needed(),
            required.rowsWanted(candidates.sorted()),
            searchesAll ? SearchConditions.validationOf(locks) : SearchValidation.DIRECT),
        node.columns(),
        candidates.rows(),
        candidates.width(),
        candidates
            .cost()
            .plus(new Cost(CostModel.ROUND_TRIP, CostModel.ROUND_TRIP + candidates.rows(), 1)),
        candidates.sorted());
  }

  /// Leaves the rows of a scan to be locked by the commit. A transaction that does not defer its
  /// locks would otherwise take them below a policy's filter, also on the rows that it hides.
  ///
  /// @return null if no scan locks as it reads
  private static @Nullable BoundQuery withoutScanLock(BoundQuery node) {
    return switch (node) {
      case BoundQuery.Scan(var relation, var columns, var lock)
          when lock != null && lock.namedOnly() && !lock.deferred() ->
          new BoundQuery.Scan(relation, columns, lock.defer());
      case Filter(var input, var condition) -> {
        BoundQuery below = withoutScanLock(input);
        yield below == null ? null : new Filter(below, condition);
      }
      case BoundQuery.Barrier(var input) -> {
        BoundQuery below = withoutScanLock(input);
        yield below == null ? null : new BoundQuery.Barrier(below);
      }
      default -> null;
    };
  }

  /// Returns whether a node is one scan that checks all predicates and locks its rows itself.
  private boolean locksOnRead(BoundQuery node, long rowsMax) {
    return switch (node) {
      case BoundQuery.Scan scan -> locksOnRead(scan, List.of(), rowsMax);
      case Filter(BoundQuery.Scan scan, var condition) -> {
        List<BoundExpression> predicates = Conjuncts.of(condition);
        yield !Lists.any(
                predicates,
                each ->
                    !Conjuncts.movable(each)
                        || SubqueryToSemiJoin.of(each, scan.columns().size()) != null)
            && locksOnRead(scan, predicates, rowsMax);
      }
      case Project project -> locksOnRead(project.input(), rowsMax);
      case BoundQuery.Barrier barrier -> locksOnRead(barrier.input(), rowsMax);
      case BoundQuery.Sort sort -> locksOnRead(sort.input(), rowsMax);
      default -> false;
    };
  }

  private boolean locksOnRead(
      BoundQuery.Scan scan, List<BoundExpression> predicates, long rowsMax) {
    return planner
        .context()
        .locksOnRead(new TableAccess(scan.relation(), List.of(), predicates, rowsMax, scan.lock()));
  }
}
