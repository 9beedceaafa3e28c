package io.halcyon.sql.engine.transaction;

import static io.halcyon.sql.engine.transaction.SchemaBoundTransaction.isShared;

import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogVersionGate;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ObjectIds;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.StatisticsStore;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.DdlTransaction;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MetadataLocks;
import io.halcyon.sql.engine.lock.ObjectLocks;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import io.halcyon.sql.engine.lock.TableLockMode;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.scan.TableCounts;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.table.write.ChangeRecorder;
import io.halcyon.sql.table.write.DeferredConstraints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's SQL transaction: a storage transaction, plus the catalog as the transaction sees and
/// edits it. Owned by the session's thread.
public final class EngineTransaction implements DdlTransaction {
  private final Storage cluster;
  private final CatalogCache catalogs;
  private final LocalStatistics counters;
  private final ProcessMemory memory;
  private final long statementBytesMax;
  private final long colocatedLoadBytesMax;
  private final PhysicalClock clock;
  private final SchemaBoundTransaction storage;
  private final Supplier<LockWaitTimeout> timeout;
  private final long begunNanos;
  private final TemporaryTables temporary;
  private final CatalogEdit edit;
  private final ObjectIds ids;
  private final TableReader tables;

  private final ExclusiveMetadataLocks exclusiveLocks;
  private final CatalogVersionCheck catalogCheck;
  // Null unless the transaction reads the past.
  private final @Nullable PastCatalog past;
  // This field and the next three are created lazily; a query needs none.
  private @Nullable DdlSerializer ddlSerializer;
  private @Nullable SequenceLocks sequenceLocks;
  private @Nullable TableModifier tableModifier;
  private @Nullable ShadowStorageLeases shadowStorage;
  private final List<Runnable> endActions = new ArrayList<>();
  private final TransactionOptions options;
  private TransactionMode mode;
  // The committed catalog; the next field adds the temporary objects.
  private CatalogSnapshot stored;
  private LayoutCache committed;
  private LayoutCache layouts;
  private int rowVersion = RowVersions.NONE;

  /// Whether the transaction has started DDL.
  private boolean ddlStarted;

  private boolean hasWritableSavepoint;
  private boolean restartable = true;
  private boolean explicitLocks;
  private @Nullable TableLockMode strongestTableLock;
  private boolean ended;

  /// @param timeout supplies the current statement's lock timeout
  /// @param cluster the storage, for work outside this transaction
  EngineTransaction(
      SchemaBoundTransaction storage,
      TransactionOptions options,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout,
      ExclusiveMetadataLocks exclusiveLocks,
      Storage cluster,
      CatalogCache catalogs,
      StatisticsCache statistics,
      LocalStatistics counters,
      ProcessMemory memory,
      long statementBytesMax,
      long colocatedLoadBytesMax,
      PhysicalClock clock) {
    this.cluster = cluster;
    this.catalogs = catalogs;
    this.counters = counters;
    this.memory = memory;
    this.statementBytesMax = statementBytesMax;
    this.colocatedLoadBytesMax = colocatedLoadBytesMax;
    this.clock = clock;
    this.storage = storage;
    this.timeout = timeout;
    this.begunNanos = clock.monotonicNanos();
    this.options = options;
    this.mode = options.mode();
    this.past = mode.readAt() == null ? null : new PastCatalog(catalogs);
    this.temporary = temporary;
    this.stored = storage.latest().snapshot();
    this.committed = temporary.overlay(storage.latest());
    this.edit = new CatalogEdit(committed.snapshot(), storage.roles());
    this.ids = new ObjectIds(cluster);

    this.exclusiveLocks = exclusiveLocks;
    this.catalogCheck = new CatalogVersionCheck(storage, this::switchToLatestCatalog);
    this.layouts = committed;
    this.tables =
        new TableReader(
            storage,
            this::layoutForRead,
            new PartitionRouter(this::snapshot, this::layout),
            statistics,
            this::requireLockingAllowed);
    this.tables.setSideSnapshots(
        this::allowsSideSnapshot, () -> cluster.beginForClient(TransactionMode.READ_ONLY_SNAPSHOT));
    this.tables.locks().follow(options);
    this.tables.locks().setSharedTables(table -> !table.temporary() && hasCommittedStorage(table));
    this.tables.setSupportsShardJoins(() -> cluster.clusterVersion() >= Fragment.JOINS_LEVEL);
  }

  /// Registers a table as read, and returns its layout.
  private TableLayout layoutForRead(long id) {
    storage.registerUse((int) id, false, committed.snapshot());
    return layout(id);
  }

  /// Registers a table as possibly written, and returns its layout.
  private TableLayout layoutForWrite(long id) {
    storage.registerUse((int) id, true, committed.snapshot());
    return layout(id);
  }

  /// Returns whether a search of a table reads a separate snapshot. Only a serializable transaction
  /// needs one, because only it validates its scans and advances its snapshot to the rows that it
  /// locks.
  private boolean allowsSideSnapshot(int table) {
    return mode.isolation() == TransactionMode.Isolation.SERIALIZABLE
        && !ddlStarted
        && allowsConcurrentWriters(table);
  }

  private void requireLockingAllowed(LockStrength strength) {
    WriteAccess.require(mode(), "SELECT FOR " + strength.words());
    explicitLocks = true;
  }

  /// Returns whether a locking clause or `LOCK TABLE` has asked for locks.
  boolean hasExplicitLocks() {
    return explicitLocks;
  }

  /// Records a `LOCK TABLE`.
  public void onLockTable(TableLockMode lockMode) {
    explicitLocks = true;
    if (strongestTableLock == null || lockMode.compareTo(strongestTableLock) > 0) {
      strongestTableLock = lockMode;
    }
  }

  @Nullable TableLockMode strongestTableLock() {
    return strongestTableLock;
  }

  /// See {@link SchemaBoundTransaction#passOnSharedLocks}.
  SharedMetadataLocks passOnSharedLocks() {
    return storage.passOnSharedLocks();
  }

  void markLocksInherited() {
    storage.markLocksInherited();
  }

  /// See {@link SchemaBoundTransaction#usedTableOf}.
  @Nullable TableDescriptor usedTableOf(byte[] key) {
    return storage.usedTableOf(key);
  }

  /// Returns whether the transaction has scanned ranges in the storage of a conflicting key.
  boolean hasScanned(byte[] key) {
    return storage.hasScanned(key);
  }

  @Override
  public StorageTransaction storage() {
    return storage;
  }

  CachedTableTransaction cachedTables() {
    return storage.cachedTables();
  }

  /// Returns the storage, for work outside this transaction.
  public Storage engineStorage() {
    return cluster;
  }

  @Override
  public TemporaryTables temporary() {
    return temporary;
  }

  public StatementStack statementStack() {
    return storage.statementStack();
  }

  public TransactionMode mode() {
    return mode;
  }

  /// Returns whether the transaction has read and done nothing yet, so that it can be restarted at
  /// a later snapshot.
  public boolean isRestartable() {
    return restartable;
  }

  /// Records that a statement depends on the transaction's snapshot or has changed its state.
  public void markUsed() {
    restartable = false;
  }

  /// Sets whether further writes are rejected. Earlier writes are committed in either case.
  public void setReadOnly(boolean readOnly) {
    mode = mode.withReadOnly(readOnly);
  }

  /// Returns whether it is read-only, and has no savepoint at which it was not.
  boolean staysReadOnly() {
    return mode.readOnly() && !hasWritableSavepoint;
  }

  public void savepoint(String name) {
    hasWritableSavepoint |= !mode.readOnly();
    tableModifier().changes().savepoint(name);
    storage.savepoint(name);
    edit.savepoint(name);
    ddlSerializer().savepoint(name);
    tableModifier().deferredConstraints().savepoint(name);
  }

  public void rollbackTo(String name) {
    edit.requireSavepoint(name);
    storage.rollbackTo(name);
    edit.rollbackTo(name);
    tableModifier().changes().rollbackTo(name);
    ddlSerializer().rollbackTo(name);
    tableModifier().deferredConstraints().rollbackTo(name);
    tableModifier().prefetches().onRollbackToSavepoint();
    catalogChanged();
  }

  public void release(String name) {
    edit.requireSavepoint(name);
    storage.release(name);
    edit.release(name);
    tableModifier().changes().release(name);
    ddlSerializer().release(name);
    tableModifier().deferredConstraints().release(name);
  }

  /// Starts a statement, which uses the newest catalog known at its snapshot.
  public void beginStatement() {
    if (past != null && statementStack().isEmpty()) {
      past.refresh();
    }
    if (hasSnapshotPerStatement()) {
      storage.newSnapshot();
    }
    if (statementStack().isSnapshotPinned()) {
      return;
    }
    if (ddlStarted) {
      // Validation stays off unless this statement is DDL too.
      var _ = storage.validateReads(false);
    }
    if (hasSnapshotPerStatement()) {
      if (mode.readOnly() && tableModifier().modifiedTables().isEmpty()) {
        storage.forgetTables();
      }
      if (!storage.hasValidLease()) {
        storage.rereadCatalogVersion();
      }
    } else if (!restartable
        && storage.isLeaseUnconfirmed()
        && statementStack().isEmpty()
        && !storage.hasValidLease()) {
      storage.rereadCatalogVersion();
    }
    var _ = switchToLatestCatalog();
  }

  /// Records the roles with whose privileges a statement runs.
  public void actAs(SessionContext context) {
    if (storage
        .roles()
        .add(SecurityContext.of(context), context.services().authenticated(), snapshot())) {
      storage.requirePrivileges(committed.snapshot());
    }
  }

  /// Switches to the latest known catalog, and returns whether it differs from the previous one.
  /// Must not be called during a DDL statement, whose checks compare the catalogs before and after.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the transaction's own DDL conflicts with that
  ///   catalog
  public boolean switchToLatestCatalog() {
    if (usesLatestCatalog()) {
      return false;
    }
    LayoutCache latest = temporary.overlay(storage.latest());
    CatalogSnapshot previous = snapshot();
    edit.rebase(latest.snapshot());
    if (tableModifier != null) {
      tableModifier.changes().onRebase(previous);
    }
    ids.discardPreallocated();
    stored = storage.latest().snapshot();
    committed = latest;
    catalogChanged();
    return true;
  }

  private boolean usesLatestCatalog() {
    return storage.latest().snapshot().version() == committed.snapshot().version();
  }

  /// Advances the snapshot to the present, as far as the isolation level allows.
  public void advanceSnapshot() {
    storage.advance(now());
    storage.rereadCatalogVersion();
  }

  /// Returns a timestamp at which all previously acknowledged writes are visible.
  long now() {
    return catalogs.now();
  }

  /// Takes shared metadata locks on the tables that a statement is about to use. Waits for DDL in
  /// progress on them; later DDL waits until the transaction ends.
  ///
  /// @param written the subset that the statement may write
  /// @return false if a table has changed, in which case the transaction has switched to a newer
  ///   catalog
  /// @throws io.halcyon.sql.error.SqlError 40001 if it cannot switch
  public boolean lockTablesShared(
      Collection<Integer> ids, Collection<Integer> written, boolean nowait) {
    return new DmlLocks(this, storage, exclusiveLocks, catalogs)
        .lockTables(committed.snapshot(), ids, written, nowait);
  }

  /// Like {@link #lockTablesShared}, for a table and all tables that its foreign keys reach.
  public boolean lockSharedForWrite(TableDescriptor table) {
    if (table.cached() && CachedTableWrites.lockUpFront(this, List.of(table.id()))) {
      return false;
    }
    Set<Integer> reached = snapshot().reachedFrom(table.id());
    return lockTablesShared(reached, reached, false);
  }

  /// Takes a sequence's shared metadata lock, as {@link #lockTablesShared} does for a table. The
  /// statement keeps its snapshot and its catalog.
  ///
  /// @return a catalog with the sequence's current definition
  /// @throws io.halcyon.sql.error.SqlError 40001 if the sequence has been dropped meanwhile
  public CatalogSnapshot lockSequenceShared(int id) {
    // A portal without tables can outlive its transaction, and nothing would release its lock.
    if (ended) {
      return snapshot();
    }
    if (sequenceLocks == null) {
      sequenceLocks = new SequenceLocks(this, storage, exclusiveLocks, catalogs);
    }
    return sequenceLocks.lockShared(id);
  }

  @Override
  public void lockSequenceExclusive(int id) {
    ddlLocks().lockSequence(id);
  }

  public LockWaitTimeout timeout() {
    return timeout.get();
  }

  /// Returns whether other transactions may write to a table concurrently and this one has not
  /// written to it.
  public boolean allowsConcurrentWriters(int table) {
    return isShared(committed.snapshot(), table)
        && !tableModifier().modifiedTables().contains(table)
        && !exclusiveLocks.holds(MetadataLocks.writerLocks(List.of(table)));
  }

  /// Returns the part of the transaction that takes exclusive metadata locks.
  public DdlLocks ddlLocks() {
    return new DdlLocks(this, storage, exclusiveLocks);
  }

  /// Returns whether the transaction has requested row locks or exclusive metadata locks.
  boolean mayHoldLocks() {
    return storage.hasLocked() || exclusiveLocks.mayBeHeld();
  }

  /// See {@link DdlLocks#tryLockForRetry}.
  boolean tryLockTablesForRetry(List<Integer> tables, Duration expected) {
    return ddlLocks().tryLockForRetry(tables, expected);
  }

  /// Runs `LOCK TABLE` in an exclusive mode. A mode that blocks writers is a schema change that
  /// leaves the tables unchanged (docs/internals/catalog-and-ddl.md#metadata-locks). If the
  /// metadata locks are lost or released, this transaction fails if another has written meanwhile;
  /// otherwise the later writers fail.
  public void runLockTable(List<Integer> ids, TableLockMode lockMode, boolean nowait) {
    LockWaitTimeout limit = nowait ? timeout().noWait() : timeout();
    if (lockMode == TableLockMode.BLOCK_DDL) {
      var _ = ddlSerializer().lockUpFront(DdlSerializer.ofDefinitions(ids), limit);
    } else {
      ddlLocks().lockTables(ids, lockMode == TableLockMode.BLOCK_WRITERS, limit, () -> {});
      var _ = switchToLatestCatalog();
    }
    // Revocations wait for these locks.
    var _ = lockTablesShared(ids, List.of(), nowait);
    if (lockMode == TableLockMode.BLOCK_DDL) {
      return;
    }
    beginDdl();
    long since = now();
    for (int id : Lists.filter(ids, each -> isShared(committed.snapshot(), each))) {
      storage.assumeUnchanged(layoutForWrite(id).range(), since);
      edit.put(snapshot().table(id).next());
    }
    catalogChanged();
  }

  /// After a wait for exclusive locks, advances the snapshot past the commits that it waited for.
  void catchUp() {
    advanceSnapshot();
    if (!ddlStarted) {
      var _ = switchToLatestCatalog();
    } else if (!usesLatestCatalog()) {
      edit.requireIndependentOf(temporary.overlay(storage.latest()).snapshot());
    }
  }

  /// Commits, and returns the commit timestamp.
  ///
  /// @param notAfter the highest allowed commit timestamp
  public long commit(long notAfter) {
    CachedTableWrites.raiseVersions(this);
    if (!edit.hasChanges()) {
      if (tableModifier != null) {
        tableModifier.changes().finish();
      }
      if (!exclusiveLocks.isHeldForRetry()) {
        exclusiveLocks.close();
      }
      return storage.commit(notAfter);
    }
    var _ = storage.validateReads(true);
    shadowStorage().publish(edit.snapshot(), storage);
    storage.endSnapshot();
    var _ = ddlSerializer().lock(edit.footprint(), timeout());
    int level = cluster.clusterVersion();
    ddlLocks().lockToCommit(edit.affected(level));
    Duration age = Duration.ofNanos(clock.monotonicNanos() - begunNanos);
    exclusiveLocks.barrier().fenceAndAwaitLeases(age);
    if (CatalogStore.lockVersion(storage) != committed.snapshot().version()) {
      advanceSnapshot();
      var _ = switchToLatestCatalog();
      // The fence may have expired while other DDL committed.
      exclusiveLocks.barrier().fenceAndAwaitLeases(age);
    }
    StatisticsStore.removeOfMoved(storage, committed.snapshot(), snapshot())
        .forEach(table -> tableModifier().modifiedRows().markFullyModified(table));
    // The lock can be lost, so the version is also read with validation.
    if (CatalogStore.version(storage) != committed.snapshot().version()) {
      throw SchemaConflicts.changedMeanwhile();
    }
    edit.write(storage, level, table -> exclusiveLocks.holds(List.of(table)));
    tableModifier().changes().finish();
    if (!tableModifier().changes().isEnabled()) {
      edit.writeReplacedStorage(storage, tableModifier().modifiedRows()::hasWrites);
    }
    long createdMillis = clock.millis();
    long at = exclusiveLocks.barrier().commit(storage, notAfter);
    TableCounts.indexesCreated(committed.snapshot(), snapshot(), counters, createdMillis);
    return at;
  }

  /// After the commit, applies the transaction's tablespace changes to the cluster. Returns
  /// warnings.
  public List<SqlError> applyTablespaces() {
    return edit.hasChanges()
        ? new TablespaceRules(cluster).apply(committed.snapshot(), snapshot())
        : List.of();
  }

  /// Ends the transaction, rolling it back unless it has committed.
  public void end() {
    ended = true;
    if (shadowStorage != null) {
      shadowStorage.close();
    }
    if (tableModifier != null) {
      tableModifier.deferredConstraints().close();
    }
    try {
      storage.rollback();
    } finally {
      exclusiveLocks.close();
      if (ddlSerializer != null) {
        ddlSerializer.close();
      }
      while (!endActions.isEmpty()) {
        endActions.removeFirst().run();
      }
    }
  }

  /// Adds an action that runs when the transaction has ended, whether or not it has committed.
  public void onEnd(Runnable action) {
    endActions.add(action);
  }

  public DdlSerializer ddlSerializer() {
    if (ddlSerializer == null) {
      ddlSerializer =
          new DdlSerializer(this, catalogs, new ObjectLocks(cluster, id -> isShared(stored, id)));
    }
    return ddlSerializer;
  }

  /// Returns the committed catalog that the edits are based on, without temporary objects.
  CatalogSnapshot storedCatalog() {
    return stored;
  }

  /// Returns whether each statement takes a new snapshot (READ COMMITTED).
  public boolean hasSnapshotPerStatement() {
    return options.hasSnapshotPerStatement();
  }

  /// Returns what the transaction has observed of other transactions; null if any read may reveal
  /// more.
  public @Nullable ObservedState observedState() {
    return hasSnapshotPerStatement()
        ? null
        : new ObservedState(storage, storage.readTimestamp(), storage.lockRequests());
  }

  public long bytesMax() {
    return statementBytesMax;
  }

  /// Returns the size at which a bulk load leaves its colocation group.
  public long colocatedLoadBytesMax() {
    return colocatedLoadBytesMax;
  }

  /// Declares that the transaction writes in several steps, as functions do. It then locks rows as
  /// it reaches them, like an explicit transaction. Locking all rows in parallel at commit could
  /// deadlock with retries, which lock them one after another.
  public void lockRowsEagerly() {
    tables.locks().lockEagerly();
  }

  /// Returns the shadow storage ids allocated for this transaction.
  public ShadowStorageLeases shadowStorage() {
    if (shadowStorage == null) {
      shadowStorage = new ShadowStorageLeases(cluster, memory);
    }
    return shadowStorage;
  }

  /// Returns whether a table's storage was created by this transaction and has not been written
  /// yet.
  public boolean isFresh(TableDescriptor table) {
    return !hasCommittedStorage(table) && !tableModifier().modifiedTables().contains(table.id());
  }

  private boolean hasCommittedStorage(TableDescriptor table) {
    return committed.snapshot().find(table.id()) instanceof TableDescriptor before
        && before.storage() == table.storage();
  }

  /// Switches to the cluster's newest catalog if possible. Returns whether the catalog changed.
  public boolean refreshCatalog() {
    if (mode.readAt() != null
        || statementStack().isSnapshotPinned()
        || catalogs.current().version() == committed.snapshot().version()) {
      return false;
    }
    advanceSnapshot();
    return switchToLatestCatalog();
  }

  /// Returns the check that a statement's catalog is still current.
  public CatalogVersionCheck catalogCheck() {
    return catalogCheck;
  }

  /// Returns the snapshot's timestamp, taking the snapshot first if there is none.
  public long readTimestamp() {
    catalogCheck.verifyIfUnconfirmed();
    storage.rereadCatalogVersion();
    return storage.readTimestamp();
  }

  /// Returns the catalog, verified to be current, for callers that read nothing else.
  public CatalogSnapshot confirmedSnapshot() {
    catalogCheck.verifyIfUnconfirmed();
    return snapshot();
  }

  /// Starts DDL. The transaction gives up its catalog lease, and its reads are validated at commit
  /// at every isolation level.
  public void beginDdl() {
    if (!ddlStarted) {
      boolean unconfirmed = storage.isLeaseUnconfirmed();
      storage.rereadCatalogVersion();
      if (unconfirmed && !usesLatestCatalog() && !storage.wasLeaseReturnedInTime()) {
        throw SchemaConflicts.changedMeanwhile();
      }
      ddlStarted = true;
    }
    var _ = storage.validateReads(true);
  }

  /// Within DDL, runs reads that are validated only if the isolation level requires it.
  public <R extends @Nullable Object> R withoutForcedValidation(Supplier<R> reading) {
    boolean before = storage.validateReads(false);
    try {
      return reading.get();
    } finally {
      var _ = storage.validateReads(before);
    }
  }

  @Override
  public CatalogEdit edit() {
    return edit;
  }

  @Override
  public ObjectIds ids() {
    return ids;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return past == null ? edit.snapshot() : past.link(edit.snapshot());
  }

  @Override
  public CatalogView view(SessionContext context) {
    return new CatalogView(
        snapshot(), PrivilegeChecker.searchPath(snapshot(), context), SystemTables.byName());
  }

  @Override
  public TableLayout layout(long id) {
    return layouts.layout(id);
  }

  /// Returns an executor for a statement's queries over stored tables and system tables.
  public Executor executor(
      Tables stored, MemoryBudget budget, PlanCache plans, @Nullable ExecutionProfile profile) {
    return new Executor(new SystemTables(stored, this::confirmedSnapshot), budget, plans, profile);
  }

  @Override
  public TableReader tables() {
    return tables;
  }

  @Override
  public TableModifier tableModifier() {
    if (tableModifier == null) {
      tableModifier =
          new TableModifier(
              storage,
              this::snapshot,
              this::layoutForWrite,
              tables,
              options,
              new DeferredConstraints(() -> memory.statement(() -> false)),
              this::rowVersion,
              new ChangeRecorder(storage, edit, cluster.clusterVersion()));
    }
    return tableModifier;
  }

  /// Returns the version that the transaction writes into rows.
  public int rowVersion() {
    if (rowVersion == RowVersions.NONE
        && cluster.clusterVersion() >= CatalogVersionGate.ROW_VERSIONS) {
      rowVersion = RowVersions.next();
    }
    return rowVersion;
  }

  /// Returns the version of the rows written so far; {@link RowVersions#NONE} if there are none.
  int assignedRowVersion() {
    return rowVersion;
  }

  /// Gives rows the version of an earlier attempt, which the client may have read as `xmin`.
  void reuseRowVersion(int version) {
    rowVersion = version;
  }

  public boolean anyDeferred() {
    return tableModifier != null && tableModifier.hasDeferredWork();
  }

  /// Returns the number of modified rows by table id.
  public Map<Integer, Long> changedRows() {
    return tableModifier == null ? Map.of() : tableModifier.modifiedRows().counts();
  }

  @Override
  public void catalogChanged() {
    layouts =
        edit.snapshot() == committed.snapshot() ? committed : committed.editedAs(edit.snapshot());
  }
}
