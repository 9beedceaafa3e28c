package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.join.LateralJoin;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the subqueries of expressions as few times as possible. An uncorrelated subquery runs once.
/// A correlated subquery runs for a whole batch of outer rows if it can. Serves one statement, on
/// its thread.
final class Subplans {
  private static final int ROW_BYTES = 40;

  /// The placeholder outer row of an uncorrelated subquery.
  private static final @Nullable Object[] NO_ROW = {};

  private final Executor executor;
  private final Predicate<BoundQuery> recurring;
  private final IdentityHashMap<BoundQuery, List<@Nullable Object[]>> uncorrelatedResults =
      Maps.fewByIdentity();

  private final IdentityHashMap<BoundQuery, BatchedSubqueryRunner> batched = Maps.fewByIdentity();

  private final IdentityHashMap<BoundQuery, SubqueryMemoizer> memoizers = Maps.fewByIdentity();

  private final IdentityHashMap<BoundQuery, Double> expectedOuterRows = Maps.fewByIdentity();

  /// All result rows of a subquery.
  ///
  /// @param bytes the memory reserved for the rows
  record SubqueryResult(List<@Nullable Object[]> rows, long bytes, MemoryBudget budget) {
    /// Releases the memory reservation and returns the rows, for a caller that needs them only
    /// briefly.
    List<@Nullable Object[]> releaseAndGetRows() {
      budget.release(bytes);
      return rows;
    }
  }

  /// @param recurring whether a query's rows change from round to round of a recursion
  Subplans(Executor executor, Predicate<BoundQuery> recurring) {
    this.executor = executor;
    this.recurring = recurring;
  }

  /// Notes for how many rows an operator is estimated to evaluate its subqueries.
  void expectOuterRows(PhysicalOperator.Unary step) {
    double rows = step.input().rows();
    switch (step) {
      case PhysicalOperator.Project(_, var expressions, _, long wanted) ->
          expect(expressions, Math.min(rows, (double) wanted));
      case PhysicalOperator.Filter(_, var predicates, long wanted) ->
          expect(predicates, Math.min(rows, (double) wanted));
      case PhysicalOperator.LateralJoin(_, var join) -> expectedOuterRows.put(join.right(), rows);
      default -> {}
    }
  }

  private void expect(List<BoundExpression> expressions, double rows) {
    for (BoundExpression each : expressions) {
      if (each instanceof Subquery subquery) {
        expectedOuterRows.put(subquery.query(), rows);
      } else if (!(each instanceof BoundExpression.Conditional)) {
        expect(BoundTrees.children(each), rows);
      } else {
        // Only the first operand is evaluated for all rows.
        expect(BoundTrees.children(each).subList(0, 1), rows);
      }
    }
  }

  /// Returns a function from an outer row's position to the subquery's result rows.
  IntFunction<List<@Nullable Object[]>> rows(
      Subquery subquery, Batch outer, EvaluationContext context) {
    BoundQuery query = subquery.query();
    if (!OuterReferences.in(query)) {
      return _ -> runOnce(subquery, context.within(NO_ROW));
    }
    IntFunction<List<@Nullable Object[]>> rows =
        runBatched(query, exists(subquery), outer, context);
    return rows != null ? rows : rowByRow(subquery, outer, context);
  }

  /// Returns whether a plan opened in this context may be opened again for another outer row.
  @SuppressWarnings("ReferenceEquality") // A real row may have no columns, too.
  static boolean isForEachRow(EvaluationContext context) {
    return !context.outerRows().isEmpty() && context.outerRows().getFirst() != NO_ROW;
  }

  /// Returns whether an uncorrelated subquery has run and its result is cached.
  boolean hasAnswered(Subquery subquery) {
    return uncorrelatedResults.containsKey(subquery.query());
  }

  /// Returns a function that opens a lateral query for an outer row's position.
  IntFunction<BatchSource> lateral(BoundQuery query, Batch outer, EvaluationContext context) {
    IntFunction<List<@Nullable Object[]>> rows = runBatched(query, false, outer, context);
    return rows == null
        ? row ->
            executor.open(
                executor.optimizer().subquery(query, false, context),
                context.within(outer.row(row)))
        : (LateralJoin.Prefetched)
            row -> BatchSource.lazily(() -> Batches.of(rows.apply(row), query.columns()));
  }

  /// Runs a query for all rows of a batch at once; returns null if that is not possible.
  private @Nullable IntFunction<List<@Nullable Object[]>> runBatched(
      BoundQuery query, boolean exists, Batch outer, EvaluationContext context) {
    BatchedSubquery plan = executor.optimizer().batched(query, exists, context);
    return plan == null
        ? null
        : batched
            .computeIfAbsent(
                query,
                _ ->
                    new BatchedSubqueryRunner(
                        executor, plan, expectedOuterRows.getOrDefault(query, 0.0)))
            .rows(outer, context);
  }

  private static boolean exists(Subquery subquery) {
    return subquery.kind() == SubqueryKind.EXISTS;
  }

  private IntFunction<List<@Nullable Object[]>> rowByRow(
      Subquery subquery, Batch outer, EvaluationContext context) {
    SubqueryMemoizer known = memoizers.computeIfAbsent(subquery.query(), SubqueryMemoizer::new);
    return number -> {
      @Nullable Object[] row = outer.row(number);
      return known.rows(row, context, () -> run(subquery, context.within(row)));
    };
  }

  private List<@Nullable Object[]> runOnce(Subquery subquery, EvaluationContext context) {
    List<@Nullable Object[]> known = uncorrelatedResults.get(subquery.query());
    if (known != null) {
      return known;
    }
    SubqueryResult result = run(subquery, context);
    if (recurring.test(subquery.query())) {
      return result.releaseAndGetRows();
    }
    uncorrelatedResults.put(subquery.query(), result.rows());
    return result.rows();
  }

  private SubqueryResult run(Subquery subquery, EvaluationContext context) {
    boolean exists = exists(subquery);
    PhysicalPlan plan = executor.optimizer().subquery(subquery.query(), exists, context);
    MemoryBudget budget = executor.budget();
    List<@Nullable Object[]> rows = new ArrayList<>();
    long bytes = 0;
    try (BatchSource source = executor.open(plan, context)) {
      Batch batch = source.next();
      while (batch != null) {
        // Each row becomes an array of objects.
        bytes += budget.reserve(SizeEstimator.of(batch) + (long) ROW_BYTES * batch.size());
        for (int row = 0; row < batch.size(); row++) {
          rows.add(batch.row(row));
        }
        // A second row is an error, however many follow.
        boolean enough = exists || (subquery.kind() == SubqueryKind.SCALAR && rows.size() > 1);
        batch = enough ? null : source.next();
      }
    }
    return new SubqueryResult(rows, bytes, budget);
  }
}
