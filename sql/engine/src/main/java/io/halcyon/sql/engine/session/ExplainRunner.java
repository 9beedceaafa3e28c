package io.halcyon.sql.engine.session;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.engine.dml.DmlStatementRunner;
import io.halcyon.sql.engine.prepare.ExplainOptions;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.WriteAccess;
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
  private final IdentityHashMap<BoundDml, OperatorProfile> changes = new IdentityHashMap<>();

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

  Rows run(PreparedStatement explained, ExplainOptions options) {
    if (options.analyze() && explained.modifiesRows()) {
      WriteAccess.require(transaction, explained.statement());
    }
    Batch rows =
        switch (explained.bound()) {
          case PreparedStatement.OfQuery(var query, var modifyingCtes) ->
              explain(query, null, modifyingCtes, explained.columns(), options);
          case PreparedStatement.OfDml(var dml, var modifyingCtes) ->
              explain(dml.source(), dml, modifyingCtes, explained.columns(), options);
          case PreparedStatement.OfTableAs(_, var query, var modifyingCtes) -> {
            if (options.analyze()) {
              throw SqlError.unsupported("EXPLAIN ANALYZE of CREATE TABLE AS");
            }
            yield explain(query, null, modifyingCtes, explained.columns(), options);
          }
          case PreparedStatement.OfDdl _,
              PreparedStatement.OfLock _,
              PreparedStatement.OfJob _,
              PreparedStatement.OfRefresh _,
              PreparedStatement.OfAnalyze _,
              PreparedStatement.OfExplain _ ->
              throw SqlError.unsupported("EXPLAIN of this statement");
        };
    return Outcome.of("EXPLAIN", options.columns(), List.of(rows));
  }

  /// @param dml the DML whose source the query is; null if the query is the statement
  private Batch explain(
      BoundQuery query,
      @Nullable BoundDml dml,
      List<BoundQuery.DmlCte> modifyingCtes,
      List<OutputColumn> output,
      ExplainOptions options) {
    Supplier<Traffic> traffic = transaction.storage().meter();
    long begun = clock.monotonicNanos();
    PhysicalPlan plan = executor.optimizer().statement(query, context);
    long planned = clock.monotonicNanos();
    if (options.analyze()) {
      execute(query, dml, modifyingCtes);
    }
    Explainer.Measured measured =
        new Explainer.Measured(planned - begun, clock.monotonicNanos() - planned);
    List<PlanNode> others =
        Lists.map(
            modifyingCtes,
            each ->
                PlanNode.heading("CTE " + each.name(), List.of(describe(each.dml(), List.of()))));
    PlanNode root = dml == null ? describer.describe(plan).over(others) : describe(dml, others);
    return Explainer.rows(root, output, options, measured, traffic.get());
  }

  private void execute(
      BoundQuery query, @Nullable BoundDml dml, List<BoundQuery.DmlCte> modifyingCtes) {
    DmlStatementRunner statement =
        new DmlStatementRunner(
            transaction,
            executor,
            context,
            modifyingCtes,
            (changed, rows) -> timed(changed.dml(), rows));
    if (dml != null) {
      long begun = clock.monotonicNanos();
      profile(dml).asked();
      statement.run(dml, false).close();
      profile(dml).gave(0, clock.monotonicNanos() - begun);
      return;
    }
    try (BatchSource rows = statement.open(query)) {
      while (rows.next() != null) {
        // Discard the rows.
      }
    }
  }

  private BatchSource timed(BoundDml dml, BatchSource rows) {
    profile(dml).asked();
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        long begun = clock.monotonicNanos();
        Batch batch = rows.next();
        profile(dml).gave(0, clock.monotonicNanos() - begun);
        return batch;
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  private OperatorProfile profile(BoundDml dml) {
    return changes.computeIfAbsent(dml, _ -> new OperatorProfile());
  }

  private PlanNode describe(BoundDml dml, List<PlanNode> modifyingCtes) {
    PhysicalPlan source = executor.optimizer().statement(dml.source(), context);
    return new PlanNode(name(dml), source, profile(dml), Map.of(), modifyingCtes)
        .over(List.of(describer.describe(source)))
        .over(describer.subPlans(dml.computed()));
  }

  private static String name(BoundDml dml) {
    String word =
        switch (dml) {
          case BoundDml.Insert _ -> "Insert";
          case BoundDml.Update _ -> "Update";
          case BoundDml.Delete _ -> "Delete";
          case BoundDml.Merge _ -> "Merge";
        };
    return word + " on " + dml.target().relation().name();
  }
}
