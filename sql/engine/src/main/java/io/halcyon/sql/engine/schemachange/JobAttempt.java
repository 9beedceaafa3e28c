package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.CheckpointKeys;
import io.halcyon.sql.catalog.store.DrawnValue;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.DdlExecutor;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.WaitTimer;
import io.halcyon.sql.table.backfill.BackfillPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a schema change job for as long as this process holds its lease (docs/adr/0050).
///
/// The statement runs twice. The first run is a *dry run*, which is rolled back and yields the
/// backfill plan. After an {@link OnlineBackfill} has done the backfill, the statement runs again
/// in a short transaction that publishes the shadow table or index and ends the job. A job
/// therefore needs only the statement's text, and respects other catalog changes made in the
/// meantime. An automatic move has no statement: its {@link MoveCutover} plans and commits it.
/// Owned by one thread.
public final class JobAttempt implements AutoCloseable {
  /// The limits on starts of the backfill and on serialization failures of the final transaction.
  private static final int STARTS_MAX = 5;

  private static final int CONFLICTS_MAX = 30;
  private static final int SAVE_ATTEMPTS_MAX = 5;
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Storage storage;
  private final CatalogCache catalogs;
  private final TransactionFactory transactions;
  private final Backfills backfills;
  private final JobSession.Factory sessions;
  private final ModificationCounts modifications;
  private final JobLease lease;
  private final Runnable checkCancelled;
  private final LockWaitTimeout timeout;
  private final MoveCutover cutover;
  private final SessionContext submitter;
  private final int database;
  private final List<Integer> positions;
  private final List<JobSession> openSessions = new ArrayList<>();

  /// Creates the attempts of this process. Thread-safe.
  public interface Factory {
    /// @param checkCancelled called periodically; may throw
    JobAttempt create(JobLease lease, Runnable checkCancelled);
  }

  /// Signals that the work so far is unusable, because its tables have changed or it is too old.
  private static final class Outdated extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Outdated(String why) {
      super(why, null, false, false);
    }
  }

  /// @param digest the digest of the backfill plan in the catalog before the statement
  private record DryRun(BackfillPlan backfill, String digest, CheckpointKeys keys) {}

  /// @param checkCancelled called periodically; may throw
  public JobAttempt(
      Storage storage,
      CatalogCache catalogs,
      TransactionFactory transactions,
      Backfills backfills,
      JobSession.Factory sessions,
      ModificationCounts modifications,
      MoveCutover cutover,
      PhysicalClock clock,
      JobLease lease,
      Runnable checkCancelled) {
    Job job = lease.job();
    BooleanSupplier ends =
        () -> {
          checkCancelled.run();
          lease.requireHeld();
          return false;
        };
    this.storage = storage;
    this.catalogs = catalogs;
    this.transactions = transactions;
    this.backfills = backfills;
    this.sessions = sessions;
    this.modifications = modifications;
    this.lease = lease;
    this.submitter = job.asker().session();
    this.database = job.asker().databaseId();
    this.timeout = LockWaitTimeout.of(submitter.services(), clock, ends);
    this.checkCancelled = timeout::requireUncancelled;
    this.cutover = cutover;
    this.positions = new ArrayList<>(lease.run().positions());
  }

  /// Returns when the job has succeeded.
  ///
  /// @throws SqlError if the statement fails; 40001 if the job was only interrupted
  /// @throws HalcyonException likewise, depending on its failure
  /// @throws JobLease.Lost if this process no longer owns the job
  void run() {
    JobRun.Checkpoint from = lease.run().checkpoint();
    if (from == null && !isMove()) {
      awaitEarlierJobs();
    }
    for (int starts = 1; ; starts++) {
      try {
        runFrom(from);
        return;
      } catch (Outdated e) {
        if (starts == STARTS_MAX) {
          throw new SqlError(
                  SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "schema change job %d failed after repeated attempts".formatted(lease.job().id()))
              .withDetail("The last time, " + e.getMessage() + ".")
              .withHint(
                  "No changes were applied. Retry when the table has less concurrent activity.");
        }
        from = null;
      }
    }
  }

  private void awaitEarlierJobs() {
    Runnable waiting = timeout.startWait();
    try (WaitTimer timer = storage.waitTimer()) {
      while (storage.readSnapshot(transaction -> JobStore.mustWait(transaction, lease.job()))) {
        timer.waiting();
        waiting.run();
        LockWaitTimeout.sleep(PAUSE);
      }
    }
  }

  private void runFrom(JobRun.@Nullable Checkpoint from) {
    DryRun dryRun = runDryRun();
    if (dryRun == null) {
      commit(null, null);
      return;
    }
    // New storage ids are cheaper than undoing or repeating a first run.
    JobRun.Checkpoint usable =
        from != null && from.rows() > 0 && from.work().equals(dryRun.digest())
            ? dryRun.keys().load(storage, from)
            : null;
    if (usable != null) {
      lease.renew(transaction -> storeCheckpoint(transaction, dryRun, usable));
    }
    try (OnlineBackfill backfill =
        backfills.startOnline(
            dryRun.backfill(),
            openSession(dryRun.backfill()::catalog),
            usable,
            lease.run().setbacks(),
            lease::until,
            checkCancelled)) {
      finishOrAbandon(dryRun, backfill);
    } catch (HalcyonException e) {
      throw e.failure() instanceof Failure.OutOfRange
          ? new Outdated("the changes that it needed were garbage collected, or too many")
          : e;
    } catch (SqlError e) {
      // The error may only be due to rows written under a newer schema.
      requireCurrent(dryRun, catalogs.current());
      throw e;
    }
    dryRun.keys().discard(storage);
  }

  /// Does the dry run. Returns null if the statement no longer needs an online backfill.
  private @Nullable DryRun runDryRun() {
    if (isMove()) {
      LayoutCache layouts = storage.readSnapshot(catalogs::layouts).inDatabase(database);
      BackfillPlan plan = MoveCutover.plan(lease.job(), layouts);
      return new DryRun(plan, plan.digest(layouts.snapshot()), CheckpointKeys.of(storage, 0));
    }
    EngineTransaction transaction = begin();
    try {
      CatalogSnapshot before = transaction.snapshot();
      SchemaChangeRunner runner = new SchemaChangeRunner(backfills, transaction, statement());
      BackfillPlan backfill =
          runner
              .applyToCatalog(
                  openSession(transaction::snapshot), true, true, positions(transaction))
              .backfill();
      return backfill != null && runner.isOnline(backfill)
          ? new DryRun(
              backfill,
              backfill.digest(before),
              CheckpointKeys.of(storage, backfill.after().group()))
          : null;
    } finally {
      transaction.end();
    }
  }

  /// A move that has failed starts again by itself, so its copy does not wait to expire.
  private void finishOrAbandon(DryRun dryRun, OnlineBackfill backfill) {
    try {
      finish(dryRun, backfill);
    } catch (Outdated | SqlError e) {
      if (isMove() && !(e instanceof SqlError error && JobErrors.isTransient(error))) {
        backfill.shadowIds().forEach(shadow -> StorageIdAllocator.abandon(storage, shadow));
      }
      throw e;
    }
  }

  private OnlineBackfill.Owner ownerOf(DryRun dryRun, OnlineBackfill backfill) {
    return new OnlineBackfill.Owner() {
      @Override
      public void save() {
        JobAttempt.this.save(dryRun, backfill);
      }

      @Override
      public boolean isPaused() {
        return JobAttempt.this.isPaused();
      }

      @Override
      public boolean catchesUpAtEnd() {
        return isMove();
      }
    };
  }

  private void finish(DryRun dryRun, OnlineBackfill backfill) {
    OnlineBackfill.Owner owner = ownerOf(dryRun, backfill);
    for (int conflicts = 0; ; ) {
      while (backfill.hasMoreRuns() || isPaused()) {
        if (isPaused() && !backfill.hasInterruptedRun()) {
          LockWaitTimeout.sleep(PAUSE);
          backfill.catchUp();
          owner.save();
        } else {
          backfill.backfillNextRun(owner);
        }
      }
      if (isMove()) {
        if (cutover.tryCommit(lease, dryRun.backfill(), backfill, owner::save)) {
          return;
        }
        continue;
      }
      try {
        commit(dryRun, backfill);
        return;
      } catch (HalcyonException | SqlError e) {
        SqlError error =
            e instanceof HalcyonException failed
                ? SqlFailureTranslator.toSqlError(failed)
                : (SqlError) e;
        if (!backfill.isConsistent()
            || !error.sqlState().equals(SqlState.SERIALIZATION_FAILURE)
            || ++conflicts == CONFLICTS_MAX) {
          throw e;
        }
        LockWaitTimeout.sleep(PAUSE.multipliedBy(conflicts - 1));
        save(dryRun, backfill);
      }
    }
  }

  private boolean isPaused() {
    checkCancelled.run();
    return lease.job().state() == Job.State.PAUSED;
  }

  /// Retries transient failures, because an interruption would lose the current run.
  private void save(DryRun dryRun, OnlineBackfill backfill) {
    for (int attempts = 1; ; attempts++) {
      try {
        requireCurrent(dryRun, catalogs.current());
        lease.renew(transaction ->
            storeCheckpoint(
                transaction,
                dryRun,
                backfill.checkpoint(dryRun.digest(), transaction.readTimestamp())));
        return;
      } catch (HalcyonException e) {
        if (attempts == SAVE_ATTEMPTS_MAX
            || !JobErrors.isTransient(SqlFailureTranslator.toSqlError(e))) {
          throw e;
        }
        LockWaitTimeout.sleep(PAUSE);
      }
    }
  }

  private JobRun storeCheckpoint(
      ReadsAndWrites transaction, DryRun dryRun, JobRun.Checkpoint checkpoint) {
    for (int draft : checkpoint.drafts()) {
      if (!StorageIdAllocator.renew(transaction, draft)) {
        throw new Outdated("its backfill was abandoned");
      }
    }
    JobRun.Checkpoint stored = dryRun.keys().store(transaction, checkpoint);
    if (stored == null) {
      throw new Outdated("its checkpoint expired");
    }
    return lease.run().withCheckpoint(stored, positions, drawn());
  }

  private static void requireCurrent(DryRun dryRun, CatalogSnapshot committed) {
    if (!dryRun.backfill().digest(committed).equals(dryRun.digest())) {
      throw new Outdated("another statement changed its table");
    }
  }

  /// Runs the statement and commits it. The arguments are both null or both non-null.
  private void commit(@Nullable DryRun dryRun, @Nullable OnlineBackfill pass) {
    EngineTransaction transaction = begin();
    try {
      if (dryRun != null && pass != null) {
        lockTables(transaction, dryRun, pass);
      }
      Job job = lease.readOwnedJob(transaction.storage());
      if (pass != null && job.state() == Job.State.PAUSED) {
        throw new SqlError(SqlState.SERIALIZATION_FAILURE, "the job is paused");
      }
      CatalogSnapshot before = transaction.snapshot();
      SessionContext session = openSession(transaction::snapshot);
      SchemaChangeRunner runner = new SchemaChangeRunner(backfills, transaction, statement());
      DdlExecutor.DdlResult changed =
          runner.applyToCatalog(session, true, true, positions(transaction));
      BackfillPlan backfill = changed.backfill();
      if (dryRun != null && backfill != null && !backfill.digest(before).equals(dryRun.digest())) {
        throw new Outdated("its names now resolve to different objects");
      }
      runner.complete(before, changed, pass, session);
      JobStore.end(transaction.storage(), job, pass == null ? 0 : pass.rows(), drawn(), null);
      JobStore.removeRunWithEnd(transaction.storage(), job.id());
      var _ = transaction.commit(Long.MAX_VALUE);
      modifications.add(transaction.tableModifier().modifiedRows().counts());
    } catch (HalcyonException e) {
      // Writers were blocked for the transaction's whole lifetime, so do not retry.
      if (e.failure() instanceof Failure.TxnEnded) {
        throw SqlFailureTranslator.toSqlError(e);
      }
      throw e;
    } finally {
      transaction.end();
    }
  }

  private void lockTables(EngineTransaction transaction, DryRun dryRun, OnlineBackfill backfill) {
    try {
      new SchemaChangeRunner(backfills, transaction, statement())
          .lockTablesExclusive(
              dryRun.backfill().tables(),
              () -> {
                backfill.catchUp();
                requireCurrent(dryRun, catalogs.current());
                backfill.reportIfDue(ownerOf(dryRun, backfill));
              });
    } catch (HalcyonException e) {
      // A job may wait for longer than a transaction's lifetime.
      if (e.failure() instanceof Failure.TxnEnded) {
        throw new SqlError(
            SqlState.SERIALIZATION_FAILURE, "other transactions kept using the table");
      }
      throw e;
    }
  }

  private Statement statement() {
    return Parser.parse(lease.job().statement()).getFirst();
  }

  private boolean isMove() {
    return lease.job().move() != null;
  }

  private EngineTransaction begin() {
    return transactions.beginInternal(database, timeout);
  }

  /// Supplies the storage ids of new sequences, so that every run of the statement gets the same
  /// ones.
  private IntSupplier positions(EngineTransaction transaction) {
    AtomicInteger taken = new AtomicInteger();
    return () -> {
      if (taken.get() == positions.size()) {
        positions.add(
            StorageIdAllocator.allocateForSequence(storage, transaction.snapshot().database()));
      }
      return positions.get(taken.getAndIncrement());
    };
  }

  /// Returns the submitter's session context, with names resolved in the given catalog.
  private SessionContext openSession(Supplier<CatalogSnapshot> catalog) {
    lease.job().asker().requireRoleIn(catalog.get());
    JobSession session = sessions.open(submitter, database, catalog, timeout.cancelled());
    openSessions.add(session);
    return session.context();
  }

  /// Returns the last value of each sequence that this attempt or an earlier one has used.
  List<DrawnValue> drawn() {
    List<DrawnValue> all = lease.run().drawn();
    for (JobSession session : openSessions) {
      all = DrawnValue.latest(all, session.drawn().get());
    }
    return all;
  }

  /// Releases the advisory locks that the job's expressions acquired.
  @Override
  public void close() {
    openSessions.forEach(session -> session.release().run());
  }
}
