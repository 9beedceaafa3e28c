package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.StorageCharge;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.backfill.BackfillPlan;
import io.halcyon.sql.table.backfill.BackfillRowProcessor;
import io.halcyon.sql.table.backfill.ShadowBuilder;
import io.halcyon.sql.table.backfill.ShadowStorageBuilder;
import io.halcyon.sql.table.backfill.StorageCopy;
import io.halcyon.sql.table.backfill.VectorTraining;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Creates what a schema change needs to process a table's rows. Thread-safe.
public final class Backfills {
  private final Storage storage;
  private final CatalogCache catalogs;
  private final StatisticsCache statistics;
  private final PhysicalClock clock;
  private final ProcessMemory memory;

  public Backfills(
      Storage storage,
      CatalogCache catalogs,
      StatisticsCache statistics,
      PhysicalClock clock,
      ProcessMemory memory) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.statistics = statistics;
    this.clock = clock;
    this.memory = memory;
  }

  /// Returns a processor for a backfill plan.
  ///
  /// @param table the descriptor under which the rows will be stored
  BackfillRowProcessor processor(
      BackfillPlan backfill, TableDescriptor table, SessionContext session) {
    LayoutCache layouts = new LayoutCache(backfill.catalog(), SessionContext.FOR_TEXTS);
    return new BackfillRowProcessor(
        backfill,
        table,
        layouts::build,
        statistics,
        memory,
        Executor.contextWithoutTables(session));
  }

  SessionUse sessionUse(BackfillPlan backfill) {
    TableLayout target =
        new LayoutCache(backfill.catalog(), SessionContext.FOR_TEXTS).build(backfill.after());
    return SessionUse.of(backfill.sessionExpressions(target), backfill.catalog());
  }

  /// Starts an online backfill, or resumes that of an earlier owner which can no longer write.
  ///
  /// @param from the checkpoint to resume from; null to start
  /// @param setbacks see {@link JobRun#setbacks}
  /// @param notAfter supplies the current upper bound for write timestamps
  /// @param checkCancelled called periodically; may throw
  OnlineBackfill startOnline(
      BackfillPlan backfill,
      SessionContext session,
      JobRun.@Nullable Checkpoint from,
      int setbacks,
      LongSupplier notAfter,
      Runnable checkCancelled) {
    BackfillThrottle throttle = BackfillThrottle.of(session.services().settings(), setbacks);
    // Train before allocating the shadow storage ids, because they expire unless the backfill makes
    // progress.
    VectorTraining training =
        from == null && !backfill.copies()
            ? VectorTraining.of(
                backfill,
                () -> processor(backfill, backfill.after(), session),
                storage,
                memory.statementBytesMax(),
                checkCancelled)
            : null;
    List<Integer> shadowIds =
        from == null
            ? StorageIdAllocator.allocateShadows(
                storage, backfill.after().location(), backfill.shadowIdCount())
            : from.drafts();
    StorageCharge charge =
        new StorageCharge(statistics.meter(), catalogs::cached, backfill::catalog, () -> true);
    KeyLoad load = storage.load(notAfter);
    // A move adds nothing.
    if (!backfill.copies() && charge.isLimited(backfill.after())) {
      load = new MeteredLoad(load, bytes -> charge.add(backfill.after(), bytes));
    }
    if (throttle.isLimited()) {
      load.expectShortRuns();
    }
    ShadowBuilder shadow;
    if (backfill.copies()) {
      shadow =
          new StorageCopy(
              storage,
              backfill.before().table(),
              shadowIds.getFirst(),
              load,
              memory,
              notAfter,
              checkCancelled);
    } else {
      BackfillRowProcessor processor =
          processor(backfill, backfill.storedUnder(shadowIds), session);
      if (training != null) {
        training.store(processor, storage, notAfter);
      }
      shadow =
          new ShadowStorageBuilder(
              storage, processor, shadowIds, load, memory, notAfter, checkCancelled);
    }
    // A copy counts index entries too.
    int keysPerRow = backfill.copies() ? backfill.after().indexes().size() : 1;
    return new OnlineBackfill(
        storage,
        clock,
        catalogs::now,
        () -> keysPerRow * estimatedRows(backfill.after()),
        shadowIds,
        shadow,
        throttle,
        charge,
        from,
        checkCancelled);
  }

  /// Returns the number of rows in the table's statistics; 0 if it has none.
  long estimatedRows(TableDescriptor table) {
    TableStatistics known = statistics.of(table.id());
    return known == null ? 0 : known.rows();
  }
}
