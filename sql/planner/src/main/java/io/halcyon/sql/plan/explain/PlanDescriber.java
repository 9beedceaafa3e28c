package io.halcyon.sql.plan.explain;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.optimizer.Optimizer;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.Binding;
import io.halcyon.sql.plan.physical.JoinCondition;
import io.halcyon.sql.plan.physical.JoinSearch;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.physical.Restriction;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Turns physical plans into the nodes that `EXPLAIN` prints. As in PostgreSQL, projections and
/// filters are part of the node below them. The fallback of an adaptive operator is shown if it has
/// run. One instance per statement.

public final class PlanDescriber {
  private final Optimizer optimizer;
  private final ExecutionProfile profile;
  private final EvaluationContext context;
  private final Set<BoundQuery> described = Collections.newSetFromMap(new IdentityHashMap<>());
  private int subPlans;

  /// @param optimizer the optimizer that the statement's executor uses
  public PlanDescriber(Optimizer optimizer, ExecutionProfile profile, EvaluationContext context) {
    this.optimizer = optimizer;
    this.profile = profile;
    this.context = context;
  }

  public PlanNode describe(PhysicalPlan plan) {
    return switch (plan.operator()) {
      case PhysicalOperator.Source(var leaf) ->
          source(plan, leaf).over(subPlans(QueryParts.expressions(leaf)));
      case PhysicalOperator.Scan scan -> scan(plan, scan);
      case PhysicalOperator.IndexUnion union ->
          node("Index Union on " + union.table().name(), plan);
      case PhysicalOperator.Append _ -> node("Append", plan);
      case PhysicalOperator.Filter filter -> filtered(plan, filter.input(), filter.predicates());
      case PhysicalOperator.Project project ->
          filtered(plan, project.input(), project.predicates())
              .over(subPlans(project.expressions()));
      case PhysicalOperator.Rearrange step -> describe(step.input());
      case PhysicalOperator.TopNJoin step -> describe(step.input());
      case PhysicalOperator.TopNDriver step ->
          filtered(plan, step.input(), List.of())
              .with("Stop After", List.of(step.count() + " joined rows"));
      case PhysicalOperator.TopNGroups groups ->
          node(
              "Top-N Groups",
              plan,
              Stream.concat(
                      thoseRun(groups.probes()).stream(),
                      thoseRun(List.of(groups.input(), groups.fallback())).stream())
                  .toList());
      case PhysicalOperator.Aggregate(var input, var group, boolean atShards) ->
          node(
                  group.keys().isEmpty()
                      ? "Aggregate"
                      : GroupStates.streams(group) ? "HashAggregate" : "GroupAggregate",
                  plan)
              .with("Group Key", texts(group.keys(), ColumnLabels.of(input)))
              .withIf(
                  atShards
                      && input.operator() instanceof PhysicalOperator.ShardFragment
                      && !profile.of(input).hasFallenBack(),
                  "Partial Aggregation",
                  "at shards")
              .over(subPlans(QueryParts.expressions(group)));
      case PhysicalOperator.GroupingSets(var input, var group) ->
          node("MixedAggregate", plan)
              .with("Group Key", texts(group.keys(), ColumnLabels.of(input)))
              .with("Grouping Sets", List.of(String.valueOf(group.sets().size())))
              .over(subPlans(QueryParts.expressions(group)));
      case PhysicalOperator.Window window ->
          node("WindowAgg", plan).over(subPlans(QueryParts.expressions(window.windows())));
      case PhysicalOperator.Sort sort ->
          node(sort.rowsMax() < Batch.ROWS ? "Top-N Sort" : "Sort", plan)
              .with("Sort Key", Lists.map(sort.keys(), key -> sortKey(key, sort.input())));
      case PhysicalOperator.Distinct _ -> node("HashAggregate", plan);
      case PhysicalOperator.Unique _ -> node("Unique", plan);
      case PhysicalOperator.Limit _ -> node("Limit", plan);
      case PhysicalOperator.DeferredLimit limit ->
          Optional.ofNullable(profile.of(plan).replacement())
              .map(this::describe)
              .orElseGet(() -> node("Limit", plan))
              .with("Planned", List.of("when its bounds are known"))
              .over(subPlans(QueryParts.expressions(limit.limit())));
      case PhysicalOperator.SetOperation set ->
          node(
              "HashSetOp " + (set.intersect() ? "Intersect" : "Except") + (set.all() ? " All" : ""),
              plan);
      case PhysicalOperator.CommonTableScan scan -> commonTable(plan, scan);
      case PhysicalOperator.RecursiveUnion _ -> node("Recursive Union", plan);
      case PhysicalOperator.Lock _ -> node("LockRows", plan);
      case PhysicalOperator.HashJoin join -> hashJoin(plan, join);
      case PhysicalOperator.ShardFragment fragment -> fragment(plan, fragment);
      case PhysicalOperator.ShardJoin(var join, boolean colocated) ->
          condition(
              node(join.kind().named(colocated ? "Colocated Join" : "Broadcast Join"), plan),
              "Hash Cond",
              join,
              join.condition());
      case PhysicalOperator.MergeJoin join ->
          condition(
              node(join.kind().named("Merge Join"), plan), "Merge Cond", join, join.condition());
      case PhysicalOperator.LateralJoin(var left, var join) ->
          node(JoinKind.of(join.kind()).named("Nested Loop"), plan)
              .with("Join Filter", texts(Conjuncts.of(join.condition()), ColumnLabels.of(plan)))
              .over(subquery(join.right(), false, left.rows()));
    };
  }

  private PlanNode node(String name, PhysicalPlan plan) {
    return node(name, plan, plan.operator().inputs());
  }

  private PlanNode node(String name, PhysicalPlan plan, List<PhysicalPlan> inputs) {
    OperatorProfile actual = profile.of(plan);
    return new PlanNode(name, plan, actual, Map.of(), Lists.map(inputs, this::describe))
        .withIf(
            actual.spilledBytes() > 0, "Disk", Math.ceilDiv(actual.spilledBytes(), 1024) + "kB");
  }

  /// Returns the alternatives that have run; the first if none has.
  private List<PhysicalPlan> thoseRun(List<PhysicalPlan> alternatives) {
    List<PhysicalPlan> run = Lists.filter(alternatives, profile::hasRun);
    return run.isEmpty() ? List.of(alternatives.getFirst()) : run;
  }

  private PlanNode filtered(
      PhysicalPlan plan, PhysicalPlan input, List<BoundExpression> predicates) {
    PlanNode below = describe(input);
    return new PlanNode(below.name(), plan, profile.of(plan), below.details(), below.inputs())
        .with("Filter", texts(predicates, ColumnLabels.of(plan)))
        .over(subPlans(predicates));
  }

  private PlanNode source(PhysicalPlan plan, BoundQuery leaf) {
    return switch (leaf) {
      case BoundQuery.Rows _ -> node("Values Scan", plan);
      case BoundQuery.FunctionScan scan ->
          node("Function Scan", plan)
              .with("Function Call", texts(scan.calls(), ColumnLabels.of(plan)));
      case BoundQuery.DmlCte changed -> node("CTE Scan on " + changed.name(), plan);
      case BoundQuery.TransitionTable _ -> node("Named Tuplestore Scan", plan);
      case BoundQuery.WorkTable _ -> node("WorkTable Scan", plan);
      default -> node("Result", plan);
    };
  }

  private PlanNode scan(PhysicalPlan plan, PhysicalOperator.Scan scan) {
    TableAccess access = scan.access();
    PlanNode node =
        node(scan.path().name() + " on " + access.relation().name(), plan)
            .with("Index Cond", texts(scan.bounds(), ColumnLabels.of(plan)))
            .with(
                "Filter",
                texts(
                    Lists.filter(access.conditions(), each -> !scan.bounds().contains(each)),
                    ColumnLabels.of(plan)))
            .withIf(
                !access.relation().kind().computed(),
                "Shards",
                scan.path().oneShard() ? "one" : "all")
            .withIf(scan.path().reverse(), "Direction", "Backward");
    if (!access.relation().kind().computed()) {
      node = node.with("Placement", List.of(optimizer.placement(access.relation())));
    }
    RowLock lock = access.lock();
    if (lock != null) {
      node = node.withIf(!lock.namedOnly(), "Lock", lock.words());
    }
    PhysicalOperator.Scan fallback = scan.fallback();
    if (fallback != null) {
      node =
          node.withIf(
              profile.of(plan).hasFallenBack(),
              "Given Up For",
              fallback.path().name() + " and Top-N Sort");
    }
    return node.over(subPlans(access.conditions()));
  }

  private PlanNode commonTable(PhysicalPlan plan, PhysicalOperator.CommonTableScan scan) {
    PhysicalPlan direct = scan.direct();
    if (direct != null && (profile.hasRun(direct) || !profile.hasRun(plan))) {
      return describe(direct);
    }
    BoundQuery query = scan.table().query();
    return node(
        "CTE Scan",
        plan,
        described.add(query) ? List.of(optimizer.subquery(query, false, context)) : List.of());
  }

  private PlanNode fragment(PhysicalPlan plan, PhysicalOperator.ShardFragment fragment) {
    OperatorProfile actual = profile.of(plan);
    PhysicalPlan fallback = actual.hasFallenBack() ? fragment.fallback() : null;
    return node("Shard Fragment", plan, List.of(fallback == null ? fragment.input() : fallback))
        .withIf(fallback != null, "Given Up For", "Join at Router")
        .withIf(
            actual.unjoinedRows() > 0,
            "Rows Joined at Router",
            String.valueOf(actual.unjoinedRows()));
  }

  private PlanNode hashJoin(PhysicalPlan plan, PhysicalOperator.HashJoin join) {
    Restriction restriction = join.restriction();
    JoinSearch search = join.condition().search();
    boolean lookup = restriction != null && restriction.isLookup();
    String keyless = search == null ? "Nested Loop" : search.method();
    String method =
        lookup ? "Lookup Join" : join.condition().keys().isEmpty() ? keyless : "Hash Join";
    PlanNode node =
        condition(
            node(join.kind().named(method), plan),
            lookup ? "Lookup Cond" : "Hash Cond",
            join,
            join.condition());
    if (restriction != null && !lookup) {
      node =
          node.with(
              "Runtime Filter",
              texts(
                  Lists.map(restriction.bindings(), Binding::source),
                  ColumnLabels.of(join.left())));
    }
    return restriction != null && profile.hasRun(join.right())
        ? node.with("Given Up For", List.of(lookup ? "Hash Join" : "Unfiltered Input"))
            .over(List.of(describe(join.right())))
        : node;
  }

  private PlanNode condition(
      PlanNode node, String label, PhysicalOperator.Binary join, JoinCondition condition) {
    IntFunction<String> columns = ColumnLabels.of(join.left(), join.right());
    return node.with(label, texts(condition.equalities(), columns))
        .with("Join Filter", texts(condition.residual(), columns))
        .over(subPlans(condition.residual()));
  }

  /// Describes the subqueries of expressions, except those that were described before.
  public List<PlanNode> subPlans(List<BoundExpression> expressions) {
    List<PlanNode> nodes = new ArrayList<>();
    for (BoundExpression expression : expressions) {
      if (expression instanceof Subquery subquery && described.add(subquery.query())) {
        subPlans++;
        nodes.add(
            PlanNode.heading(
                "SubPlan " + subPlans,
                subquery(subquery.query(), subquery.kind() == SubqueryKind.EXISTS, Batch.ROWS)));
      }
      nodes.addAll(subPlans(BoundTrees.children(expression)));
    }
    return nodes;
  }

  /// @param outerRows decides which alternative is shown if none has run
  private List<PlanNode> subquery(BoundQuery query, boolean exists, double outerRows) {
    PhysicalPlan single = optimizer.subquery(query, exists, context);
    BatchedSubquery batched = optimizer.batched(query, exists, context);
    List<PhysicalPlan> alternatives =
        switch (batched) {
          case null -> List.of(single);
          case BatchedSubquery.ByKeys keyed -> List.of(keyed.restricted(), keyed.whole(), single);
          case BatchedSubquery.ByJoin joined ->
              outerRows < joined.outerRowsMin() && !profile.hasRun(joined.plan())
                  ? List.of(single)
                  : List.of(joined.plan(), single);
        };
    List<PlanNode> nodes = new ArrayList<>(Lists.map(thoseRun(alternatives), this::describe));
    if (batched instanceof BatchedSubquery.ByKeys keyed) {
      nodes.addAll(subPlans(keyed.keys()));
    }
    return nodes;
  }

  private List<String> texts(List<BoundExpression> expressions, IntFunction<String> columns) {
    return Lists.map(expressions, each -> ExpressionText.of(withParameters(each), columns));
  }

  private BoundExpression withParameters(BoundExpression expression) {
    if (optimizer.leavesParametersOpen()) {
      return expression;
    }
    return expression instanceof BoundExpression.Parameter
        ? Folding.fold(expression, context)
        : BoundTrees.replaceChildren(expression, this::withParameters);
  }

  private static String sortKey(SortKey key, PhysicalPlan input) {
    String nulls =
        key.nullsFirst() == key.descending()
            ? ""
            : key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST";
    return ColumnLabels.source(input, RowOrder.column(key))
        + (key.descending() ? " DESC" : "")
        + nulls;
  }
}
