package io.halcyon.sql.engine.transaction;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ReadVersions;
import io.halcyon.sql.catalog.store.SpareObjectIds;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.CatalogLease;
import io.halcyon.sql.engine.catalog.CatalogLeases;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageSnapshot;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Begins {@link EngineTransaction}s, each with a storage transaction and a version of the catalog.
/// Thread-safe.
public final class TransactionFactory {
  private final Storage storage;
  private final CatalogCache catalogs;
  private final CatalogLeases leases;
  private final TransactionResources resources;
  private final ProcessMemory memory;
  private final PhysicalClock clock;
  private final Runnable onUse;

  /// @param onUse runs before a transaction of {@link #begin} or {@link #beginQuery}; must not
  ///   block
  public TransactionFactory(
      Storage storage,
      CatalogCache catalogs,
      CatalogLeases leases,
      StatisticsCache statistics,
      LocalStatistics counters,
      ProcessMemory memory,
      long statementBytesMax,
      long colocatedLoadBytesMax,
      PhysicalClock clock,
      Runnable onUse) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.leases = leases;
    this.resources =
        new TransactionResources(
            storage,
            catalogs,
            new SpareObjectIds(storage),
            statistics,
            counters,
            memory,
            statementBytesMax,
            colocatedLoadBytesMax,
            clock);
    this.memory = memory;
    this.clock = clock;
    this.onUse = onUse;
  }

  /// Returns the newest catalog that this process has read, without blocking.
  public CatalogSnapshot newestCatalog() {
    return catalogs.cached();
  }

  /// Begins an internal read-only transaction on a database. It has no temporary tables and cannot
  /// be cancelled.
  public EngineTransaction beginReadOnly(int database) {
    return begin(
        database,
        TransactionOptions.of(TransactionMode.READ_ONLY_SNAPSHOT, Scope.INTERNAL),
        new TemporaryTables(memory),
        this::noTimeout);
  }

  /// Like {@link #beginReadOnly}, but reads the catalog version instead of using the lease.
  public EngineTransaction beginReadOnlyWithoutLease(int database) {
    TransactionMode mode = TransactionMode.READ_ONLY_SNAPSHOT;
    var options = TransactionOptions.of(mode, Scope.INTERNAL);
    return begin(
        storage.begin(mode),
        database,
        options,
        new TemporaryTables(memory),
        this::noTimeout,
        false);
  }

  /// Begins a transaction of a session.
  public EngineTransaction begin(
      int database,
      TransactionOptions options,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout) {
    onUse.run();
    TransactionMode mode = options.mode();
    // A lease covers only the current catalog, not reads of the past.
    return begin(
        storage.beginForClient(mode), database, options, temporary, timeout, mode.readAt() == null);
  }

  /// Begins the next attempt of a session's transaction.
  ///
  /// @param restarted the result of {@link StorageTransaction#restart}
  /// @param tableLocks the shared metadata locks of the earlier attempt, if it has left any
  public EngineTransaction beginAgain(
      StorageTransaction restarted,
      @Nullable SharedMetadataLocks tableLocks,
      int database,
      TransactionOptions options,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout) {
    SharedMetadataLocks sharedLocks =
        tableLocks == null ? new SharedMetadataLocks(storage) : tableLocks;
    EngineTransaction transaction =
        begin(restarted, sharedLocks, database, options, temporary, timeout, true);
    // The earlier attempt has left its locks to this one.
    transaction.schemaBound().onLockRequest();
    return transaction;
  }

  /// Begins the transaction of a single read-only statement at the current time.
  public EngineTransaction beginQuery(
      int database,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout) {
    onUse.run();
    var options = TransactionOptions.of(mode, Scope.IMPLICIT);
    return begin(storage.beginQuery(), database, options, temporary, timeout, true);
  }

  /// Begins a session's read-only transaction at a recent snapshot. Returns null if the catalog has
  /// changed since that snapshot, because schema, privileges and policies must always be current.
  public @Nullable EngineTransaction beginStale(
      int database,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout,
      long maxStalenessMillis,
      boolean oneQuery) {
    StorageSnapshot stored = storage.beginStale(maxStalenessMillis, oneQuery);
    if (stored == null) {
      return null;
    }
    EngineTransaction begun = null;
    boolean current = false;
    try {
      CatalogLease lease = leases.current(database);
      long version =
          lease != null && lease.since() <= stored.readTimestamp()
              ? lease.version()
              : CatalogStore.peekVersion(stored);
      if (version == (lease == null ? catalogs.current().version() : lease.version())) {
        var options = TransactionOptions.of(mode, Scope.INTERNAL);
        begun = begin(stored, database, options, temporary, timeout, true);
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
      StorageSnapshot stored,
      int database,
      TransactionOptions options,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout,
      boolean leased) {
    return begin(
        stored, new SharedMetadataLocks(storage), database, options, temporary, timeout, leased);
  }

  private EngineTransaction begin(
      StorageSnapshot stored,
      SharedMetadataLocks sharedLocks,
      int database,
      TransactionOptions options,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout,
      boolean leased) {
    Runnable rollback = stored::rollback;
    boolean begun = false;
    try {
      CatalogLease lease = leased ? leases.enter(database) : null;
      if (lease != null && lease.layouts().snapshot().find(database) == null) {
        // The lease may have expired unnoticed, and the database may have been created since.
        lease.leave(sharedLocks);
        lease = null;
      }
      SchemaBoundTransaction bound =
          new SchemaBoundTransaction(
              stored,
              options,
              database,
              leases,
              catalogs::layoutsUnvalidated,
              sharedLocks,
              new ReadVersions(storage),
              lease);
      rollback = bound::rollback;
      EngineTransaction made =
          new EngineTransaction(
              stored,
              bound,
              options,
              temporary,
              timeout,
              new ExclusiveMetadataLocks(
                  storage, leases, clock, bound::mayBeWaitingForLock, database),
              resources);

      begun = true;
      return made;
    } finally {
      if (!begun) {
        sharedLocks.close();
        rollback.run();
      }
    }
  }

  private LockWaitTimeout noTimeout() {
    return new LockWaitTimeout(clock, () -> false, 0);
  }

  /// Begins a transaction for DDL outside any session. It has no temporary tables and no lease.
  public EngineTransaction beginInternal(int database, LockWaitTimeout timeout) {
    onUse.run();
    TransactionMode mode = TransactionMode.DEFAULT;
    return begin(
        storage.beginForClient(mode),
        database,
        TransactionOptions.of(mode, Scope.INTERNAL),
        new TemporaryTables(memory),
        () -> timeout,
        false);
  }
}
