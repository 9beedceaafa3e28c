package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.store.CheckpointKeys;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.schema.Schema;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.WaitTimer;
import io.halcyon.sql.system.SystemTables;
import io.halcyon.sql.table.RowWork;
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
/// backfill plan. After an {@link OnlinePass} has done the backfill, the statement runs again in a
/// short transaction that publishes the shadow table or index and ends the job. A job therefore
/// needs only the statement's text, and respects other catalog changes made in the meantime. Owned
/// by one thread.
final class JobAttempt implements AutoCloseable {
  /// The limits on starts of the backfill and on serialization failures of the final transaction.
  private static final int BEGINNINGS_MAX = 5;

  private static final int LOSSES_MAX = 30;
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final StoredEngine engine;
  private final JobLease lease;
  private final Runnable working;
  private final Patience patience;
  private final Statement statement;
  private final SessionContext asker;
  private final int database;
  private final List<Integer> positions;
  private final List<StoredServices> served = new ArrayList<>();

  /// Signals that the work so far is unusable, because its tables have changed or it is too old.
  private static final class Outdated extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Outdated(String why) {
      super(why, null, false, false);
    }
  }

  /// @param digest the digest of the backfill plan in the catalog before the statement
  private record Rehearsal(RowWork work, String digest, CheckpointKeys keys) {}

  /// @param working called periodically; may throw
  JobAttempt(StoredEngine engine, JobLease lease, Runnable working) {
    Job job = lease.job();
    BooleanSupplier ends =
        () -> {
          working.run();
          lease.requireHeld();
          return false;
        };
    this.engine = engine;
    this.lease = lease;
    this.asker = job.asker().session();
    this.database = job.asker().databaseId();
    this.patience = Patience.of(asker.services(), engine.clock(), ends);
    this.working = patience::requireUncancelled;
    this.statement = Parser.parse(job.statement()).getFirst();
    this.positions = new ArrayList<>(lease.run().positions());
  }

  /// Returns when the job has succeeded.
  ///
  /// @throws SqlError if the statement fails; 40001 if the job was only interrupted
  /// @throws HalcyonException likewise, depending on its failure
  /// @throws JobLease.Lost if this process no longer owns the job
  void run() {
    JobRun.Checkpoint from = engine.storage().boundsLoads() ? lease.run().checkpoint() : null;
    if (from == null) {
      awaitTurn();
    }
    for (int beginnings = 1; ; beginnings++) {
      try {
        runFrom(from);
        return;
      } catch (Outdated e) {
        if (beginnings == BEGINNINGS_MAX) {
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

  private void awaitTurn() {
    Runnable waiting = patience.begin();
    try (WaitTimer timer = engine.storage().waitTimer()) {
      while (engine.storage().look(transaction -> JobStore.holdsBack(transaction, lease.job()))) {
        timer.waiting();
        waiting.run();
        Patience.pause(PAUSE);
      }
    }
  }

  private void runFrom(JobRun.@Nullable Checkpoint from) {
    Rehearsal rehearsal = rehearse();
    if (rehearsal == null) {
      commit(null, null);
      return;
    }
    JobRun.Checkpoint usable =
        from != null && from.work().equals(rehearsal.digest())
            ? rehearsal.keys().load(engine.storage(), from)
            : null;
    if (usable != null) {
      lease.renew(transaction -> kept(transaction, rehearsal, usable));
    }
    try (OnlinePass pass =
        new OnlinePass(
            engine,
            rehearsal.work(),
            served(rehearsal.work()::catalog),
            usable,
            lease::until,
            working)) {
      finish(rehearsal, pass);
    } catch (HalcyonException e) {
      throw e.failure() instanceof Failure.OutOfRange
          ? new Outdated("the changes that it needed were garbage collected, or too many")
          : e;
    } catch (SqlError e) {
      // The error may only be due to rows written under a newer schema.
      requireCurrent(rehearsal, engine.catalog());
      throw e;
    }
    rehearsal.keys().discard(engine.storage());
  }

  /// Does the dry run. Returns null if the statement no longer needs an online backfill.
  private @Nullable Rehearsal rehearse() {
    EngineTransaction transaction = begin();
    try {
      CatalogSnapshot before = transaction.snapshot();
      SchemaRunner runner = new SchemaRunner(engine, transaction, statement);
      RowWork work = runner.change(served(transaction::snapshot), true, positions()).work();
      return work != null && runner.isOnline(work)
          ? new Rehearsal(
              work, work.digest(before), CheckpointKeys.of(engine.storage(), work.after().group()))
          : null;
    } finally {
      transaction.end();
    }
  }

  private void finish(Rehearsal rehearsal, OnlinePass pass) {
    for (int losses = 0; ; ) {
      while (pass.hasParts() || isPaused()) {
        if (isPaused()) {
          Patience.pause(PAUSE);
          pass.catchUp();
        } else {
          pass.nextPart();
        }
        save(rehearsal, pass);
      }
      try {
        commit(rehearsal, pass);
        return;
      } catch (HalcyonException | SqlError e) {
        SqlError error = e instanceof HalcyonException failed ? Failed.of(failed) : (SqlError) e;
        if (!pass.isSound()
            || !error.sqlState().equals(SqlState.SERIALIZATION_FAILURE)
            || ++losses == LOSSES_MAX) {
          throw e;
        }
        Patience.pause(PAUSE.multipliedBy(losses - 1));
        save(rehearsal, pass);
      }
    }
  }

  private boolean isPaused() {
    working.run();
    return lease.job().state() == Job.State.PAUSED;
  }

  private void save(Rehearsal rehearsal, OnlinePass pass) {
    requireCurrent(rehearsal, engine.catalog());
    lease.renew(transaction ->
        kept(
            transaction,
            rehearsal,
            pass.checkpoint(rehearsal.digest(), transaction.readTimestamp())));
  }

  private JobRun kept(
      StorageTransaction transaction, Rehearsal rehearsal, JobRun.Checkpoint checkpoint) {
    for (int draft : checkpoint.drafts()) {
      if (!StorageNumbers.keep(transaction, draft)) {
        throw new Outdated("its backfill was abandoned");
      }
    }
    JobRun.Checkpoint stored = rehearsal.keys().store(transaction, checkpoint);
    if (stored == null) {
      throw new Outdated("its checkpoint expired");
    }
    return lease.run().reached(stored, positions);
  }

  private static void requireCurrent(Rehearsal rehearsal, CatalogSnapshot committed) {
    if (!rehearsal.work().digest(committed).equals(rehearsal.digest())) {
      throw new Outdated("another statement changed its table");
    }
  }

  /// Runs the statement and commits it. The arguments are both null or both non-null.
  private void commit(@Nullable Rehearsal rehearsal, @Nullable OnlinePass pass) {
    EngineTransaction transaction = begin();
    try {
      if (rehearsal != null && pass != null) {
        awaitRoom(transaction, rehearsal, pass);
      }
      Job job = lease.held(transaction.storage());
      if (pass != null && job.state() == Job.State.PAUSED) {
        throw new SqlError(SqlState.SERIALIZATION_FAILURE, "the job is paused");
      }
      CatalogSnapshot before = transaction.snapshot();
      SessionContext session = served(transaction::snapshot);
      SchemaRunner runner = new SchemaRunner(engine, transaction, statement);
      Schema.Changed changed = runner.change(session, true, positions());
      RowWork work = changed.work();
      if (rehearsal != null && work != null && !work.digest(before).equals(rehearsal.digest())) {
        throw new Outdated("its names now resolve to different objects");
      }
      runner.complete(before, changed, pass, session);
      JobStore.end(transaction.storage(), job, pass == null ? 0 : pass.rows(), null);
      var _ = transaction.commit(Long.MAX_VALUE);
      engine.upkeep().changed(transaction.changes().counts());
    } catch (HalcyonException e) {
      // Writers were blocked for the transaction's whole lifetime, so do not retry.
      if (e.failure() instanceof Failure.TxnEnded) {
        throw Failed.of(e);
      }
      throw e;
    } finally {
      transaction.end();
    }
  }

  private void awaitRoom(EngineTransaction transaction, Rehearsal rehearsal, OnlinePass pass) {
    try {
      new SchemaRunner(engine, transaction, statement)
          .keepOthersAway(
              rehearsal.work().tables(),
              () -> {
                pass.catchUp();
                save(rehearsal, pass);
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

  private EngineTransaction begin() {
    return engine.begin(
        database, TransactionMode.DEFAULT, new TemporaryTables(engine.memory()), () -> patience);
  }

  /// Supplies the storage ids of new sequences, so that every run of the statement gets the same
  /// ones.
  private IntSupplier positions() {
    AtomicInteger taken = new AtomicInteger();
    return () -> {
      if (taken.get() == positions.size()) {
        positions.add(StorageNumbers.ofPosition(engine.storage()));
      }
      return positions.get(taken.getAndIncrement());
    };
  }

  /// Returns the submitter's session context, with names resolved in the given catalog.
  private SessionContext served(Supplier<CatalogSnapshot> catalog) {
    StoredServices services = new StoredServices(engine, database, patience.cancelled());
    services.within(
        asker.services(),
        () -> new CatalogView(catalog.get(), asker.searchPath(), SystemTables.byName()),
        Authority.of(catalog.get(), asker),
        () -> {},
        SessionServices.NONE::snapshot);
    served.add(services);
    return asker.with(services);
  }

  /// Releases the advisory locks that the job's expressions acquired.
  @Override
  public void close() {
    served.forEach(services -> services.locks().close());
  }
}
