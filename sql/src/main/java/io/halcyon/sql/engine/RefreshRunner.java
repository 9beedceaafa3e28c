package io.halcyon.sql.engine;

import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.catalog.CatalogStore;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.schema.Materializer;
import io.halcyon.sql.session.SessionContext;
import java.util.List;

/// Runs `REFRESH MATERIALIZED VIEW`.
record RefreshRunner(StoredEngine engine, MemoryBudget budget) {
  /// A refresh by itself reads a snapshot beside its transaction, so that it neither waits for
  /// those who write meanwhile nor loses to them. Within a block, or behind other statements of a
  /// message, it sees what these have done.
  ///
  /// @param alone whether it is a transaction by itself
  Rows run(
      TableStatement.RefreshView refresh,
      BoundQuery query,
      EngineTransaction now,
      EvaluationContext evaluation,
      boolean alone) {
    boolean beside = alone && now.changes().touched().isEmpty() && !now.edit().changed();
    EngineTransaction reading = beside ? engine.beginWithoutLease(TransactionMode.LOOK) : now;
    try {
      if (reading.snapshot().version() != now.snapshot().version()) {
        throw CatalogStore.changedMeanwhile();
      }
      Executor executor = StoredSession.executor(reading, budget, null);
      SessionContext context = evaluation.session();
      EvaluationContext ofQuery = executor.context(context, List.of());
      return new Materializer(now, context, engine.storage())
          .refresh(refresh, () -> executor.open(query, ofQuery), evaluation);
    } finally {
      if (reading != now) {
        reading.storage().rollback();
      }
    }
  }
}
