package io.halcyon.sql.restore;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.job.JobRunner;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.engine.schemachange.DatabaseCopy;
import io.halcyon.sql.engine.sequence.Sequences;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs the jobs of `CREATE DATABASE … TEMPLATE` (docs/internals/database-copies.md). A job
/// continues its {@link SnapshotCopy} after an interruption, and starts a new one if that is
/// outdated. Thread-safe.
///
/// @param analyzeSoon schedules an `ANALYZE` of tables
public record DatabaseCopyRunner(
    Storage storage,
    CatalogCache catalogs,
    CatalogChanger changer,
    Sequences sequences,
    StatisticsCache statistics,
    Consumer<List<Integer>> analyzeSoon,
    ProcessMemory memory,
    PhysicalClock clock)
    implements JobRunner<DatabaseCopy> {
  private static final int STARTS_MAX = 5;

  /// Commits a transaction that changes the catalog.
  public interface CatalogChanger {
    <R> R changeCatalog(Function<StorageTransaction, R> change);
  }

  @Override
  public void run(RunningJob<DatabaseCopy> job) {
    DatabaseCopy copy = job.specification();
    statistics
        .meter()
        .withRoomForCopy(
            catalogs.current(), copy.template(), copy.created(), copy.user(), () -> copy(job));
  }

  private void copy(RunningJob<DatabaseCopy> job) {
    while (true) {
      job.awaitRunning();
      try {
        SnapshotCopy.run(this, job);
        return;
      } catch (SnapshotCopy.Outdated e) {
        startOver(job, e.reason());
      } catch (HalcyonException e) {
        if (!(e.failure() instanceof Failure.OutOfRange)) {
          throw e;
        }
        startOver(job, "its snapshot was garbage collected");
      }
    }
  }

  private void startOver(RunningJob<DatabaseCopy> job, String reason) {
    cleanUp(job);
    int failed = CopyCheckpoint.of(job).restarts() + 1;
    if (failed == STARTS_MAX) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "database copy job %d failed after %d attempts".formatted(job.id(), failed))
          .withDetail("The last time, " + reason + ".");
    }
    job.saveProgress(JobProgress.NONE.withCheckpoint(CopyCheckpoint.notStarted(failed)));
  }

  /// Background maintenance then deletes the copied keys.
  @Override
  public void cleanUp(RunningJob<DatabaseCopy> job) {
    StorageIdAllocator.abandonAll(storage, CopyCheckpoint.of(job).shadowIds());
  }
}
