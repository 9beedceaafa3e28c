package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;

/// Turns a bound query into a logical plan: from the root down, it applies the first matching rule
/// to each node until none matches. It then applies {@link PullUpProjection} bottom-up. One
/// instance per plan.

public final class Rewriter {
  private static final List<Rule> RULES =
      List.of(
          new MergeFilters(),
          new InlineCommonTable(),
          new PostponeProjection(),
          new FactorDisjunction(),
          new PushFilterThroughProject(),
          new PushFilterThroughSort(),
          new PushFilterThroughGrouping(),
          new PushFilterThroughSetOperation(),
          new PushFilterThroughBarrier(),
          new SimplifyOuterJoin(),
          new OuterJoinToAntiJoin(),
          new InlineConstantRow(),
          new InlineLateralValues(),
          new PushFilterIntoJoin(),
          new PushLateralThroughJoin(),
          new InferTransitivePredicates(),
          new InferPredicatesFromDisjunction(),
          new PushJoinCondition(),
          new SimplifyScanPredicates());

  private final RuleContext context;
  private final IdentityHashMap<BoundQuery, BoundQuery> rewritten = new IdentityHashMap<>(8);

  public Rewriter(PlanningContext planning) {
    this.context = new RuleContext(planning, new CardinalityEstimator(planning, this::rewrite));
  }

  public RuleContext context() {
    return context;
  }

  /// Returns the logical plan of a query. Parts that are logical plans already stay the same
  /// objects.
  public BoundQuery rewrite(BoundQuery query) {
    BoundQuery plan = rewritten.get(query);
    if (plan == null) {
      plan = applyRules(query);
      List<BoundQuery> inputs = new ArrayList<>(2);
      for (BoundQuery input : LogicalPlans.inputs(plan)) {
        inputs.add(rewrite(input));
      }
      plan = inputs.isEmpty() ? plan : LogicalPlans.withInputs(plan, inputs);
      BoundQuery pulled =
          context.planning().isEnabled(RuleName.PULL_UP_PROJECTION)
              ? PullUpProjection.apply(plan)
              : null;
      plan = pulled == null ? plan : pulled;
      rewritten.put(query, plan);
      rewritten.put(plan, plan);
    }
    return plan;
  }

  private BoundQuery applyRules(BoundQuery query) {
    BoundQuery node = query;
    BitSet spent = new BitSet();
    int next = 0;
    while (next < RULES.size()) {
      Rule rule = RULES.get(next);
      RuleName name = rule.name();
      BoundQuery result =
          spent.get(next) || (name != null && !context.planning().isEnabled(name))
              ? null
              : rule.apply(node, context);
      if (result == null) {
        next++;
        continue;
      }
      if (result.columns().size() != node.columns().size()) {
        throw new IllegalStateException(
            rule.getClass().getSimpleName() + " changed the columns of a plan");
      }
      context.planning().checkCancelled();
      spent.set(next, rule.matchesOwnResult());
      node = result;
      next = 0;
    }
    return node;
  }
}
