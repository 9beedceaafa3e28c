package io.halcyon.sql.engine.session;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.DdlExecutor;
import io.halcyon.sql.ddl.database.CronExtension;
import io.halcyon.sql.ddl.edit.NamedFootprint;
import io.halcyon.sql.engine.schemachange.Backfills;
import io.halcyon.sql.engine.schemachange.Jobs;
import io.halcyon.sql.engine.schemachange.SchemaChangeRunner;
import io.halcyon.sql.engine.schemachange.TablespaceMove;
import io.halcyon.sql.engine.schemachange.WaitingSession;
import io.halcyon.sql.engine.subscription.Sources;
import io.halcyon.sql.engine.subscription.SubscriptionSetup;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.WriteAccess;
import io.halcyon.sql.table.backfill.BackfillPlan;
import java.util.function.BooleanSupplier;

/// Runs a session's DDL statements. An autocommit statement that processes many rows leaves its
/// transaction and becomes a job; any other runs in the transaction. Owned by the session's thread.
record DdlRunner(
    Backfills backfills, Jobs jobs, Sources sources, int database, CurrentTransaction current) {
  private record Applied(CatalogSnapshot before, DdlExecutor.DdlResult result) {}

  /// Waits for other DDL on the objects that a statement names, before it is bound and before it
  /// blocks their users.
  void lockObjectsUpFront(
      Statement statement, EngineTransaction transaction, SessionContext context) {
    while (!transaction.mode().readOnly()
        && transaction
            .ddlLocks()
            .serializer()
            .lockUpFront(
                NamedFootprint.of(statement, transaction.view(context), context),
                transaction.timeout())) {
      // The catalog changed, so the names may now resolve to other objects.
    }
  }

  /// See {@link SchemaChangeRunner#lockTablesUpFront}.
  void lockTablesUpFront(
      Statement statement, EngineTransaction transaction, SessionContext context) {
    new SchemaChangeRunner(backfills, transaction, statement).lockTablesUpFront(context);
  }

  /// Returns the command tag.
  String run(Statement statement, EngineTransaction transaction, SessionContext context) {
    SchemaChangeRunner runner = new SchemaChangeRunner(backfills, transaction, statement);
    WriteAccess.require(transaction, statement);
    CronExtension.scriptFor(statement, transaction.snapshot(), context)
        .forEach(part -> run(part, transaction, context));
    BooleanSupplier cancelled = current::isCancelled;
    // Otherwise the changes in other databases since the lease would count as the statement's.
    transaction.catalog().beginEdits();
    Applied applied =
        transaction
            .ddlLocks()
            .serializer()
            .run(() ->
                new Applied(
                    transaction.snapshot(),
                    runner.applyToCatalog(
                        context,
                        current.options().isImplicit(),
                        current.options().isAutocommit(),
                        () ->
                            transaction
                                .ids()
                                .takeColocated(
                                    StorageLocation.colocatedWith(
                                        transaction.snapshot().database())))));
    CatalogSnapshot before = applied.before();
    DdlExecutor.DdlResult changed = applied.result();
    CronExtension.requireIntact(before, transaction.snapshot());
    context.services().audit().onCatalogChange(before, transaction.snapshot());
    // A function that the statement has just called may have added statements to the transaction.
    boolean autocommit = current.options().isAutocommit() && !current.isFenced();
    TablespaceMove move = TablespaceMove.of(statement, before, transaction.snapshot(), changed);
    if (move != null && autocommit) {
      current.discard();
      move.run(jobs, statement, context, cancelled);
      return changed.tag();
    }
    if (move != null) {
      move.requireTransactional();
    }
    BackfillPlan backfill = changed.backfill();
    if (autocommit
        && backfill != null
        && context.services() instanceof WaitingSession session
        && runner.mayBeJob(backfill, session, context)) {
      // The job has transactions of its own.
      current.discard();
      jobs.run(
          statement, backfill, Job.Submitter.of(context, before, database), session, cancelled);
    } else {
      new SubscriptionSetup(sources, jobs, transaction, context, cancelled)
          .complete(statement, before);
      runner.complete(before, changed, null, context);
    }
    return changed.tag();
  }
}
