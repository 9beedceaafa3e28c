package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns a left join of which a filter keeps only the unmatched rows into `NOT EXISTS`. That reads
/// one match of each row instead of all, and keeps the order of the left input.
///
/// ```
/// Filter[b.id IS NULL](LeftJoin[b.x = a.x](a, b))
///   =>  Project[a.*, NULL](Filter[NOT EXISTS(Filter[x = outer.x](b))](a))
/// ```
final class OuterJoinToAntiJoin implements Rule {
  @Override
  public RuleName name() {
    return RuleName.OUTER_JOIN_TO_ANTI_JOIN;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    if (!(node instanceof Filter(Join join, var condition))
        || join.kind() != Join.Kind.LEFT
        || join.lateral()) {
      return null;
    }
    List<BoundExpression> conjuncts = Conjuncts.of(condition);
    List<BoundExpression> others = Lists.filter(conjuncts, each -> !rejectsMatches(each, join));
    if (others.size() == conjuncts.size()) {
      return null;
    }
    int leftWidth = join.left().columns().size();
    List<BoundExpression> on = Conjuncts.of(join.condition());
    if (JoinKey.among(on, leftWidth).isEmpty()
        || !DeterminismAnalyzer.isDeterministic(join)
        || !LogicalPlans.canBePlannedApart(LogicalPlans.filter(join.right(), on))) {
      return null;
    }
    BoundQuery matches = LogicalPlans.correlated(join.right(), on, leftWidth);
    BoundExpression exists =
        new Subquery(condition.at(), Types.BOOL, -1, SubqueryKind.EXISTS, matches);
    BoundQuery unmatched = new Filter(join.left(), new BoundExpression.Not(condition.at(), exists));
    return LogicalPlans.filter(LogicalPlans.withNulls(unmatched, join.columns()), others);
  }

  /// Returns whether a predicate is `IS NULL` of a right column that no matched row has NULL in.
  private static boolean rejectsMatches(BoundExpression predicate, Join join) {
    if (!(predicate instanceof BoundExpression.IsNull(_, var operand, boolean negated))
        || negated
        || operand.type().isRow()) {
      return false;
    }
    int leftWidth = join.left().columns().size();
    int tested = Comparisons.columnIndex(operand);
    if (tested < leftWidth) {
      return false;
    }
    return isNeverNull(join.right(), tested - leftWidth)
        || Lists.any(
            Conjuncts.of(join.condition()),
            each -> SimplifyOuterJoin.isNull(each, column -> column == tested));
  }

  private static boolean isNeverNull(BoundQuery rows, int column) {
    if (!LogicalPlans.isTable(rows)) {
      return false;
    }
    List<RelationDescriptor.Column> columns = LogicalPlans.table(rows).relation().columns();
    return column < columns.size() && columns.get(column).notNull();
  }
}
