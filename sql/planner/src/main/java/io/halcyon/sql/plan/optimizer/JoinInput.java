package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.plan.estimate.Estimate;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.Binding;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One input of a join, with a cache of its restricted plans. Used for one plan only.

final class JoinInput {
  private final PhysicalPlan plan;
  private final Estimate estimate;
  private final @Nullable BoundQuery node;
  private final BitSet needed;
  private final Map<Map.Entry<List<Shape>, Keys>, Restricted> restricted = new HashMap<>();

  private record Shape(BoundExpression column, int arrayType) {}

  /// What a restricted plan is for.
  ///
  /// @param values the expected number of values for each key
  /// @param tuples the expected number of their combinations
  /// @param byIndex false to check the keys on each row even if an index covers them
  /// @param rowsEach how many rows are needed for each combination
  record Keys(List<Integer> values, int tuples, boolean byIndex, long rowsEach) {}

  /// A plan for the rows whose keys are in some arrays.
  record Restricted(PhysicalPlan plan, List<RuntimeValue> arrays) {
    List<Binding> bindings(List<JoinKey> keys) {
      return IntStream.range(0, keys.size())
          .mapToObj(i -> new Binding(arrays.get(i), Binding.Summary.VALUES, keys.get(i).left()))
          .toList();
    }
  }

  private JoinInput(
      PhysicalPlan plan, Estimate estimate, @Nullable BoundQuery node, BitSet needed) {
    this.plan = plan;
    this.estimate = estimate.withRows(plan.rows());
    this.node = node;
    this.needed = needed;
  }

  static JoinInput of(Planner planner, BoundQuery node, RequiredProperties required) {
    boolean restrictable = LogicalPlans.isTable(node) || DeterminismAnalyzer.isDeterministic(node);
    return new JoinInput(
        planner.plan(node, required),
        planner.estimator().of(node),
        restrictable ? node : null,
        required.needed());
  }

  /// Returns an input that has only one plan.
  static JoinInput fixed(PhysicalPlan plan, Estimate estimate) {
    return new JoinInput(plan, estimate, null, new BitSet());
  }

  PhysicalPlan plan() {
    return plan;
  }

  Estimate estimate() {
    return estimate;
  }

  boolean isTable() {
    return node != null && LogicalPlans.isTable(node);
  }

  /// Returns the logical plan if it {@link #isTable}; otherwise null.
  @Nullable BoundQuery table() {
    return isTable() ? node : null;
  }

  /// Returns whether the input is a table with an index on an expression.
  boolean hasIndexOn(Planner planner, BoundExpression key) {
    BoundQuery table = table();
    return table != null && planner.context().hasKeyPart(LogicalPlans.table(table).relation(), key);
  }

  /// Returns whether every execution within a statement has the same rows.
  boolean isDeterministic() {
    return node != null && DeterminismAnalyzer.isDeterministic(node);
  }

  boolean locks() {
    return node != null && ScanSearch.any(node, scan -> scan.lock() != null);
  }

  /// Returns whether a rule may replan this input with additional predicates.
  boolean allows(Planner planner, RuleName rule) {
    return node != null
        && (isTable()
            ? planner.context().isEnabled(rule)
            : planner.explores(rule) && !(planner.isReplanning() && hasJoin(node)));
  }

  private static boolean hasJoin(BoundQuery node) {
    return node instanceof BoundQuery.Join
        || Lists.any(LogicalPlans.inputs(node), JoinInput::hasJoin);
  }

  PhysicalPlan filtered(Planner planner, List<BoundExpression> predicates) {
    return filtered(planner, predicates, RequiredProperties.ALL);
  }

  private PhysicalPlan filtered(Planner planner, List<BoundExpression> predicates, long rowsEach) {
    return planner.replan(
        LogicalPlans.filter(Objects.requireNonNull(node), predicates),
        RequiredProperties.of(needed).limitedForEachKey(rowsEach));
  }

  /// Returns a plan that reads a table along an index on a key; null if there is none.
  @Nullable PhysicalPlan ascending(Planner planner, BoundExpression key) {
    PhysicalPlan ordered =
        node != null && isTable() && Comparisons.isColumn(key)
            ? planner.plan(
                node,
                RequiredProperties.of(needed).ordered(List.of(new SortKey(key, false, false))))
            : null;
    return ordered != null && ordered.sorted() ? ordered : null;
  }

  Restricted restricted(Planner planner, List<JoinKey> keys, Keys wanted) {
    List<Shape> shapes = Lists.map(keys, key -> new Shape(key.right(), key.arrayType().oid()));
    return restricted.computeIfAbsent(
        Map.entry(shapes, wanted),
        _ -> {
          PlanningContext context = planner.context();
          KeyTuples tuples = wanted.byIndex ? context.keyTuples(keys.size(), wanted.tuples) : null;
          List<RuntimeValue> arrays = new ArrayList<>();
          List<BoundExpression> predicates = new ArrayList<>();
          for (JoinKey key : keys) {
            arrays.add(
                context.runtimeValue(key.arrayType(), wanted.values.get(arrays.size()), tuples));
            BoundExpression among = key.restriction(arrays.getLast());
            predicates.add(
                wanted.byIndex
                    ? among
                    : new BoundExpression.IsTruth(among.at(), among, true, false));
          }
          return new Restricted(filtered(planner, predicates, wanted.rowsEach), arrays);
        });
  }

  /// Returns whether runtime values bound all that a plan reads, so that it may run for each batch.
  static boolean seeks(PhysicalPlan plan) {
    return isBounded(plan, bound -> BoundTrees.has(bound, RuntimeValue.class));
  }

  /// Returns whether each scan of a plan has a bound of some kind.
  static boolean isBounded(PhysicalPlan plan, Predicate<BoundExpression> kind) {
    return switch (plan.operator()) {
      case PhysicalOperator.Scan scan -> Lists.any(scan.bounds(), kind);
      case PhysicalOperator other ->
          !other.inputs().isEmpty()
              && other.inputs().stream().allMatch(input -> isBounded(input, kind));
    };
  }
}
