package io.halcyon.sql.execute;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.execute.operator.AdaptiveTopNScan;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.FirstPeerGroups;
import io.halcyon.sql.execute.operator.LossyOrder;
import io.halcyon.sql.execute.operator.SortSource;
import io.halcyon.sql.plan.explain.OperatorProfile;
import io.halcyon.sql.plan.logical.PredicateSimplifier;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens the scan of a plan node.
record ScanOperators(Executor executor, PhysicalPlan plan, EvaluationContext context) {
  /// @param groups receives the partial aggregates of shards; null if the rows are not aggregated
  BatchSource open(PhysicalOperator.Scan scan, @Nullable GroupStates groups) {
    RelationDescriptor table = scan.access().relation();
    if (table.kind() == RelationDescriptor.Kind.UNPOPULATED) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "materialized view \"%s\" has not been populated".formatted(table.name()))
          .withHint("Use the REFRESH MATERIALIZED VIEW command.");
    }
    PhysicalOperator.Scan fallback = scan.fallback();
    if (fallback != null && scan.topN() != null) {
      return presorted(scan, scan.topN(), fallback);
    }
    if (fallback != null) {
      return scan.lossyOrder().isEmpty()
              || PhysicalOperator.Scan.readsNoRowLate(table, scan.lossyOrder())
          ? adaptive(scan, fallback)
          : BatchSources.lazily(() -> inTwoPasses(scan, fallback));
    }
    // The bounds may depend on a subquery, which must not run unless rows are requested, or on a
    // setting that earlier rows change.
    boolean waits =
        executor.callOrder().changesSettings()
            || Lists.any(scan.access().conditions(), each -> BoundTrees.has(each, Subquery.class));
    return corrected(
        widened(waits ? BatchSources.lazily(() -> read(scan, groups)) : read(scan, groups), scan),
        scan);
  }

  private BatchSource read(PhysicalOperator.Scan scan, @Nullable GroupStates groups) {
    Tables tables = executor.tables();
    return withOperands(
        scan.access(),
        (access, bound) -> {
          if (groups != null) {
            return tables.openGrouped(access, scan.path(), groups, bound);
          }
          return scan.topN() == null
              ? tables.open(access, scan.path(), bound)
              : tables.openRanked(access, scan.path(), scan.topN(), bound);
        });
  }

  /// Opens a read with the values of this execution, in its predicates or in its context.
  private BatchSource withOperands(
      TableAccess planned, BiFunction<TableAccess, EvaluationContext, BatchSource> reader) {
    ScanOperands operands =
        context.executorState().isActive() && !planned.relation().kind().computed()
            ? ScanOperands.of(planned, context.executorState())
            : null;
    return operands == null || operands.access() == null
        ? reader.apply(withValues(planned), context)
        : reader.apply(operands.access(), operands.bind(context));
  }

  /// Returns the cost of a fallback scan for this execution, which a generic plan does not know.
  private double costOf(PhysicalOperator.Scan fallback) {
    AccessPath planned = fallback.path();
    List<BoundExpression> conditions = fallback.access().conditions();
    boolean open =
        Lists.any(conditions, PredicateSimplifier::variesByExecution)
            && UserCalls.in(conditions).isEmpty();
    return !open
        ? planned.costInAnyOrder()
        : AccessPathEnumerator.paths(
                executor.tables(), withValues(fallback.access()), context.session())
            .stream()
            .filter(path -> path.index() == planned.index())
            .mapToDouble(AccessPath::costInAnyOrder)
            .min()
            .orElse(planned.costInAnyOrder());
  }

  private BatchSource adaptive(PhysicalOperator.Scan ordered, PhysicalOperator.Scan fallback) {
    TopN topN = Objects.requireNonNull(fallback.topN());
    return AdaptiveTopNScan.open(
        topN.count(),
        () -> costOf(fallback),
        shouldContinue -> corrected(openWhile(ordered, shouldContinue), ordered),
        () -> {
          executor.report(plan, OperatorProfile::fellBack);
          return sorted(open(fallback, null), topN.keys(), topN.count());
        });
  }

  /// Opens a scan in the order of a top-N's leading keys. It may fall back until its last row,
  /// since any number of rows may be peers.
  private BatchSource presorted(
      PhysicalOperator.Scan ordered, TopN leading, PhysicalOperator.Scan fallback) {
    return AdaptiveTopNScan.open(
        Integer.MAX_VALUE,
        () -> costOf(fallback),
        shouldContinue ->
            new FirstPeerGroups(
                openWhile(ordered, shouldContinue),
                leading.keys(),
                plan.columns().size(),
                rows -> rows >= leading.count(),
                context),
        () -> {
          executor.report(plan, OperatorProfile::fellBack);
          return open(fallback, null);
        });
  }

  private BatchSource openWhile(PhysicalOperator.Scan ordered, DoublePredicate shouldContinue) {
    return widened(
        withOperands(
            ordered.access(),
            (access, bound) ->
                executor.tables().openWhile(access, ordered.path(), shouldContinue, bound)),
        ordered);
  }

  private BatchSource sorted(BatchSource rows, List<SortKey> keys, long rowsMax) {
    return new SortSource(
        rows, plan.columns(), keys, plan.columns().size(), rowsMax, executor.memory(plan));
  }

  private BatchSource corrected(BatchSource rows, PhysicalOperator.Scan scan) {
    List<SortKey> order = scan.lossyOrder();
    return order.isEmpty()
        ? rows
        : new LossyOrder(rows, order, rest -> sorted(rest, order, scan.access().rowsMax()));
  }

  /// Finds the first rows in a lossy order. Any rows of that number bound them, and those that the
  /// index has first do so closely. The second pass sorts the rows within that bound.
  private BatchSource inTwoPasses(PhysicalOperator.Scan ordered, PhysicalOperator.Scan fallback) {
    TopN topN = Objects.requireNonNull(fallback.topN());
    TableAccess all = fallback.access();
    BoundExpression bound = null;
    if (all.conditions().stream().allMatch(DeterminismAnalyzer::isDeterministic)) {
      try (BatchSource first =
          openWhile(ordered, AdaptiveTopNScan.whileCheaper(() -> costOf(fallback)))) {
        bound = LossyOrder.bound(first, ordered.lossyOrder().getFirst(), topN.count());
      }
    }
    PhysicalOperator.Scan second = fallback;
    if (bound != null) {
      // An index is bounded by the first predicate that fits.
      List<BoundExpression> conditions =
          Stream.concat(Stream.of(bound), all.conditions().stream()).toList();
      second =
          new PhysicalOperator.Scan(
              new TableAccess(all.relation(), all.columns(), conditions, all.rowsMax(), null),
              ordered.path().inAnyOrder(),
              List.of(),
              topN);
    }
    return sorted(open(second, null), topN.keys(), topN.count());
  }

  /// Evaluates once the values that planning left open: parameters, settings and user-defined
  /// stable functions.
  TableAccess withValues(TableAccess access) {
    if (access.relation().kind().computed()) {
      return access;
    }
    PredicateSimplifier simplifier =
        new PredicateSimplifier(each ->
            PredicateSimplifier.isRowIndependent(each)
                ? PredicateSimplifier.evaluate(each, context)
                : null);
    List<BoundExpression> predicates = new ArrayList<>(access.conditions().size());
    for (BoundExpression planned : access.conditions()) {
      List<BoundExpression> simplified = simplifier.simplify(planned);
      if (simplified == null) {
        return new TableAccess(access.relation(), access.columns(), List.of(), 0, access.lock());
      }
      boolean comparison = Comparison.of(planned) != null;
      for (BoundExpression each : simplified) {
        // A bound that the plan does not know could change the order of the rows.
        predicates.add(
            comparison || Comparison.of(each) == null
                ? each
                : new BoundExpression.IsTruth(each.at(), each, true, false));
      }
    }
    return new TableAccess(
        access.relation(), access.columns(), predicates, access.rowsMax(), access.lock());
  }

  private BatchSource widened(BatchSource rows, PhysicalOperator.Scan scan) {
    return BatchSources.widened(rows, scan.access().columns(), plan.columns());
  }
}
