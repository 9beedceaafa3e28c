package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.access.TableMetadata;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.logical.Environment;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Supplies the plans for one execution of a statement. A query or subquery is planned on first use
/// and keeps that plan for the whole execution, so `EXPLAIN` and the executor see the same plan.
/// Owned by the statement's thread.
public final class Optimizer {
  private final TableMetadata tables;
  private final long memoryBytes;
  private final PlanCache cache;
  private final Map<PlanCache.Key, Optional<?>> plans = new HashMap<>(4);
  private @Nullable List<@Nullable Object> parameters;

  public Optimizer(TableMetadata tables, long memoryBytes, PlanCache cache) {
    this.tables = tables;
    this.memoryBytes = memoryBytes;
    this.cache = cache;
  }

  /// Returns the plan of a statement's query, or of the source of its DML.
  public PhysicalPlan statement(BoundQuery query, EvaluationContext context) {
    return (PhysicalPlan)
        find(
                new PlanCache.Key(query, PlanCache.Use.ROWS),
                true,
                context,
                planner ->
                    Optional.of(
                        planner
                            .subqueries()
                            .addedTo(planner.optimize(query, RequiredProperties.all(query)))))
            .orElseThrow();
  }

  /// Returns the plan of a `WITH` query, or of a subquery for one outer row.
  ///
  /// @param exists whether only the existence of rows matters
  public PhysicalPlan subquery(BoundQuery query, boolean exists, EvaluationContext context) {
    PlanCache.Key key =
        new PlanCache.Key(query, exists ? PlanCache.Use.EXISTENCE : PlanCache.Use.ROWS);
    return (PhysicalPlan)
        find(
                key,
                false,
                context,
                planner -> Optional.of(new SubqueryPlanner(planner).forOneRow(query, exists)))
            .orElseThrow();
  }

  /// Returns the batched plan of a subquery, or null if the subquery must run once per outer row.
  public @Nullable BatchedSubquery batched(
      BoundQuery query, boolean exists, EvaluationContext context) {
    PlanCache.Key key =
        new PlanCache.Key(
            query, exists ? PlanCache.Use.BATCHED_EXISTENCE : PlanCache.Use.BATCHED_ROWS);
    return (BatchedSubquery)
        find(
                key,
                false,
                context,
                planner -> Optional.ofNullable(new SubqueryPlanner(planner).batched(query, exists)))
            .orElse(null);
  }

  /// Plans a query that was built during execution, without caching the plan.
  public PhysicalPlan once(BoundQuery query, BitSet needed, EvaluationContext context) {
    return new Planner(
            new PlanningContext(new Environment(tables, context, memoryBytes), () -> false), query)
        .optimize(query, RequiredProperties.of(needed));
  }

  @SuppressWarnings("ReferenceEquality") // equal values may differ, as 1.0 and 1.00 do
  private Optional<?> find(
      PlanCache.Key key,
      boolean outermost,
      EvaluationContext evaluation,
      Function<Planner, Optional<?>> planning) {
    if (evaluation.parameters() != parameters) {
      // The next statement of a batch.
      parameters = evaluation.parameters();
      plans.clear();
    }
    Environment now = new Environment(tables, evaluation, memoryBytes);
    if (plans.containsKey(key) || cache.find(key, now, plans)) {
      return Objects.requireNonNull(plans.get(key));
    }
    PlanningContext context =
        new PlanningContext(now, () -> outermost && VolatileCalls.in(key.query()).isEmpty());
    Optional<?> plan = planning.apply(new Planner(context, key.query()));
    plans.put(key, plan);
    List<Predicate<Environment>> assumptions = context.assumptions();
    if (assumptions != null && (!outermost || cache.isFor(key.query()))) {
      cache.put(key, plan, assumptions);
    }
    return plan;
  }
}
