package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogVersionGate;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ReadVersions;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.notify.NotificationFeed;
import io.halcyon.sql.role.SessionStartup;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.BackfillPlan;
import io.halcyon.sql.table.BackfillRowProcessor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The SQL engine over the distributed key-value store. Thread-safe.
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
  private final NotificationFeed notifications;
  private final ProcessMemory memory;
  private volatile LayoutCache newest;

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
        notifications);
  }

  DistributedSqlEngine(
      Storage storage,
      EngineConfig config,
      ProcessMemory memory,
      PhysicalClock clock,
      NotificationFeed notifications) {
    this.notifications = notifications;
    this.clock = clock;
    this.storage = storage;
    this.config = config;
    this.statistics = new StatisticsCache(storage, clock);
    this.counters = new LocalStatistics(clock);
    this.maintenance = new BackgroundMaintenance(this);
    this.jobs = new Jobs(this);
    this.memory = memory;
    this.sequences = new Sequences(storage);
    this.newest = new LayoutCache(new CatalogSnapshot(0, List.of()), SessionContext.FOR_TEXTS);
    this.leases =
        new CatalogLeases(storage, this::layouts, config.catalogLease(), clock::monotonicNanos);
  }

  @Override
  public SessionStartup admit(String database, String user, boolean authenticated) {
    try {
      CatalogSnapshot catalog = catalog();
      // At an older cluster version, any name means the only database, as it does on the older
      // routers.
      String name = CatalogVersionGate.hasDatabases(storage, catalog) ? database : "";
      return SessionStartup.of(catalog, name, user, authenticated);
    } catch (HalcyonException e) {
      throw new SqlError(
              SqlState.CANNOT_CONNECT_NOW, "the catalog cannot be read: " + e.failure().message())
          .withHint("Retry, or run halcyon doctor to check the cluster.");
    }
  }

  @Override
  public EngineSession open(int database) {
    return new DistributedEngineSession(this, database);
  }

  @Override
  public LocalStatistics counters() {
    return counters;
  }

  /// Returns the whole current catalog. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if it cannot be read
  public CatalogSnapshot catalog() {
    return storage.readSnapshot(this::snapshot);
  }

  /// Returns the newest catalog that this process has read, without blocking.
  public CatalogSnapshot cachedCatalog() {
    return newest.snapshot();
  }

  /// Changes the catalog in a separate transaction, outside any session. Blocks.
  ///
  /// @return the result of `change`
  public <R> R changeCatalog(Function<StorageTransaction, R> change) {
    try (SchemaChangeBarrier barrier = newSchemaChangeBarrier(() -> false)) {
      barrier.fenceAndAwaitLeases(RESTORE_EXPECTED);
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        R result = change.apply(transaction);
        barrier.commit(transaction, Long.MAX_VALUE);
        return result;
      } finally {
        transaction.rollback();
      }
    }
  }

  /// Schedules a background `ANALYZE` of tables that were loaded in bulk.
  public void analyzeSoon(List<Integer> tables) {
    tables.forEach(table -> maintenance.recordChanges(Map.of(table, (long) Integer.MAX_VALUE)));
  }

  /// Returns a timestamp at which all previously acknowledged writes are visible. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read
  public long now() {
    return storage.readSnapshot(transaction -> {
      var _ = CatalogStore.version(transaction);
      return transaction.readTimestamp();
    });
  }

  /// Returns the tables as of a timestamp. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read; with
  ///   `OutOfRange` if that version was garbage collected
  public ChangefeedSchema schemaAt(long timestamp) {
    return new ChangefeedSchema(layoutsAt(timestamp));
  }

  /// Like {@link #schemaAt(long)}, for a feed that may be far behind: reads only the changes since
  /// its previous schema.
  public ChangefeedSchema schemaAt(long timestamp, ChangefeedSchema previous) {
    return new ChangefeedSchema(
        storage.readSnapshotAt(
            timestamp,
            transaction -> {
              LayoutCache shared = newest;
              boolean behind = CatalogStore.peekVersion(transaction) < shared.snapshot().version();
              return layouts(transaction, behind ? previous.layouts() : shared);
            }));
  }

  /// Returns the memory and the disk space for the rows of all statements.
  public ProcessMemory memory() {
    return memory;
  }

  /// Releases the catalog lease and acquires no other; statements still work. Blocks for at most a
  /// second.
  public void releaseCatalogLease() {
    leases.close();
  }

  /// Returns the runner of schema change jobs.
  public Jobs jobs() {
    return jobs;
  }

  /// Returns a worker for a backfill plan.
  ///
  /// @param table the descriptor under which the rows will be stored
  BackfillRowProcessor worker(
      BackfillPlan backfill, TableDescriptor table, SessionContext session) {
    LayoutCache layouts = new LayoutCache(backfill.catalog(), SessionContext.FOR_TEXTS);
    return new BackfillRowProcessor(
        backfill, table, layouts::build, statistics, Executor.contextWithoutTables(session));
  }

  Sequences sequences() {
    return sequences;
  }

  EngineConfig config() {
    return config;
  }

  Storage storage() {
    return storage;
  }

  PhysicalClock clock() {
    return clock;
  }

  StatisticsCache statistics() {
    return statistics;
  }

  NotificationFeed notifications() {
    return notifications;
  }

  BackgroundMaintenance maintenance() {
    return maintenance;
  }

  CatalogLeases leases() {
    return leases;
  }

  /// Begins an internal read-only transaction on a database. It has no temporary tables and cannot
  /// be cancelled.
  EngineTransaction beginReadOnly(int database) {
    return begin(
        database, TransactionMode.READ_ONLY_SNAPSHOT, new TemporaryTables(memory), this::noTimeout);
  }

  /// Like {@link #beginReadOnly}, but reads the catalog version instead of using the lease.
  EngineTransaction beginReadOnlyWithoutLease(int database) {
    TransactionMode mode = TransactionMode.READ_ONLY_SNAPSHOT;
    return begin(
        storage.begin(mode), database, mode, new TemporaryTables(memory), this::noTimeout, false);
  }

  /// Begins a transaction of a session.
  EngineTransaction begin(
      int database,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout) {
    maintenance.startIfDue();
    // A lease covers only the current catalog, not reads of the past.
    return begin(
        storage.beginForClient(mode), database, mode, temporary, timeout, mode.readAt() == null);
  }

  /// Begins the transaction of a single read-only statement at the current time.
  EngineTransaction beginQuery(
      int database,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout) {
    maintenance.startIfDue();
    return begin(storage.beginQuery(), database, mode, temporary, timeout, true);
  }

  /// Begins a session's read-only transaction at a recent snapshot. Returns null if the catalog has
  /// changed since that snapshot, because schema, privileges and policies must always be current.
  @Nullable EngineTransaction beginStale(
      int database,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout,
      long maxStalenessMillis,
      boolean oneQuery) {
    StorageTransaction stored = storage.beginStale(maxStalenessMillis, oneQuery);
    if (stored == null) {
      return null;
    }
    EngineTransaction begun = null;
    boolean current = false;
    try {
      CatalogLease lease = leases.current();
      long version =
          lease != null && lease.since() <= stored.readTimestamp()
              ? lease.version()
              : CatalogStore.peekVersion(stored);
      if (version == (lease == null ? catalog().version() : lease.version())) {
        begun = begin(stored, database, mode, temporary, timeout, true);
        // The transaction may have entered a newer lease.
        current = begun.snapshot().version() == version;
      }
      return current ? begun : null;
    } finally {
      if (begun == null) {
        stored.rollback();
      } else if (!current) {
        begun.end();
      }
    }
  }

  private EngineTransaction begin(
      StorageTransaction stored,
      int database,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout,
      boolean leased) {
    StorageTransaction transaction = temporary.wrap(stored);
    boolean begun = false;
    try {
      SharedMetadataLocks sharedLocks = new SharedMetadataLocks(storage);
      CatalogLease lease = leased ? leases.enter() : null;
      if (lease != null && lease.layouts().snapshot().find(database) == null) {
        // The lease may have expired unnoticed, and the database may have been created since.
        lease.leave(sharedLocks);
        lease = null;
      }
      transaction =
          new SchemaBoundTransaction(
              transaction,
              database,
              leases,
              this::layoutsUnvalidated,
              sharedLocks,
              new ReadVersions(storage),
              lease);
      EngineTransaction made =
          new EngineTransaction(
              this, (SchemaBoundTransaction) transaction, mode, temporary, timeout);
      begun = true;
      return made;
    } finally {
      if (!begun) {
        transaction.rollback();
      }
    }
  }

  private LockWaitTimeout noTimeout() {
    return new LockWaitTimeout(clock, () -> false, 0);
  }

  /// Returns a new barrier that keeps other transactions from conflicting with DDL.
  ///
  /// @param locking whether the DDL may be waiting for a lock, or is overdue
  SchemaChangeBarrier newSchemaChangeBarrier(BooleanSupplier locking) {
    return new SchemaChangeBarrier(storage, leases, clock, locking);
  }

  /// Returns the catalog that a transaction sees.
  CatalogSnapshot snapshot(StorageTransaction transaction) {
    return layouts(transaction).snapshot();
  }

  private LayoutCache layoutsUnvalidated(StorageTransaction transaction) {
    LayoutCache known = newest;
    if (known.snapshot().version() == CatalogStore.peekVersion(transaction)) {
      return known;
    }
    return layoutsAt(transaction.readTimestamp());
  }

  private LayoutCache layoutsAt(long timestamp) {
    return storage.readSnapshotAt(timestamp, this::layouts);
  }

  private LayoutCache layouts(StorageTransaction transaction) {
    return layouts(transaction, newest);
  }

  private LayoutCache layouts(StorageTransaction transaction, LayoutCache known) {
    CatalogSnapshot seen = CatalogStore.load(storage, transaction, known.snapshot());
    long version = seen.version();
    if (known.snapshot().version() == version) {
      return known;
    }
    LayoutCache loaded = known.updatedTo(seen);
    if (version > newest.snapshot().version()) {
      newest = loaded;
    }
    return loaded;
  }
}
