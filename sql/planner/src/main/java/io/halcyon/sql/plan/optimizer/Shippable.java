package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.encoding.ExpressionCodec;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.fragment.Partials;
import io.halcyon.sql.fragment.StateCodec;
import io.halcyon.sql.fragment.ZoneInliner;
import io.halcyon.sql.plan.logical.PredicateSimplifier;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Predicts which plans and expressions can be encoded in a fragment once execution has substituted
/// the parameter values. Stateless.
final class Shippable {
  private Shippable() {}

  /// Returns the plan's scan if the shards can evaluate all of it as one long range, otherwise
  /// null.
  static PhysicalOperator.@Nullable Scan scan(PhysicalPlan plan) {
    return plan.operator() instanceof PhysicalOperator.Scan scan
            && scan.path().costInAnyOrder() < scan.path().cost()
            && !scan.access().relation().partitioned()
            && !plan.sorted()
            && scan.topN() == null
            && scan.access().rowsMax() == RequiredProperties.ALL
            && scan.path().rowsEach() == RequiredProperties.ALL
            && scan.access().relation().kind() != RelationDescriptor.Kind.UNPOPULATED
            && scan.path().disjuncts() == 0
            && !Lists.any(scan.bounds(), QuantifiedArray.class::isInstance)
            && scan.access().conditions().stream()
                .allMatch(
                    each -> isEncodable(withValues(each, PredicateSimplifier::isRowIndependent)))
        ? scan
        : null;
  }

  static boolean all(List<BoundExpression> expressions) {
    return expressions.stream().allMatch(each -> isEncodable(folded(each)));
  }

  static boolean type(SqlType type) {
    return type.details() == null && Types.find(type.oid()) != null && ValueCodec.writes(type);
  }

  /// Returns whether shards can aggregate partially.
  static boolean groups(BoundQuery.Group group) {
    return GroupStates.streams(group)
        && all(Lists.map(group.keys(), Shippable::withZone))
        && group.keys().stream()
            .allMatch(key -> Partials.isModest(key) && StateCodec.writes(key.type()))
        && group.aggregates().stream()
            .allMatch(each -> Partials.exist((BoundExpression.Aggregate) folded(withZone(each))));
  }

  private static BoundExpression withZone(BoundExpression expression) {
    return ZoneInliner.inline(expression, ZoneOffset.UTC);
  }

  /// During an upgrade execution may refuse more, and then falls back to the router.
  private static boolean isEncodable(BoundExpression expression) {
    return ExpressionCodec.writes(expression, Integer.MAX_VALUE);
  }

  private static BoundExpression folded(BoundExpression expression) {
    return withValues(expression, each -> Folding.isImmutable(each, true));
  }

  private static BoundExpression withValues(
      BoundExpression expression, Predicate<BoundExpression> known) {
    return expression instanceof RuntimeValue || known.test(expression)
        ? new Constant(expression.at(), expression.type(), expression.modifier(), null)
        : BoundTrees.replaceChildren(expression, child -> withValues(child, known));
  }
}
