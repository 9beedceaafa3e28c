package io.halcyon.sql.execute;

import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.ExecutorState;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.plan.explain.OperatorProfile;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.optimizer.Optimizer;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Runs the plans that the {@link Optimizer} chooses for the queries of one statement, on its
/// thread.
public final class Executor implements EvaluationContext.Subqueries {
  /// About as deep as a 1 MB stack allows. Each item of `FROM` and each semi join adds a level.
  private static final int OPERATOR_DEPTH_MAX = 640;

  private final Tables tables;
  private final MemoryBudget budget;
  private final WithQueries withQueries = new WithQueries(this);
  private final Subplans subplans = new Subplans(this, withQueries::changesByRound);
  private final LockRows locks = new LockRows(this);
  private final OperatorFactory operators = new OperatorFactory(this);
  private final Optimizer optimizer;
  private final PlanCache plans;
  private final ExecutorState state;
  private final @Nullable ExecutionProfile profile;
  // The results of a search with `SKIP LOCKED` are not validated, so no other reader may use them.
  private @Nullable Subplans searchSubplans;
  private @Nullable BoundQuery statement;
  private CallOrder callOrder = CallOrder.ANY;
  private boolean rowByRow;
  private long demand = Long.MAX_VALUE;
  private int opening;
  private CteDmlExecutor cteDmlExecutor =
      changed -> {
        throw new IllegalStateException("a query that changes rows: " + changed.name());
      };

  /// Executes the DML within a statement's `WITH`.
  public interface CteDmlExecutor {
    /// Returns the `RETURNING` rows of a DML query, and executes it first if it has not run yet.
    BatchSource rows(BoundQuery.DmlCte changed);
  }

  public Executor(Tables tables, MemoryBudget budget) {
    this(tables, budget, new PlanCache(null), null);
  }

  /// @param budget also checked for cancellation before each batch of each operator
  /// @param profile collects operator statistics; null unless the statement is explained
  public Executor(
      Tables tables, MemoryBudget budget, PlanCache plans, @Nullable ExecutionProfile profile) {
    this.tables = tables;
    this.budget = budget;
    this.optimizer = new Optimizer(tables, budget.bytesMax(), plans);
    this.plans = plans;
    this.state = plans.executorState();
    this.profile = profile;
  }

  /// Sets the executor of the DML within the statement's `WITH`.
  public void setCteDmlExecutor(CteDmlExecutor dmlExecutor) {
    cteDmlExecutor = dmlExecutor;
  }

  /// Sets the order of the statement's calls, before any query is opened.
  public void setCallOrder(CallOrder order) {
    callOrder = order;
    rowByRow = order.rowByRow();
  }

  public CallOrder callOrder() {
    return callOrder;
  }

  /// Sets how many result rows the client currently requests. A cursor locks no more than that, and
  /// calls no volatile function that uses tables for later rows.
  public void demand(long rows) {
    demand = rows;
    locks.demand(rows);
  }

  /// Limits the batches from which an operator evaluates expressions, if the moment of their calls
  /// matters.
  BatchSource inCallOrder(BatchSource input, List<? extends @Nullable BoundExpression> evaluated) {
    return callOrder.mattersToCursor(evaluated)
        ? BatchSources.sliced(input, () -> rowByRow ? 1 : Math.clamp(demand, 1, Batch.ROWS))
        : input;
  }

  /// Returns an executor of queries that read no tables.
  public static Executor withoutTables() {
    return new Executor(Tables.NONE, MemoryBudget.alone(1L << 30));
  }

  /// Returns a context for expressions that read no tables and have no parameters.
  public static EvaluationContext contextWithoutTables(SessionContext session) {
    return withoutTables().context(session, List.of());
  }

  /// Returns the context in which the statement's expressions are evaluated.
  public EvaluationContext context(SessionContext session, List<@Nullable Object> parameters) {
    return new EvaluationContext(session, parameters, this, List.of(), budget).keeping(state);
  }

  /// Runs a query and returns all its batches. Their memory stays reserved.
  public List<Batch> all(BoundQuery query, EvaluationContext context) {
    return BatchSources.readAll(openCoalesced(query, context), budget);
  }

  /// Opens a query for a reader of all its rows, which arrive in batches even if they are evaluated
  /// one at a time.
  public BatchSource openCoalesced(BoundQuery query, EvaluationContext context) {
    BatchSource rows = open(query, context);
    return rowByRow ? BatchSources.coalesced(rows, query.columns()) : rows;
  }

  /// Returns all rows of a query as one batch.
  public Batch whole(BoundQuery query, EvaluationContext context) {
    return BatchSources.readAsOneBatch(open(query, context), query.columns(), budget);
  }

  /// Opens a query.
  public BatchSource open(BoundQuery query, EvaluationContext context) {
    return callOrder.changesSettings()
        ? openLazily(query, context)
        : open(plan(query, context), context);
  }

  /// Plans a query, and opens it when its first row is requested.
  public BatchSource openLazily(BoundQuery query, EvaluationContext context) {
    // A plan may hold the value of `current_user`, and a definer's cursor may be returned.
    PhysicalPlan early =
        SecurityContext.of(context.session()).reason() == SecurityContext.Reason.DEFINER
            ? null
            : plan(query, context);
    return BatchSources.lazily(() -> {
      PhysicalPlan plan = early != null ? early : plan(query, context);
      if (callOrder.changesSettings()) {
        runSettingSubqueries(plan, context);
      }
      return open(plan, context);
    });
  }

  private PhysicalPlan plan(BoundQuery query, EvaluationContext context) {
    // The first query is the statement's own, and contains the later ones.
    if (statement == null) {
      statement = query;
      rowByRow |= plans.volatileCalls(query).shareState(_ -> false);
    }
    PhysicalPlan plan = optimizer.statement(query, context);
    locks.onPlanned(query, plan);
    return plan;
  }

  /// Runs first the uncorrelated subqueries that change settings in predicates without columns. As
  /// in PostgreSQL, the other predicates then see their settings.
  private void runSettingSubqueries(PhysicalPlan plan, EvaluationContext context) {
    for (BoundExpression predicate : CallOrder.predicates(plan)) {
      if (Conjuncts.movable(predicate)
          && Conjuncts.columns(predicate).isEmpty()
          && callOrder.changesSettings(List.of(predicate))) {
        var _ = CompiledExpression.value(predicate, context);
      }
    }
    plan.operator().inputs().forEach(input -> runSettingSubqueries(input, context));
  }

  /// Opens a query that makes a row's volatile calls only when that row is requested.
  public BatchSource openRowByRow(BoundQuery query, EvaluationContext context) {
    rowByRow = true;
    return open(query, context);
  }

  /// Opens a query that makes its volatile calls one row at a time, and coalesces its rows into
  /// batches.
  public BatchSource openInRowOrder(BoundQuery query, EvaluationContext context) {
    rowByRow = true;
    return openCoalesced(query, context);
  }

  /// Returns whether each operator with volatile calls emits a row before it reads the next.
  boolean isRowByRow() {
    return rowByRow;
  }

  @Override
  public IntFunction<List<@Nullable Object[]>> rows(
      BoundExpression.Subquery subquery, Batch outer, EvaluationContext context) {
    return subplans(context).rows(subquery, outer, context);
  }

  @Override
  public boolean hasAnswered(BoundExpression.Subquery subquery) {
    return subplans.hasAnswered(subquery)
        || (searchSubplans != null && searchSubplans.hasAnswered(subquery));
  }

  /// Reserves memory for rows that the caller retains.
  public void reserve(Batch rows) {
    budget.reserve(rows);
  }

  /// Returns a memory account for rows that DML retains and can spill.
  public OperatorMemory spillableMemory() {
    return budget.operator(_ -> {});
  }

  public LockRows locks() {
    return locks;
  }

  MemoryBudget budget() {
    return budget;
  }

  /// Returns the memory of an operator that can spill.
  OperatorMemory memory(PhysicalPlan plan) {
    return budget.operator(profile == null ? _ -> {} : profile.of(plan)::spilled);
  }

  /// Reports a decision of an adaptive operator to `EXPLAIN ANALYZE`.
  void report(PhysicalPlan plan, Consumer<OperatorProfile> choice) {
    if (profile != null) {
      choice.accept(profile.of(plan));
    }
  }

  public Optimizer optimizer() {
    return optimizer;
  }

  Subplans subplans(EvaluationContext context) {
    if (!SkipLockedSearch.coversAll(context)) {
      return subplans;
    }
    if (searchSubplans == null) {
      searchSubplans = new Subplans(this, withQueries::changesByRound);
    }
    return searchSubplans;
  }

  WithQueries withQueries() {
    return withQueries;
  }

  CteDmlExecutor cteDmlExecutor() {
    return cteDmlExecutor;
  }

  Tables tables() {
    return tables;
  }

  /// Starts a plan. It may be opened any number of times.
  BatchSource open(PhysicalPlan plan, EvaluationContext context) {
    if (opening == OPERATOR_DEPTH_MAX) {
      throw SqlError.tooDeep().withDetail("The plan has too many nested joins or subqueries.");
    }
    if (plan.operator() instanceof PhysicalOperator.Unary step
        && step.input().rows() > Batch.ROWS) {
      subplans(context).expectOuterRows(step);
    }
    opening++;
    try {
      return instrumented(plan, operators.open(plan, context));
    } finally {
      opening--;
    }
  }

  /// Makes the rows of an operator cancellable, and counts them for `EXPLAIN ANALYZE`.
  BatchSource instrumented(PhysicalPlan plan, BatchSource rows) {
    return BatchSources.cancellable(profile == null ? rows : profile.measure(plan, rows), budget);
  }
}
