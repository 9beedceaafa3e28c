package io.halcyon.sql.engine;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.plan.explain.OperatorProfile;
import io.halcyon.sql.plan.explain.PlanDescriber;
import io.halcyon.sql.plan.explain.PlanNode;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs one `EXPLAIN`: plans the statement and, with `ANALYZE`, runs that plan, side effects
/// included.

final class ExplainRunner {
  private final EngineTransaction transaction;
  private final Executor executor;
  private final EvaluationContext context;
  private final PlanDescriber describer;
  private final PhysicalClock clock;
  private final IdentityHashMap<BoundChange, OperatorProfile> changes = new IdentityHashMap<>();

  /// @param profile the profile that the executor fills
  ExplainRunner(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      ExecutionProfile profile,
      PhysicalClock clock) {
    this.transaction = transaction;
    this.executor = executor;
    this.context = context;
    this.describer = new PlanDescriber(executor.optimizer(), profile, context);
    this.clock = clock;
  }

  Rows run(PreparedStatement explained, Explainer.Options options) {
    if (options.analyze() && explained.changesRows()) {
      WriteAccess.require(transaction, explained.statement());
    }
    Batch rows =
        switch (explained.meaning()) {
          case PreparedStatement.OfQuery(var query, var beside) ->
              explain(query, null, beside, explained.columns(), options);
          case PreparedStatement.OfChange(var change, var beside) ->
              explain(change.source(), change, beside, explained.columns(), options);
          case PreparedStatement.OfTableAs(_, var query, var beside) -> {
            if (options.analyze()) {
              throw SqlError.unsupported("EXPLAIN ANALYZE of CREATE TABLE AS");
            }
            yield explain(query, null, beside, explained.columns(), options);
          }
          case PreparedStatement.OfSchema _,
              PreparedStatement.OfLock _,
              PreparedStatement.OfJob _,
              PreparedStatement.OfRefresh _,
              PreparedStatement.OfAnalyze _,
              PreparedStatement.OfExplain _ ->
              throw SqlError.unsupported("EXPLAIN of this statement");
        };
    return Outcome.of("EXPLAIN", options.columns(), List.of(rows));
  }

  /// @param change the DML whose source the query is; null if the query is the statement
  private Batch explain(
      BoundQuery query,
      @Nullable BoundChange change,
      List<BoundQuery.Changed> beside,
      List<OutputColumn> output,
      Explainer.Options options) {
    Supplier<Traffic> traffic = transaction.storage().meter();
    long begun = clock.monotonicNanos();
    PhysicalPlan plan = executor.optimizer().statement(query, context);
    long planned = clock.monotonicNanos();
    if (options.analyze()) {
      execute(query, change, beside);
    }
    Explainer.Measured measured =
        new Explainer.Measured(planned - begun, clock.monotonicNanos() - planned);
    List<PlanNode> others =
        Lists.map(
            beside,
            each ->
                PlanNode.heading(
                    "CTE " + each.name(), List.of(describe(each.change(), List.of()))));
    PlanNode root =
        change == null ? describer.describe(plan).over(others) : describe(change, others);
    return Explainer.rows(root, output, options, measured, traffic.get());
  }

  private void execute(
      BoundQuery query, @Nullable BoundChange change, List<BoundQuery.Changed> beside) {
    ChangingStatement statement =
        new ChangingStatement(
            transaction,
            executor,
            context,
            beside,
            (changed, making) -> timed(changed.change(), making));
    if (change != null) {
      timed(change, () -> statement.run(change).close());
      return;
    }
    try (BatchSource rows = statement.open(query)) {
      while (rows.next() != null) {
        // Discard the rows.
      }
    }
  }

  private void timed(BoundChange change, Runnable making) {
    long begun = clock.monotonicNanos();
    profile(change).asked();
    making.run();
    profile(change).gave(0, clock.monotonicNanos() - begun);
  }

  private OperatorProfile profile(BoundChange change) {
    return changes.computeIfAbsent(change, _ -> new OperatorProfile());
  }

  private PlanNode describe(BoundChange change, List<PlanNode> beside) {
    PhysicalPlan source = executor.optimizer().statement(change.source(), context);
    return new PlanNode(name(change), source, profile(change), Map.of(), beside)
        .over(List.of(describer.describe(source)))
        .over(describer.subPlans(change.computed()));
  }

  private static String name(BoundChange change) {
    String word =
        switch (change) {
          case BoundChange.Insert _ -> "Insert";
          case BoundChange.Update _ -> "Update";
          case BoundChange.Delete _ -> "Delete";
          case BoundChange.Merge _ -> "Merge";
        };
    return word + " on " + change.target().relation().name();
  }
}
