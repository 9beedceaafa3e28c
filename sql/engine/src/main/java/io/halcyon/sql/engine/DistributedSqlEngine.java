package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.StorageMeter;
import io.halcyon.sql.catalog.store.StoredBytes;
import io.halcyon.sql.engine.apply.SubscriptionWorker;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.CatalogLeases;
import io.halcyon.sql.engine.catalog.CatalogQuotas;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier;
import io.halcyon.sql.engine.catalog.TableCache;
import io.halcyon.sql.engine.cron.CronScheduler;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.job.JobRunner;
import io.halcyon.sql.engine.job.JobRunners;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.engine.maintenance.AnalyzeRunner;
import io.halcyon.sql.engine.maintenance.AutoAnalyzer;
import io.halcyon.sql.engine.maintenance.BackgroundMaintenance;
import io.halcyon.sql.engine.maintenance.SqlErasure;
import io.halcyon.sql.engine.maintenance.VectorRetraining;
import io.halcyon.sql.engine.schemachange.Backfills;
import io.halcyon.sql.engine.schemachange.DatabaseCopy;
import io.halcyon.sql.engine.schemachange.IndexRebuilds;
import io.halcyon.sql.engine.schemachange.JobAttempt;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.schemachange.JobSession;
import io.halcyon.sql.engine.schemachange.Jobs;
import io.halcyon.sql.engine.schemachange.MoveCutover;
import io.halcyon.sql.engine.sequence.Sequences;
import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.engine.session.SandboxedFunctionCalls;
import io.halcyon.sql.engine.spread.MoveReport;
import io.halcyon.sql.engine.spread.Spreader;
import io.halcyon.sql.engine.subscription.Sources;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.notify.NotificationFeed;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.restore.DatabaseCopyRunner;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.subscription.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/// The SQL engine over the distributed key-value store. It builds the engine's components and gives
/// each the others that it uses; none of them refers back to it. Thread-safe.
///
/// A transaction uses a cached version of the catalog, and commits only if the tables that it has
/// used are unchanged: see {@link SchemaBoundTransaction}.
public final class DistributedSqlEngine implements SqlEngine {
  /// Time allowed for writing the catalog of a large backup.
  private static final Duration RESTORE_EXPECTED = Duration.ofMinutes(1);

  private final Storage storage;
  private final EngineConfig config;
  private final PhysicalClock clock;
  private final Sequences sequences;
  private final CatalogLeases leases;
  private final StatisticsCache statistics;
  private final BackgroundMaintenance maintenance;
  private final LocalStatistics counters;
  private final Jobs jobs;
  private final IndexRebuilds rebuilds;
  private final MigratedIndexes migrated;
  private final Spreader spreader;
  private final CronScheduler schedules;
  private final NotificationFeed notifications;
  private final ProcessMemory memory;
  private final CatalogCache catalogs;
  private final TransactionFactory transactions;
  private final Backfills backfills;
  private final JobControl jobControl;
  private final AnalyzeRunner analyzer;
  private final Sources sources = new Sources();
  private final ModificationCounts modifications = new ModificationCounts();
  private volatile IntSupplier routers = () -> 1;
  private volatile IntSupplier migratedFrom = () -> 0;
  private volatile boolean maintains = true;

  /// Creates an engine whose sessions can notify, but not listen.
  public DistributedSqlEngine(Storage storage, EngineConfig config, PhysicalClock clock) {
    this(storage, config, clock, NotificationFeed.NONE);
  }

  /// @param notifications delivers notifications to listening sessions
  public DistributedSqlEngine(
      Storage storage, EngineConfig config, PhysicalClock clock, NotificationFeed notifications) {
    this(
        storage,
        config,
        new ProcessMemory(
            config.memoryBytesMax(),
            config.statementBytesMax(),
            new SpillSpace(config.spillDirectory(), config.spillBytesMax())),
        clock,
        notifications,
        Randomness.unseeded());
  }

  DistributedSqlEngine(
      Storage storage,
      EngineConfig config,
      ProcessMemory memory,
      PhysicalClock clock,
      NotificationFeed notifications,
      RandomGenerator random) {
    this.notifications = notifications;
    this.clock = clock;
    this.storage = storage;
    this.config = config;
    this.statistics = new StatisticsCache(storage, clock);
    this.counters = new LocalStatistics(clock);
    this.memory = memory;
    this.sequences = new Sequences(storage);
    this.catalogs = new CatalogCache(storage);
    memory.chargeTenants(CurrentTenant::get, new CatalogQuotas(catalogs));
    this.leases =
        new CatalogLeases(
            storage,
            catalogs::layouts,
            new TableCache(storage, memory, clock),
            config.catalogLease(),
            clock);
    // Maintenance uses transactions and jobs, and is triggered by both, so they look it up late.
    this.transactions =
        new TransactionFactory(
            storage,
            catalogs,
            leases,
            statistics,
            counters,
            memory,
            config.statementBytesMax(),
            config.spread().loadBytesMax(),
            clock,
            () -> {
              if (maintains) {
                maintenance().startIfDue();
              }
              spreader().onUse();
            });
    this.backfills = new Backfills(storage, catalogs, statistics, clock, memory);
    this.jobControl =
        new JobControl(storage, new JobRunners(storage, config.jobLease(), catalogs::cached));
    this.rebuilds = new IndexRebuilds(storage, catalogs, clock);
    this.migrated =
        new MigratedIndexes(
            storage,
            catalogs,
            change -> {
              var _ =
                  changeCatalog(transaction -> {
                    change.accept(transaction);
                    return true;
                  });
            },
            rebuilds);
    this.jobs =
        new Jobs(
            storage,
            catalogs,
            jobControl,
            this::newJobAttempt,
            clock,
            () -> {
              maintenance().removeUnusedIfIdle();
              rebuildIndexes();
            });
    this.schedules = new CronScheduler(storage, catalogs, jobControl, this::openSession, clock);
    this.spreader =
        new Spreader(storage, catalogs, modifications, counters, jobs, config.spread(), clock);
    this.analyzer =
        new AnalyzeRunner(
            storage,
            catalogs,
            transactions,
            statistics,
            counters,
            modifications,
            new VectorRetraining(storage, catalogs, transactions, jobs, clock),
            clock);
    this.maintenance =
        new BackgroundMaintenance(
            storage,
            catalogs,
            sequences,
            counters,
            new AutoAnalyzer(
                catalogs, statistics, modifications, analyzer, () -> routers.getAsInt(), random),
            clock);
    registerJobRunners(jobControl.runners());
  }

  /// Registers the kinds of jobs that need only the engine.
  private void registerJobRunners(JobRunners runners) {
    runners.register(JobKind.SUBSCRIPTION, JobRunner.releasingLease(this::runSubscription));
    runners.register(
        DatabaseCopy.KIND,
        new DatabaseCopyRunner(
            storage,
            catalogs,
            this::changeCatalog,
            sequences,
            statistics,
            this::analyzeSoon,
            memory,
            clock));
  }

  /// Tells the engine how many routers share the writes, including this one.
  public void countRoutersWith(IntSupplier count) {
    routers = count;
  }

  /// Tells the engine the cluster version from which its data was migrated; 0 if it was not. The
  /// value must be current whenever the storage serves.
  public void followMigration(IntSupplier fromVersion) {
    migratedFrom = fromVersion;
  }

  /// Starts the next jobs that rebuild invalid indexes, without waiting for them. Blocks.
  private void rebuildIndexes() {
    migrated.invalidate(migratedFrom.getAsInt());
    if (rebuilds.submit()) {
      jobs.adoptOrphansSoon();
    }
  }

  private JobAttempt newJobAttempt(JobLease lease, Runnable checkCancelled) {
    JobSession.Factory sessions =
        (submitter, database, catalog, cancelled) ->
            newServices(database, cancelled).attachToJob(submitter, catalog);
    return new JobAttempt(
        storage,
        catalogs,
        transactions,
        backfills,
        sessions,
        modifications,
        new MoveCutover(
            storage,
            catalogs,
            leases,
            clock,
            config.spread().pauseMax(),
            config.spread().backoff(),
            config.spread().forceAfter()),
        clock,
        lease,
        checkCancelled);
  }

  private void runSubscription(RunningJob<Integer> job) {
    new SubscriptionWorker(
            storage, catalogs, sources, this::openSession, config.subscriber(), clock, job)
        .run();
  }

  /// Lets subscriptions reach their sources. Called before the first statement.
  public void connectSubscriptionsWith(Source.Factory factory) {
    sources.use(factory);
  }

  private DistributedSessionServices newServices(int database, BooleanSupplier cancelled) {
    return new DistributedSessionServices(
        storage,
        transactions,
        sequences,
        statistics,
        jobControl,
        schedules::reports,
        memory,
        clock,
        new SessionNotifications(storage, notifications, database, memory),
        SandboxedFunctionCalls::of,
        database,
        cancelled);
  }

  @Override
  public SessionStartup admit(String database, String user, boolean authenticated) {
    try {
      // Only a read that has succeeded shows that the router knows of a migration.
      CatalogSnapshot catalog = catalog();
      migrated.invalidate(migratedFrom.getAsInt());
      return SessionStartup.of(catalog, database, user, authenticated);
    } catch (HalcyonException e) {
      throw new SqlError(
              SqlState.CANNOT_CONNECT_NOW, "the catalog cannot be read: " + e.failure().message())
          .withHint("Retry, or run halcyon doctor to check the cluster.");
    }
  }

  /// See {@link CatalogLeases#coversSharedObjectsOf}.
  public boolean isLeased(long catalogVersion) {
    return leases.coversSharedObjectsOf(catalogVersion);
  }

  @Override
  public EngineSession open(int database) {
    return openSession(database);
  }

  private DistributedEngineSession openSession(int database) {
    migrated.invalidate(migratedFrom.getAsInt());
    return new DistributedEngineSession(
        database,
        storage,
        transactions,
        cancelled -> newServices(database, cancelled),
        backfills,
        jobs,
        sources,
        jobControl,
        analyzer,
        modifications,
        counters,
        memory,
        clock);
  }

  @Override
  public LocalStatistics counters() {
    return counters;
  }

  /// Returns the whole current catalog. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if it cannot be read
  public CatalogSnapshot catalog() {
    return catalogs.current();
  }

  @Override
  public CatalogSnapshot cachedCatalog() {
    return catalogs.cached();
  }

  public StorageMeter storageMeter() {
    return statistics.meter();
  }

  /// Returns the sizes of all databases and owners. Blocks.
  public StoredBytes storedBytes() {
    return statistics.meter().totals(cachedCatalog());
  }

  /// Changes the catalog in a separate transaction, outside any session. Blocks.
  ///
  /// @return the result of `change`
  public <R> R changeCatalog(Function<StorageTransaction, R> change) {
    try (SchemaChangeBarrier barrier =
        new SchemaChangeBarrier(storage, leases, clock, () -> false)) {
      barrier.fenceAndAwaitLeases(RESTORE_EXPECTED);
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        R result = change.apply(transaction);
        barrier.commit(transaction, Long.MAX_VALUE);
        rebuilds.expect();
        return result;
      } finally {
        transaction.rollback();
      }
    }
  }

  /// Schedules a background `ANALYZE` of tables that were loaded in bulk.
  public void analyzeSoon(List<Integer> tables) {
    tables.forEach(table -> modifications.add(Map.of(table, (long) Integer.MAX_VALUE)));
  }

  /// Returns a timestamp at which all previously acknowledged writes are visible. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read
  public long now() {
    return catalogs.now();
  }

  /// Returns the tables as of a timestamp. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read; with
  ///   `OutOfRange` if that version was garbage collected
  public ChangefeedSchema schemaAt(long timestamp) {
    return catalogs.schemaAt(timestamp);
  }

  /// Like {@link #schemaAt(long)}, for a feed that may be far behind: reads only the changes since
  /// its previous schema.
  public ChangefeedSchema schemaAt(long timestamp, ChangefeedSchema previous) {
    return catalogs.schemaAt(timestamp, previous);
  }

  /// Returns the memory and the disk space for the rows of all statements.
  public ProcessMemory memory() {
    return memory;
  }

  @Override
  public void markIdle() {
    leases.markIdle();
  }

  /// Releases the catalog lease and acquires no other; statements still work. Blocks for at most a
  /// second.
  public void releaseCatalogLease() {
    leases.close();
  }

  /// Returns whether a database's statements now run under a catalog lease. Never blocks.
  public boolean hasCatalogLease(int database) {
    return leases.current(database) != null;
  }

  /// Sets whether statements start the periodic maintenance, such as the automatic `ANALYZE`.
  public void allowMaintenance(boolean allowed) {
    maintains = allowed;
  }

  /// Returns the runner of schema change jobs.
  public Jobs jobs() {
    return jobs;
  }

  /// Returns what submits and controls jobs, and has their runners.
  public JobControl jobControl() {
    return jobControl;
  }

  /// Returns what runs the schedules of `pg_cron`.
  public CronScheduler schedules() {
    return schedules;
  }

  /// Returns what spreads colocated tables.
  public Spreader spreader() {
    return spreader;
  }

  /// See {@link MoveReport#all}. Blocks.
  public List<MoveReport> moves() {
    return storage.readSnapshot(
        snapshot -> MoveReport.all(snapshot, catalogs.snapshot(snapshot).whole()));
  }

  /// Starts the SQL part of an erasure. Blocks.
  public SqlErasure erasure(SqlErasure.Retry retry) {
    retry.run(schedules::eraseErrors);
    var ddl = new ErasureDdl(catalogs, this::openSession, clock);
    return new SqlErasure(storage, catalogs, statistics, analyzer, maintenance, ddl, retry);
  }

  TransactionFactory transactions() {
    return transactions;
  }

  Storage storage() {
    return storage;
  }

  StatisticsCache statistics() {
    return statistics;
  }

  BackgroundMaintenance maintenance() {
    return maintenance;
  }
}
