package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.access.TableMetadata;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.logical.Environment;
import io.halcyon.sql.plan.logical.ParameterUse;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.optimizer.CachedPlan.Kind;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Supplies the plans for one execution of a statement. A query or subquery is planned on first use
/// and keeps that plan for the whole execution, so `EXPLAIN` and the executor see the same plan.
/// Owned by the statement's thread.
public final class Optimizer {
  private static final Set<Kind> CUSTOM_KINDS = Set.of(Kind.INDEPENDENT, Kind.CUSTOM);
  private static final Set<Kind> GENERIC_KINDS = Set.of(Kind.INDEPENDENT, Kind.GENERIC);
  private static final Set<Kind> FORCED_KINDS = Set.of(Kind.INDEPENDENT, Kind.FORCED);
  private static final LongAdder PLANNINGS = new LongAdder();

  private final TableMetadata tables;
  private final long memoryBytes;
  private final PlanCache cache;
  private final Map<PlanCache.Key, Optional<?>> plans = new HashMap<>(4);
  private @Nullable List<@Nullable Object> parameters;
  private ParameterUse use = ParameterUse.BY_VALUE;
  // Whether a custom plan would change how this execution is counted.
  private boolean countedAsGeneric;
  private boolean leavesParametersOpen;

  public Optimizer(TableMetadata tables, long memoryBytes, PlanCache cache) {
    this.tables = tables;
    this.memoryBytes = memoryBytes;
    this.cache = cache;
  }

  /// Returns where the rows of a stored relation are, as `EXPLAIN` names it.
  public String placement(RelationDescriptor relation) {
    TableDescriptor table = tables.profile(relation).table();
    if (table.temporary()) {
      return "temporary";
    }
    Set<String> words = new HashSet<>();
    addPlacements(table, words);
    return words.size() > 1 ? "mixed" : words.iterator().next();
  }

  private void addPlacements(TableDescriptor table, Set<String> words) {
    PartitionScheme scheme = table.partitioned() ? tables.partitions(table) : null;
    if (scheme == null || scheme.size() == 0) {
      words.add(table.location().word());
    } else {
      scheme.all().stream().forEach(at -> addPlacements(scheme.partition(at), words));
    }
  }

  /// Returns how many plans this process has made.
  public static long plannings() {
    return PLANNINGS.sum();
  }

  /// Counts an execution of the cache's statement, and decides whether it uses generic plans.
  public void beginExecution(SessionContext session, boolean hasParameters) {
    use =
        switch (PlanCacheMode.of(session.services().settings().find(PlanCacheMode.SETTING))) {
          case AUTO -> cache.isEstablished() ? ParameterUse.FOR_ESTIMATES : ParameterUse.BY_VALUE;
          case FORCE_GENERIC_PLAN -> hasParameters ? ParameterUse.NONE : ParameterUse.BY_VALUE;
          case FORCE_CUSTOM_PLAN -> ParameterUse.BY_VALUE;
        };
    countedAsGeneric = hasParameters && use != ParameterUse.BY_VALUE;
    cache.countExecution(countedAsGeneric || !hasParameters);
  }

  /// Returns whether a generic plan has taken the place of a custom plan in this execution.
  public boolean leavesParametersOpen() {
    return leavesParametersOpen;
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
    PLANNINGS.increment();
    Planner planner =
        new Planner(
            new PlanningContext(new Environment(tables, context, memoryBytes), query, () -> false),
            query);
    return CancellationCheck.during(
        context.expressionMemory()::checkNotCancelled,
        () -> planner.optimize(query, RequiredProperties.of(needed)));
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
    Optional<?> plan = plans.get(key);
    if (plan == null) {
      Environment now = new Environment(tables, evaluation, memoryBytes);
      Set<Kind> wanted =
          switch (use) {
            case BY_VALUE -> CUSTOM_KINDS;
            case FOR_ESTIMATES -> GENERIC_KINDS;
            case NONE -> FORCED_KINDS;
          };
      CachedPlan cached = cache.find(key, now, wanted);
      if (cached == null) {
        cached =
            CancellationCheck.during(
                evaluation.expressionMemory()::checkNotCancelled,
                () -> plan(key, outermost, now, planning));
      }
      leavesParametersOpen |= cached.kind() == Kind.GENERIC || cached.kind() == Kind.FORCED;
      plan = cached.plan();
      plans.put(key, plan);
    }
    return plan;
  }

  /// Plans a query for which no plan of the wanted kind is cached, and caches the result.
  private CachedPlan plan(
      PlanCache.Key key,
      boolean outermost,
      Environment now,
      Function<Planner, Optional<?>> planning) {
    BooleanSupplier settingsAreFixed = () -> outermost && VolatileCalls.in(key.query()).isEmpty();
    Function<PlanningContext, Optional<?>> counted =
        context -> {
          PLANNINGS.increment();
          return planning.apply(new Planner(context, key.query()));
        };
    boolean cacheable = !outermost || cache.isFor(key.query());
    CachedPlan plan =
        use == ParameterUse.FOR_ESTIMATES ? cache.find(key, now, Set.of(Kind.CUSTOM)) : null;
    boolean isNew = plan == null;
    if (plan == null) {
      boolean forced = use == ParameterUse.NONE;
      PlanningContext context =
          new PlanningContext(
              now, key.query(), settingsAreFixed, forced ? use : ParameterUse.BY_VALUE, Map.of());
      Optional<?> made = counted.apply(context);
      plan =
          CachedPlan.of(
              made,
              forced ? Kind.FORCED : context.isCustom() ? Kind.CUSTOM : Kind.INDEPENDENT,
              context);
    }
    if (plan.kind() == Kind.CUSTOM
        && use == ParameterUse.FOR_ESTIMATES
        && cacheable
        && cache.takeCredit()) {
      CachedPlan generic =
          new GenericPlanner(
                  assumed ->
                      new PlanningContext(
                          now, key.query(), settingsAreFixed, ParameterUse.FOR_ESTIMATES, assumed),
                  counted)
              .replacing(plan.plan());
      isNew |= generic != null;
      plan = generic == null ? plan : generic;
    }
    if (isNew && cacheable) {
      cache.put(key, plan);
    }
    if (plan.kind() == Kind.CUSTOM && countedAsGeneric) {
      countedAsGeneric = false;
      cache.recountAsCustom();
    }
    return plan;
  }
}
