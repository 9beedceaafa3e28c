package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.RowMembership;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.estimate.Estimate;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.rule.SemiJoinToInnerJoin;
import io.halcyon.sql.plan.rule.SubqueryToSemiJoin;
import io.halcyon.sql.statistics.Selectivity;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans a filter that the rules have pushed down as far as possible. Plain conjuncts are checked
/// first, by the scan if there is one. Semi joins follow, and volatile and correlated conjuncts are
/// checked last.

record FilterPlanner(Planner planner) {
  /// A subquery may drive the read of an input that has at least this many times its rows.
  private static final double DRIVING_RATIO_MIN = 5;

  /// A smaller `IN` subquery is read in about the time that a lookup in it takes.
  private static final double LOOKED_UP_ROWS_MIN = 500;

  /// A request for each row must be this much cheaper than a join, which is safer if the rows are
  /// underestimated.
  private static final double FOR_EACH_ROW_GAIN_MIN = 2;

  PhysicalPlan plan(Filter filter, RequiredProperties required) {
    List<BoundExpression> conjuncts = Conjuncts.of(filter.condition());
    List<BoundExpression> plain = new ArrayList<>();
    List<BoundExpression> last = new ArrayList<>();
    List<SubqueryToSemiJoin> joins = new ArrayList<>();
    // The scan checks all conjuncts, so that it locks no more rows than needed.
    boolean beforeLocks =
        required.rowsMax() < RequiredProperties.ALL
            && filter.input() instanceof BoundQuery.Scan scan
            && scan.locks()
            && VolatileCalls.in(conjuncts).areUnobservable();

    for (BoundExpression conjunct : conjuncts) {
      if (beforeLocks
          || (planner.rules().isPushable(conjunct, conjuncts)
              && !outweighsTable(conjunct, filter.input(), conjuncts))) {
        plain.add(conjunct);
        continue;
      }
      boolean guarded = planner.rules().isGuarded(conjunct, conjuncts);
      SubqueryToSemiJoin join =
          planner.context().isEnabled(RuleName.SUBQUERY_TO_SEMI_JOIN)
              ? SubqueryToSemiJoin.of(conjunct, filter.columns().size())
              : null;
      if (join != null) {
        joins.add(join);
      } else {
        (Conjuncts.movable(conjunct) && !guarded ? plain : last)
            .add(SubqueryToSemiJoin.withExistsForIn(conjunct));
      }
    }
    if (!last.isEmpty()) {
      // Any of the last conjuncts may guard the key of a semi join.
      int width = filter.columns().size();
      List<SubqueryToSemiJoin> fallible =
          Lists.filter(joins, join -> join.hasFallibleLeftKey(width));
      joins.removeAll(fallible);
      fallible.forEach(join -> last.add(join.condition()));
    }
    if (joins.isEmpty() && last.isEmpty()) {
      return plain(filter.input(), plain, required);
    }
    RequiredProperties above =
        required.reading(last).reading(Lists.map(joins, SubqueryToSemiJoin::condition));
    BoundQuery input = LogicalPlans.filter(filter.input(), plain);
    PhysicalPlan filtered =
        finish(input, plain(filter.input(), plain, above.beforeFilter()), joins, last, above);
    PhysicalPlan driven = drivenBySubquery(input, joins, last, above);
    return driven != null && costOfWanted(driven, required) < costOfWanted(filtered, required)
        ? driven
        : filtered;
  }

  private static double costOfWanted(PhysicalPlan plan, RequiredProperties required) {
    return plan.stoppedAfter((double) required.rowsWanted(plan.sorted())).cost().total();
  }

  PhysicalPlan plain(
      BoundQuery input, List<BoundExpression> predicates, RequiredProperties required) {
    return switch (input) {
      case BoundQuery.Scan scan ->
          new ScanPlanner(planner, scan).plan(withFields(scan, predicates), required);
      case Project project ->
          new ProjectPlanner(planner).plan(project, List.copyOf(predicates), required);
      default ->
          check(
              input,
              planner.plan(input, required.beforeFilter().reading(predicates)),
              predicates,
              required);
    };
  }

  /// Adds the indexable `a = ANY (…)` and `b = ANY (…)` for a selective `(a, b) IN (SELECT …)`.
  /// Only one test gets them, so that all their arrays are columns of the same {@link KeyTuples}.
  private List<BoundExpression> withFields(BoundQuery.Scan scan, List<BoundExpression> predicates) {
    for (BoundExpression predicate : predicates) {
      RowMembership.Parts in = RowMembership.parts(predicate);
      if (in != null && planner.rules().isPushable(predicate) && isMuchSmaller(in.rows(), scan)) {
        return Conjuncts.union(predicates, in.impliedByField());
      }
    }
    return predicates;
  }

  /// Returns whether an `IN` subquery has more rows than it costs to read the table without it.
  /// Looking up the table's rows in the subquery then beats reading the subquery.
  private boolean outweighsTable(
      BoundExpression in, BoundQuery input, List<BoundExpression> conjuncts) {
    double listed =
        in instanceof QuantifiedArray any
                && !any.all()
                && any.array() instanceof Subquery(_, _, _, _, BoundQuery.Distinct(var read))
            ? planner.estimator().ofSubquery(read).rows()
            : planner.rules().listedRows(in);
    if (listed < LOOKED_UP_ROWS_MIN || !(input instanceof BoundQuery.Scan scan)) {
      return false;
    }
    List<BoundExpression> others =
        Lists.filter(
            conjuncts, each -> !BoundTrees.has(each, Subquery.class) && Conjuncts.movable(each));
    PhysicalPlan table = new ScanPlanner(planner, scan).plan(others, RequiredProperties.all(scan));
    return table.cost().total() + DRIVING_RATIO_MIN * table.rows() < listed;
  }

  private boolean isMuchSmaller(BoundQuery subquery, BoundQuery input) {
    return planner.estimator().ofSubquery(subquery).rows() * DRIVING_RATIO_MIN
        <= planner.estimator().of(input).rows();
  }

  /// Returns a plan that checks predicates on each row of another.
  PhysicalPlan check(
      BoundQuery node,
      PhysicalPlan input,
      List<BoundExpression> predicates,
      RequiredProperties required) {
    if (predicates.isEmpty()) {
      return input;
    }
    return input
        .under(
            new PhysicalOperator.Filter(
                input, List.copyOf(predicates), required.rowsWanted(input.sorted())))
        .estimated(
            input.rows() * planner.estimator().selectivity(node, predicates),
            input
                .cost()
                .plus(
                    input.rows() * CostModel.ROW
                        + planner.subqueries().of(predicates, input.rows())));
  }

  private @Nullable PhysicalPlan drivenBySubquery(
      BoundQuery input,
      List<SubqueryToSemiJoin> joins,
      List<BoundExpression> last,
      RequiredProperties required) {
    for (int i = 0; i < joins.size() && planner.explores(RuleName.SEMI_JOIN_TO_INNER_JOIN); i++) {
      SubqueryToSemiJoin join = joins.get(i);
      BoundQuery inner =
          isMuchSmaller(join.rows(), input) ? SemiJoinToInnerJoin.apply(input, join) : null;
      if (inner != null && VolatileCalls.in(input).isEmpty()) {
        List<SubqueryToSemiJoin> others = new ArrayList<>(joins);
        if (join.hasOnlyKeys(input.columns().size())) {
          others.remove(i);
        }
        BoundQuery joined = planner.rewrite(inner);
        return finish(
            joined, planner.plan(joined, required.beforeFilter()), others, last, required);
      }
    }
    return null;
  }

  private PhysicalPlan finish(
      BoundQuery node,
      PhysicalPlan input,
      List<SubqueryToSemiJoin> joins,
      List<BoundExpression> last,
      RequiredProperties required) {
    List<BoundExpression> checked = new ArrayList<>(last);
    PhysicalPlan rows = input;
    for (SubqueryToSemiJoin join : joins) {
      PhysicalPlan joined = semiJoin(node, rows, join, required);
      // The join loses the order, and sorting again would read all rows despite the limit.
      boolean losesOrder =
          rows.sorted() && !joined.sorted() && required.rowsMax() < RequiredProperties.ALL;
      if (losesOrder || isCheaperForEachRow(join, rows, joined)) {
        checked.add(join.condition());
      } else {
        rows = joined;
      }
    }
    return check(node, rows, checked, required);
  }

  /// An `EXISTS` that runs for each row stops at its first match, where a join may read many.
  private boolean isCheaperForEachRow(
      SubqueryToSemiJoin join, PhysicalPlan input, PhysicalPlan joined) {
    BoundExpression test =
        join.condition() instanceof BoundExpression.Not not ? not.operand() : join.condition();
    // Under a limit, the join is priced for a part of its input.
    PhysicalPlan outer =
        joined.operator() instanceof PhysicalOperator.HashJoin hash ? hash.left() : input;
    double joining = joined.cost().total() - outer.cost().total();
    return test instanceof Subquery
        && joining > FOR_EACH_ROW_GAIN_MIN * CostModel.ROUND_TRIP * outer.rows()
        && joining > FOR_EACH_ROW_GAIN_MIN * planner.subqueries().of(List.of(test), outer.rows());
  }

  private PhysicalPlan semiJoin(
      BoundQuery node, PhysicalPlan input, SubqueryToSemiJoin join, RequiredProperties required) {
    int width = node.columns().size();
    Estimate estimate = planner.estimator().of(node);
    double selectivity =
        CardinalityEstimator.join(
                    join.kind(),
                    estimate,
                    width,
                    planner.estimator().ofSubquery(join.rows()),
                    join.on())
                .rows()
            / estimate.rows();
    JoinInput left =
        JoinInput.fixed(
            input.stoppedAfter(
                required.rowsWanted(input.sorted()) / Math.min(selectivity, Selectivity.UNKNOWN)),
            estimate);
    JoinMethodSelector methods =
        new JoinMethodSelector(
            planner,
            required.underLimit() && (input.sorted() || required.order().isEmpty()),
            input.sorted());
    double rows = left.plan().rows() * selectivity;
    PhysicalPlan plan =
        methods.join(join.kind(), left, right(join, width), join.on(), rows, required.needed());
    SubqueryToSemiJoin distinct =
        join.hasOnlyKeys(width) && LogicalPlans.isTable(planner.rewrite(join.rows()))
            ? join.onDistinctKeys(width)
            : null;
    boolean looksUp =
        plan.operator() instanceof PhysicalOperator.HashJoin hash
            && hash.restriction() != null
            && hash.restriction().isLookup();
    return distinct == null || looksUp
        ? plan
        : plan.orCheaper(
            methods.join(
                join.kind(), left, right(distinct, width), distinct.on(), rows, required.needed()));
  }

  private JoinInput right(SubqueryToSemiJoin join, int leftWidth) {
    BitSet needed =
        Conjuncts.columns(join.on()).get(leftWidth, leftWidth + join.rows().columns().size());
    return JoinInput.of(planner, planner.rewrite(join.rows()), RequiredProperties.of(needed));
  }
}
