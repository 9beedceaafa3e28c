package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.LimitBounds;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.rule.EliminateOuterJoin;
import io.halcyon.sql.plan.rule.PostponeProjection;
import io.halcyon.sql.plan.rule.Rewriter;
import io.halcyon.sql.plan.rule.RuleContext;
import io.halcyon.sql.value.Batch;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Chooses operators for a logical plan from the root down, passing {@link RequiredProperties} to
/// each input. One instance per plan.

final class Planner {
  /// After this many nodes, the planner stops trying alternatives that replan a whole subtree.
  private static final int EXPLORED_NODES_MAX = 1_000;

  private final PlanningContext context;
  private final Rewriter rewriter;
  private final FragmentPlanner fragments;
  private final SubqueryCosts subqueries;
  private int plannedNodes;
  private int replanning;
  // The work table of the recursion whose step is being planned.
  private BoundQuery.@Nullable WorkTable working;

  /// @param query the whole query that contains every node to be planned
  Planner(PlanningContext context, BoundQuery query) {
    this(context, query, 0);
  }

  /// @param depth the nesting depth of a subquery that is planned only for its cost
  Planner(PlanningContext context, BoundQuery query, int depth) {
    this.subqueries = new SubqueryCosts(context, depth);
    this.fragments = new FragmentPlanner(context, query);
    this.context = context;
    this.rewriter = new Rewriter(context);
  }

  PlanningContext context() {
    return context;
  }

  FragmentPlanner fragments() {
    return fragments;
  }

  SubqueryCosts subqueries() {
    return subqueries;
  }

  RuleContext rules() {
    return rewriter.context();
  }

  CardinalityEstimator estimator() {
    return rules().estimator();
  }

  /// Returns whether the alternative that a rule proposes is to be tried.
  boolean explores(RuleName rule) {
    return plannedNodes < EXPLORED_NODES_MAX && context.isEnabled(rule);
  }

  /// Returns whether an input of a join is being planned again. Doing the same for the subtrees
  /// within it would take exponential time.
  boolean isReplanning() {
    return replanning > 0;
  }

  /// Returns the work table of the recursion that is being planned, if a plan reads it; else null.
  BoundQuery.@Nullable WorkTable workTableIn(PhysicalPlan plan) {
    if (working == null || plan.operator() instanceof PhysicalOperator.Source) {
      return plan.operator() instanceof PhysicalOperator.Source(var leaf) && leaf.equals(working)
          ? working
          : null;
    }
    return Lists.any(plan.operator().inputs(), input -> workTableIn(input) != null)
        ? working
        : null;
  }

  /// Plans an input of a join again, with further predicates.
  PhysicalPlan replan(BoundQuery restricted, RequiredProperties required) {
    replanning++;
    PhysicalPlan plan = optimize(restricted, required);
    replanning--;
    return plan;
  }

  BoundQuery rewrite(BoundQuery query) {
    return rewriter.rewrite(query);
  }

  /// Rewrites a query and plans it.
  PhysicalPlan optimize(BoundQuery query, RequiredProperties required) {
    return plan(rewrite(query), required);
  }

  PhysicalPlan plan(BoundQuery node, RequiredProperties required) {
    plannedNodes++;
    context.checkCancelled();
    BoundQuery postponed =
        node instanceof BoundQuery.Sort sort && required.rowsMax() < RequiredProperties.ALL
            ? PostponeProjection.postponed(sort, true)
            : null;
    if (postponed != null) {
      return plan(postponed, required);
    }
    PhysicalPlan locked = new LockPlanner(this).plan(node, required);
    if (locked != null) {
      return locked;
    }
    return switch (node) {
      case BoundQuery.SingleRow _,
          BoundQuery.Rows _,
          BoundQuery.FunctionScan _,
          BoundQuery.TransitionTable _,
          BoundQuery.WorkTable _,
          BoundQuery.DmlCte _ ->
          of(new PhysicalOperator.Source(node), node, required, Cost.ZERO);
      case BoundQuery.Scan scan -> new ScanPlanner(this, scan).plan(List.of(), required);
      case Filter filter -> new FilterPlanner(this).plan(filter, required);
      case BoundQuery.Barrier barrier -> plan(barrier.input(), required);
      case Project project -> new ProjectPlanner(this).plan(project, List.of(), required);
      case Join join -> new JoinPlanner(this).plan(join, required);
      case Group group -> new AggregatePlanner(this).plan(withoutUnusedJoins(group), required);
      case BoundQuery.GroupingSets group -> new AggregatePlanner(this).plan(group, required);
      case BoundQuery.Distinct distinct -> new AggregatePlanner(this).plan(distinct, required);
      case BoundQuery.DistinctOn distinct -> distinctOn(distinct, required);
      case BoundQuery.Windows windows -> windows(windows, required);
      case BoundQuery.Sort sort -> sort(sort, required);
      case BoundQuery.Limit limit -> limit(limit, required);
      case BoundQuery.SetOperation set -> setOperation(set, required);
      case BoundQuery.CommonTable table -> commonTable(table, required);
      case BoundQuery.Recursion recursion -> recursion(recursion, required);
    };
  }

  /// Returns an unordered plan that implements a logical node with the given operator.
  ///
  /// @param cost the cost, excluding that of passing the rows on
  PhysicalPlan of(
      PhysicalOperator operator, BoundQuery node, RequiredProperties required, Cost cost) {
    double rows = estimator().of(node).rows();
    return new PhysicalPlan(
        operator,
        node.columns(),
        rows,
        CostModel.width(node.columns(), required.needed()),
        cost.plus(rows * CostModel.ROW),
        false);
  }

  /// Plans exactly the first rows of a node, in order.
  PhysicalPlan firstRows(BoundQuery node, BitSet needed, TopN topN) {
    PhysicalPlan input =
        plan(
            node,
            RequiredProperties.of(needed).ordered(topN.keys()).limited(topN.count()).ranked(topN));
    return input.sorted()
        ? limited(input, new LimitBounds(0, topN.count()))
        : sorted(input, topN.keys(), topN.count());
  }

  static PhysicalPlan limited(PhysicalPlan input, LimitBounds bounds) {
    return input
        .under(new PhysicalOperator.Limit(input, bounds))
        .estimated(
            Math.min((double) bounds.count(), input.rows() - bounds.offset()),
            input.cost().fraction(bounds.end() / input.rows()));
  }

  private static PhysicalPlan sorted(PhysicalPlan input, List<SortKey> keys, long rowsMax) {
    return input
        .under(new PhysicalOperator.Sort(input, keys, rowsMax))
        .estimated(
            Math.min(input.rows(), (double) rowsMax),
            input.cost().plus(CostModel.sort(input.rows(), (double) rowsMax)).blocking());
  }

  static PhysicalPlan rearranged(PhysicalPlan input, IntStream order) {
    List<Integer> places = order.boxed().toList();
    return new PhysicalPlan(
        new PhysicalOperator.Rearrange(input, places),
        Lists.map(places, input.columns()::get),
        input.rows(),
        input.width(),
        input.cost(),
        input.sorted());
  }

  /// Eliminates joins before the aggregation is planned, so that shards can evaluate what remains.
  private Group withoutUnusedJoins(Group group) {
    BoundQuery input =
        new EliminateOuterJoin(context)
            .apply(group.input(), Conjuncts.columns(QueryParts.expressions(group)));
    return input == null
        ? group
        : new Group(input, group.columns(), group.keys(), group.aggregates());
  }

  private PhysicalPlan sort(BoundQuery.Sort sort, RequiredProperties required) {
    boolean same = required.order().isEmpty() || required.order().equals(sort.keys());
    RequiredProperties below = (same ? required : required.beforeFilter()).ordered(sort.keys());
    // Any number of candidates may turn out to be deleted or changed when they are locked.
    long kept =
        LockPlan.reaches(sort, RowLock::deferred) ? RequiredProperties.ALL : below.rowsMax();
    PhysicalPlan input =
        plan(
            sort.input(),
            below.ranked(kept < Batch.ROWS ? new TopN(sort.keys(), (int) kept) : null));
    PhysicalPlan rows =
        (input.sorted() ? input : sorted(input, sort.keys(), kept)).withSorted(same);
    int width = sort.columns().size();
    return width == rows.columns().size() ? rows : rearranged(rows, IntStream.range(0, width));
  }

  private PhysicalPlan limit(BoundQuery.Limit limit, RequiredProperties required) {
    LimitBounds bounds = LimitBounds.of(limit, context::limit);
    PhysicalPlan input =
        plan(
            limit.input(),
            required
                .unordered(required.needed())
                .limited(bounds == null ? RequiredProperties.ALL : bounds.end()));
    return (bounds == null
            ? input.under(new PhysicalOperator.DeferredLimit(input, limit, required.needed()))
            : limited(SkippedRows.announce(input, bounds.offset()), bounds))
        .withSorted(false);
  }

  private PhysicalPlan distinctOn(BoundQuery.DistinctOn distinct, RequiredProperties required) {
    // The binder has put a sort by the keys below it.
    PhysicalPlan input =
        plan(distinct.input(), required.unordered(RequiredProperties.all(distinct).needed()));
    List<SortKey> keys =
        Lists.map(
            distinct.keys(), key -> new SortKey(Conjuncts.column(distinct, key), false, false));
    return of(new PhysicalOperator.Unique(input, keys), distinct, required, input.cost());
  }

  private PhysicalPlan windows(BoundQuery.Windows windows, RequiredProperties required) {
    BitSet passed = required.needed().get(0, windows.input().columns().size());
    PhysicalPlan input =
        plan(windows.input(), RequiredProperties.of(passed).reading(windows.calls()));
    return of(
        new PhysicalOperator.Window(input, windows),
        windows,
        required,
        input.cost().plus(CostModel.sort(input.rows())).blocking());
  }

  private PhysicalPlan setOperation(BoundQuery.SetOperation set, RequiredProperties required) {
    boolean union = set.operator() == Query.SetOperator.UNION;
    boolean appends = union && set.all();
    RequiredProperties below =
        required.unordered((appends ? required : RequiredProperties.all(set)).needed());
    TopN topN = appends ? required.rankingWithin(0, set.columns().size()) : null;
    PhysicalPlan left =
        topN == null ? plan(set.left(), below) : firstRows(set.left(), below.needed(), topN);
    PhysicalPlan right =
        topN == null ? plan(set.right(), below) : firstRows(set.right(), below.needed(), topN);
    double rows = left.rows() + right.rows();
    Cost cost = left.cost().plus(right.cost()).plus(appends ? 0 : rows * CostModel.HASH_INSERT);
    if (!union) {
      return of(
          new PhysicalOperator.SetOperation(
              left, right, set.operator() == Query.SetOperator.INTERSECT, set.all()),
          set,
          required,
          cost);
    }
    PhysicalPlan both =
        new PhysicalPlan(
            new PhysicalOperator.Append(List.of(left, right)),
            set.columns(),
            rows,
            left.width(),
            cost,
            false);
    return appends ? both : both.under(new PhysicalOperator.Distinct(both));
  }

  private PhysicalPlan commonTable(BoundQuery.CommonTable table, RequiredProperties required) {
    BoundQuery.CommonTable.Definition definition = table.definition();
    BoundQuery query = definition.query();
    if (query instanceof BoundQuery.DmlCte) {
      return plan(query, required);
    }
    boolean effects = DeterminismAnalyzer.hasEffects(query);
    boolean correlated = OuterReferences.in(query);
    if (definition.references() > 1 && (effects || !(definition.inlined() || correlated))) {
      return of(new PhysicalOperator.CommonTableScan(definition, null), table, required, Cost.ZERO);
    }
    BitSet needed = (definition.fenced() ? RequiredProperties.all(query) : required).needed();
    PhysicalPlan direct =
        optimize(query, required.unordered(needed).limited(required.rowsWanted(false)))
            .withSorted(false);
    return effects && !correlated
        ? direct.under(new PhysicalOperator.CommonTableScan(definition, direct))
        : direct;
  }

  private PhysicalPlan recursion(BoundQuery.Recursion recursion, RequiredProperties required) {
    PhysicalPlan start = plan(recursion.start(), RequiredProperties.all(recursion));
    BoundQuery.WorkTable outer = working;
    working = recursion.working();
    PhysicalPlan step = plan(recursion.step(), RequiredProperties.all(recursion));
    working = outer;
    return of(
        new PhysicalOperator.RecursiveUnion(start, step, recursion),
        recursion,
        required,
        start.cost().plus(step.cost()));
  }
}
