package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.schemachange.Jobs;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.backfill.BackfillPlan;
import io.halcyon.sql.table.backfill.VectorTraining;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Starts a `REINDEX INDEX` job for each vector index that has outgrown its centroids, as the
/// table's owner. An index that was created on an empty table is trained this way.
public record VectorRetraining(
    Storage storage,
    CatalogCache catalogs,
    TransactionFactory transactions,
    Jobs jobs,
    PhysicalClock clock) {
  /// Checks the tables that were just analyzed. Does not wait for the jobs.
  void check(Map<Integer, TableStatistics> analyzed) {
    analyzed.forEach((table, statistics) -> {
      if (statistics.rows() > VectorTraining.UNTRAINED_VECTORS_MAX) {
        check(table, statistics.rows());
      }
    });
  }

  private void check(int tableId, long rows) {
    CatalogSnapshot catalog = catalogs.current();
    if (!(catalog.find(tableId) instanceof TableDescriptor known)
        || known.partitioned()
        || vectorIndexes(known).isEmpty()) {
      return;
    }
    EngineTransaction reader = transactions.beginReadOnlyWithoutLease(catalog.databaseOf(known));
    try {
      if (reader.snapshot().find(tableId) instanceof TableDescriptor table) {
        EvaluationContext context = Executor.contextWithoutTables(SessionContext.FOR_TEXTS);
        for (IndexDescriptor index : vectorIndexes(table)) {
          if (VectorTraining.isDue(
              reader.layout(tableId), index.number(), rows, reader.storage(), context)) {
            start(table, index, reader);
          }
        }
      }
    } finally {
      reader.end();
    }
  }

  private static List<IndexDescriptor> vectorIndexes(TableDescriptor table) {
    return Lists.filter(table.indexes(), index -> index.vector() != null);
  }

  private void start(TableDescriptor table, IndexDescriptor index, EngineTransaction reader) {
    CatalogSnapshot catalog = reader.snapshot();
    DatabaseDescriptor database = catalog.database();
    String statement =
        "REINDEX INDEX %s.%s"
            .formatted(
                QuotedName.of(catalog.schemaName(table.schema())), QuotedName.of(index.name()));
    // The first snapshot shows a job that has ended since; the second shows a job that has started
    // since.
    List<Job> known = new ArrayList<>(JobStore.jobs(reader.storage()));
    known.addAll(storage.readSnapshot(JobStore::jobs));
    if (Lists.any(
        known,
        job ->
            job.end() == null
                && job.statement().equals(statement)
                && job.asker().databaseId() == database.id())) {
      return;
    }
    Job.Submitter owner = Job.Submitter.ofOwner(table, catalog, clock.wallMillis());
    jobs.startInBackground(
        statement, new BackfillPlan(reader.layout(table.id()), catalog, null), owner);
  }
}
