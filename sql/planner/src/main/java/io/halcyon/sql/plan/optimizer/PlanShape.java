package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The choices that a plan embodies: its operators, indexes and join methods, without expressions
/// and estimates. Two plans of one query with equal shapes do the same work for the same values.
///
/// @param nodes one description for each node, in preorder
record PlanShape(List<Object> nodes) {
  /// @param planned a plan or a batched subquery, if there is one
  static PlanShape of(Optional<?> planned) {
    List<Object> nodes = new ArrayList<>();
    switch (planned.orElse(null)) {
      case PhysicalPlan plan -> add(plan, nodes);
      case BatchedSubquery.ByKeys keyed -> {
        add(keyed.restricted(), nodes);
        add(keyed.whole(), nodes);
      }
      case BatchedSubquery.ByJoin joined -> add(joined.plan(), nodes);
      case null, default -> {}
    }
    return new PlanShape(nodes);
  }

  private static void add(PhysicalPlan plan, List<Object> nodes) {
    nodes.add(
        switch (plan.operator()) {
          case PhysicalOperator.Scan scan ->
              List.of(
                  scan.access().relation().id(),
                  scan.path().index(),
                  scan.path().reverse(),
                  scan.path().ordering().isEmpty(),
                  scan.bounds().size(),
                  scan.path().disjuncts(),
                  scan.fallback() == null ? -1 : scan.fallback().path().index());
          case PhysicalOperator.HashJoin join ->
              List.of(join.kind(), join.restriction() == null ? "" : join.restriction().mode());
          case PhysicalOperator.ShardJoin join -> List.of(join.join().kind(), join.colocated());
          case PhysicalOperator.Aggregate aggregate -> aggregate.atShards();
          default -> plan.operator().getClass();
        });
    plan.operator().inputs().forEach(input -> add(input, nodes));
  }
}
