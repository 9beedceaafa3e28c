package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CatalogLevel;
import io.halcyon.sql.catalog.CatalogSnapshot;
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
import io.halcyon.sql.role.Admission;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.RowWork;
import io.halcyon.sql.table.RowWorker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// SQL over a store of keys. Thread-safe.
///
/// A transaction goes by a copy of the catalog of one version, and commits only if the tables that
/// it has used have not changed under it: see {@link SchemaBoundTransaction}.
public final class StoredEngine implements SqlEngine {
  /// Time allowed for writing the catalog of a large backup.
  private static final Duration RESTORE_EXPECTED = Duration.ofMinutes(1);

  private final Storage storage;
  private final EngineConfig config;
  private final PhysicalClock clock;
  private final Sequences sequences;
  private final CatalogLeases leases;
  private final StatisticsCache statistics;
  private final Upkeep upkeep;
  private final LocalStatistics counters;
  private final Jobs jobs;
  private final NotificationFeed notifications;
  private final ProcessMemory memory;
  private volatile LayoutCache newest;

  /// Makes an engine whose sessions can notify, but not listen.
  public StoredEngine(Storage storage, EngineConfig config, PhysicalClock clock) {
    this(storage, config, clock, NotificationFeed.NONE);
  }

  /// @param notifications brings sessions what they listen to
  public StoredEngine(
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

  StoredEngine(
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
    this.upkeep = new Upkeep(this);
    this.jobs = new Jobs(this);
    this.memory = memory;
    this.sequences = new Sequences(storage);
    this.newest = new LayoutCache(new CatalogSnapshot(0, List.of()), SessionContext.FOR_TEXTS);
    this.leases =
        new CatalogLeases(storage, this::layouts, config.catalogLease(), clock::monotonicNanos);
  }

  @Override
  public Admission admit(String database, String user, boolean authenticated) {
    try {
      CatalogSnapshot catalog = catalog();
      // At an earlier level any name means the one database, as it does at the routers of then.
      String name = CatalogLevel.hasDatabases(storage, catalog) ? database : "";
      return Admission.of(catalog, name, user, authenticated);
    } catch (HalcyonException e) {
      throw new SqlError(
              SqlState.CANNOT_CONNECT_NOW, "the catalog cannot be read: " + e.failure().message())
          .withHint("Retry, or run halcyon doctor to check the cluster.");
    }
  }

  @Override
  public EngineSession open(int database) {
    return new StoredSession(this, database);
  }

  @Override
  public LocalStatistics counters() {
    return counters;
  }

  /// Returns the whole catalog as it is now. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if it cannot be read
  public CatalogSnapshot catalog() {
    return storage.look(this::snapshot);
  }

  /// Returns the newest catalog that this process has read, without blocking.
  public CatalogSnapshot cachedCatalog() {
    return newest.snapshot();
  }

  /// Changes the catalog beside all sessions, in a transaction of its own. Blocks.
  ///
  /// @return what came of it
  public <R> R changeCatalog(Function<StorageTransaction, R> change) {
    try (SchemaChange making = schemaChange(() -> false)) {
      making.keepLeasesAway(RESTORE_EXPECTED);
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        R result = change.apply(transaction);
        making.commit(transaction, Long.MAX_VALUE);
        return result;
      } finally {
        transaction.rollback();
      }
    }
  }

  /// Has tables analyzed that came with all their rows at once, soon and in the background.
  public void analyzeSoon(List<Integer> tables) {
    tables.forEach(table -> upkeep.changed(Map.of(table, (long) Integer.MAX_VALUE)));
  }

  /// Returns a timestamp at which all can be read that was acknowledged before. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read
  public long now() {
    return storage.look(transaction -> {
      var _ = CatalogStore.version(transaction);
      return transaction.readTimestamp();
    });
  }

  /// Returns the tables that there were at a timestamp. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the catalog cannot be read; with
  ///   `OutOfRange` if it is no longer known
  public FedSchema schemaAt(long timestamp) {
    return new FedSchema(layoutsAt(timestamp));
  }

  /// As {@link #schemaAt(long)}, for a feed that may be far behind: it reads only what has changed
  /// since its previous schema.
  public FedSchema schemaAt(long timestamp, FedSchema previous) {
    return new FedSchema(
        storage.lookAt(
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

  /// Returns the catalog lease and takes no other; statements still work. Blocks for a second at
  /// most.
  public void releaseCatalogLease() {
    leases.close();
  }

  /// Returns the long changes of the schema.
  public Jobs jobs() {
    return jobs;
  }

  /// Returns what does work on rows.
  ///
  /// @param table as it is to be stored
  RowWorker worker(RowWork work, TableDescriptor table, SessionContext session) {
    LayoutCache layouts = new LayoutCache(work.catalog(), SessionContext.FOR_TEXTS);
    return new RowWorker(
        work, table, layouts::make, statistics, Executor.contextWithoutTables(session));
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

  Upkeep upkeep() {
    return upkeep;
  }

  CatalogLeases leases() {
    return leases;
  }

  /// Begins to look at a database, without anything temporary; nobody cancels that.
  EngineTransaction look(int database) {
    return begin(database, TransactionMode.LOOK, new TemporaryTables(memory), this::endless);
  }

  /// As {@link #look}; it reads the catalog's version.
  EngineTransaction lookWithoutLease(int database) {
    TransactionMode mode = TransactionMode.LOOK;
    return begin(
        storage.begin(mode), database, mode, new TemporaryTables(memory), this::endless, false);
  }

  /// Begins a transaction of a session.
  EngineTransaction begin(
      int database, TransactionMode mode, TemporaryTables temporary, Supplier<Patience> patience) {
    upkeep.used();
    // A lease is of the present.
    return begin(
        storage.beginForClient(mode), database, mode, temporary, patience, mode.readAt() == null);
  }

  /// Begins the transaction of one statement that only reads the present.
  EngineTransaction beginQuery(
      int database, TransactionMode mode, TemporaryTables temporary, Supplier<Patience> patience) {
    upkeep.used();
    return begin(storage.beginQuery(), database, mode, temporary, patience, true);
  }

  /// Begins a session's read-only transaction at a recent snapshot. Returns null if the catalog has
  /// changed since then: schema, privileges and policies are always those of the present.
  @Nullable EngineTransaction beginStale(
      int database,
      TransactionMode mode,
      TemporaryTables temporary,
      Supplier<Patience> patience,
      long maxStalenessMillis,
      boolean oneQuery) {
    StorageTransaction stored = storage.beginStale(maxStalenessMillis, oneQuery);
    if (stored == null) {
      return null;
    }
    EngineTransaction begun = null;
    boolean current = false;
    try {
      Lease lease = leases.current();
      long version =
          lease != null && lease.since() <= stored.readTimestamp()
              ? lease.version()
              : CatalogStore.peekVersion(stored);
      if (version == (lease == null ? catalog().version() : lease.version())) {
        begun = begin(stored, database, mode, temporary, patience, true);
        // It may have entered a later lease.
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
      Supplier<Patience> patience,
      boolean leased) {
    StorageTransaction transaction = temporary.within(stored);
    boolean begun = false;
    try {
      Claims claims = new Claims(storage);
      Lease lease = leased ? leases.enter() : null;
      if (lease != null && lease.layouts().snapshot().find(database) == null) {
        // It may have passed unnoticed, and the database have been made since.
        lease.leave(claims);
        lease = null;
      }
      transaction =
          new SchemaBoundTransaction(
              transaction,
              database,
              leases,
              this::layoutsUnvalidated,
              claims,
              new ReadVersions(storage),
              lease);
      EngineTransaction made =
          new EngineTransaction(
              this, (SchemaBoundTransaction) transaction, mode, temporary, patience);
      begun = true;
      return made;
    } finally {
      if (!begun) {
        transaction.rollback();
      }
    }
  }

  private Patience endless() {
    return new Patience(clock, () -> false, 0);
  }

  /// Returns what makes room for a change of the schema.
  ///
  /// @param locking whether that may be waiting for a lock, or is overdue
  SchemaChange schemaChange(BooleanSupplier locking) {
    return new SchemaChange(storage, leases, clock, locking);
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
    return storage.lookAt(timestamp, this::layouts);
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
    LayoutCache loaded = known.over(seen);
    if (version > newest.snapshot().version()) {
      newest = loaded;
    }
    return loaded;
  }
}
