package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Column;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.LimitBounds;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.rule.PushAggregateThroughJoin;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Plans grouping and `DISTINCT`.

record AggregatePlanner(Planner planner) {
  /// The approximate number of partial results per group, over all shards and pages.
  private static final double PARTIALS_PER_GROUP = 3;

  PhysicalPlan plan(Group group, RequiredProperties required) {
    PhysicalPlan plan = aggregate(group, required);
    BoundQuery partial =
        planner.explores(RuleName.PUSH_AGGREGATE_THROUGH_JOIN)
            ? PushAggregateThroughJoin.apply(group, planner.estimator())
            : null;
    if (partial != null) {
      plan = plan.orCheaper(planner.optimize(partial, RequiredProperties.of(required.needed())));
    }
    return new PushTopNThroughAggregate(planner).apply(group, group.keys(), plan, required);
  }

  PhysicalPlan plan(BoundQuery.Distinct distinct, RequiredProperties required) {
    PhysicalPlan input =
        planner.plan(
            distinct.input(), required.unordered(RequiredProperties.all(distinct).needed()));
    PhysicalPlan plan =
        planner.of(
            new PhysicalOperator.Distinct(input),
            distinct,
            required,
            input.cost().plus(input.rows() * CostModel.HASH_INSERT));
    return new PushTopNThroughAggregate(planner)
        .apply(
            distinct, LogicalPlans.columns(distinct, 0, distinct.columns().size()), plan, required);
  }

  PhysicalPlan plan(BoundQuery.GroupingSets group, RequiredProperties required) {
    PhysicalPlan input =
        planner.plan(
            group.input(),
            RequiredProperties.of(Conjuncts.columns(group.keys())).reading(group.aggregates()));
    return planner.of(
        new PhysicalOperator.GroupingSets(input, group),
        group,
        required,
        input.cost().plus(input.rows() * group.sets().size() * CostModel.HASH_PROBE).blocking());
  }

  private PhysicalPlan aggregate(Group group, RequiredProperties required) {
    GroupedScan table = GroupedScan.of(group);
    Group grouping =
        table == null
            ? group
            : new Group(table.scan(), group.columns(), table.keys(), table.aggregates());
    PhysicalPlan input =
        table == null
            ? planner.plan(
                group.input(),
                RequiredProperties.of(Conjuncts.columns(group.keys())).reading(group.aggregates()))
            : read(table);
    double groups = planner.estimator().of(group).rows();
    double work =
        GroupStates.streams(group)
            ? input.rows() * CostModel.HASH_PROBE
            : CostModel.sort(input.rows());
    boolean atShards = table != null && input.operator() instanceof PhysicalOperator.Scan;
    if (atShards
        && input.operator() instanceof PhysicalOperator.Scan scan
        && scan.path().costInAnyOrder() < scan.path().cost()) {
      // Groups are sent instead of rows.
      input =
          input.estimated(
              input.rows(), input.cost().plus(-CostModel.transfer(input.rows(), input.width())));
      work = partialAggregation(input.rows(), groups);
      if (scan.path().cost() >= FragmentPlanner.SCANNED_ROWS_MIN
          && Shippable.scan(input) != null
          && Shippable.groups(grouping)
          && !planner.context().profile(scan.access().relation()).table().temporary()) {
        input = input.under(new PhysicalOperator.ShardFragment(input, null));
      }
    }
    return planner
        .of(
            new PhysicalOperator.Aggregate(input, grouping, atShards),
            group,
            required,
            input.cost().plus(work + groups * CostModel.HASH_INSERT).blocking())
        .orCheaper(table == null ? overShardJoins(group, input, required) : null);
  }

  private static double partialAggregation(double rows, double groups) {
    return rows * CostModel.ROW
        + Math.min(rows, groups * PARTIALS_PER_GROUP) * CostModel.PARTIAL_GROUP;
  }

  /// Returns a plan in which the shards join and aggregate partially, or null if they cannot. This
  /// plan may win even when the joins alone are cheaper at the router.
  private @Nullable PhysicalPlan overShardJoins(
      Group group, PhysicalPlan input, RequiredProperties required) {
    List<BoundExpression> expressions = new ArrayList<>(group.keys());
    expressions.addAll(group.aggregates());
    PhysicalPlan joins = input;
    while (joins.operator() instanceof PhysicalOperator.Project project
        && project.predicates().isEmpty()
        && expressions.stream()
            .allMatch(each -> Conjuncts.below(each, project.expressions()) != null)) {
      expressions.replaceAll(each -> Conjuncts.substitute(each, project.expressions()::get));
      joins = project.input();
    }
    PhysicalPlan fragment = planner.fragments().of(joins, joins);
    if (fragment == null) {
      return null;
    }
    int keys = group.keys().size();
    Group partial =
        new Group(
            new BoundQuery.Rows(joins.columns(), List.of()),
            group.columns(),
            List.copyOf(expressions.subList(0, keys)),
            Lists.map(
                expressions.subList(keys, expressions.size()),
                BoundExpression.Aggregate.class::cast));
    if (!Shippable.groups(partial)) {
      return null;
    }
    double groups = planner.estimator().of(group).rows();
    Cost cost =
        fragment
            .cost()
            .plus(
                partialAggregation(fragment.rows(), groups)
                    - CostModel.transfer(fragment.rows(), fragment.width()));
    return planner.of(
        new PhysicalOperator.Aggregate(fragment.estimated(fragment.rows(), cost), partial, true),
        group,
        required,
        cost.plus(groups * CostModel.HASH_INSERT).blocking());
  }

  /// Plans the scan of a table to aggregate. If the only aggregates are `min` and `max`, reading
  /// the ends of indexes suffices.
  private PhysicalPlan read(GroupedScan table) {
    List<PhysicalPlan> ends =
        table.keys().isEmpty()
            ? table.aggregates().stream()
                .map(each -> indexEnd(table, each))
                .filter(Objects::nonNull)
                .toList()
            : List.of();
    if (ends.isEmpty() || ends.size() < table.aggregates().size()) {
      return new FilterPlanner(planner)
          .plain(table.scan(), table.conditions(), RequiredProperties.of(table.needed()));
    }
    return ends.size() == 1
        ? ends.getFirst()
        : ends.getFirst()
            .under(new PhysicalOperator.Append(ends))
            .estimated(
                ends.size(), ends.stream().map(PhysicalPlan::cost).reduce(Cost.ZERO, Cost::plus));
  }

  private @Nullable PhysicalPlan indexEnd(GroupedScan table, BoundExpression.Aggregate aggregate) {
    String name = aggregate.function().builtInName();
    if (!(name.equals("min") || name.equals("max")) || aggregate.filter() != null) {
      return null;
    }
    BoundExpression value = aggregate.arguments().getFirst();
    int index = Comparisons.columnIndex(value);
    if (index < 0 || !Comparisons.keepsEquality(value)) {
      return null;
    }
    Column column = Conjuncts.column(table.scan(), index);
    List<BoundExpression> predicates = new ArrayList<>(table.conditions());
    if (!table.scan().relation().columns().get(index).notNull()) {
      predicates.add(new BoundExpression.IsNull(column.at(), column, true));
    }
    // NULLs are excluded, so either NULL placement of an index will do.
    for (boolean nullsFirst : new boolean[] {false, true}) {
      List<SortKey> order = List.of(new SortKey(column, name.equals("max"), nullsFirst));
      PhysicalPlan scan =
          new ScanPlanner(planner, table.scan())
              .single(
                  predicates,
                  RequiredProperties.of(table.needed())
                      .ordered(order)
                      .limited(1)
                      .ranked(new TopN(order, 1)));
      if (scan.sorted()) {
        return Planner.limited(scan, new LimitBounds(0, 1));
      }
    }
    return null;
  }
}
