package io.halcyon.sql.engine.transaction;

import static io.halcyon.sql.engine.transaction.SchemaBoundTransaction.isShared;

import io.halcyon.sql.access.Tables;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.ObjectIds;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRoles;
import io.halcyon.sql.ddl.edit.DdlTransaction;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MetadataLocks;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.function.Function.Volatility;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageSnapshot;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.table.write.ChangeRecorder;
import io.halcyon.sql.table.write.DeferredConstraints;
import io.halcyon.sql.table.write.PendingInserts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's SQL transaction: a storage transaction, plus the catalog as the transaction sees and
/// edits it. Owned by the session's thread.
public final class EngineTransaction implements DdlTransaction {
  private final TransactionResources resources;
  private final SchemaBoundTransaction schema;
  private final CheckedStorage storage;
  private final TransactionOptions options;
  private final Supplier<LockWaitTimeout> timeout;
  private final long begunNanos;
  private final TemporaryTables temporary;
  private final TransactionCatalog catalog;
  private final CatalogVersionCheck catalogCheck;
  private final SessionTables storages = new SessionTables(this);
  private final TableReader tables;
  private final ExclusiveMetadataLocks exclusiveLocks;
  private final ExplicitLocks explicitLocks = new ExplicitLocks(this);
  private final CachedTableWrites cachedWrites = new CachedTableWrites(this);
  private final TableLockSavepoints tableLocks;
  private final List<Runnable> endActions = new ArrayList<>();
  // This field and the next three are created lazily; a query needs none.
  private @Nullable DdlLocks ddlLocks;
  private @Nullable SequenceLocks sequenceLocks;
  private @Nullable TableModifier tableModifier;
  private @Nullable ShadowStorageLeases shadowStorage;
  private BooleanSupplier cursors = () -> false;
  private TransactionMode mode;
  private int rowVersion = RowVersions.NONE;
  private boolean hasWritableSavepoint;
  private boolean restartable = true;
  private boolean ended;

  /// @param timeout supplies the current statement's lock timeout
  EngineTransaction(
      StorageSnapshot stored,
      SchemaBoundTransaction schema,
      TransactionOptions options,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout,
      ExclusiveMetadataLocks exclusiveLocks,
      TransactionResources resources) {
    this.resources = resources;
    this.schema = schema;
    this.storage = new CheckedStorage(stored, schema);
    this.timeout = timeout;
    this.begunNanos = resources.clock().monotonicNanos();
    this.options = options;
    this.mode = options.mode();
    this.temporary = temporary;
    this.exclusiveLocks = exclusiveLocks;
    this.tableLocks = new TableLockSavepoints(this, exclusiveLocks);
    this.catalog =
        new TransactionCatalog(
            schema, mode, temporary, resources, this::materializeCursors, this::onRebase);
    this.catalogCheck = new CatalogVersionCheck(schema, catalog::switchToLatest);
    this.tables =
        new TableReader(
            storages,
            options,
            catalog::layoutForRead,
            new PartitionRouter(catalog::snapshot, catalog::layout),
            resources.statistics());
  }

  private void onRebase(CatalogSnapshot previous) {
    if (tableModifier != null) {
      tableModifier.changes().onRebase(previous);
    }
  }

  @Override
  public StorageTransaction storage() {
    return storage;
  }

  @Override
  public SessionTables storages() {
    return storages;
  }

  public PendingInserts pendingInserts() {
    return storage.pendingInserts();
  }

  CachedTableWrites cachedWrites() {
    return cachedWrites;
  }

  /// Returns the owner of the catalog lease and the shared metadata locks.
  SchemaBoundTransaction schemaBound() {
    return schema;
  }

  public TransactionCatalog catalog() {
    return catalog;
  }

  /// Returns the storage, for work outside this transaction.
  public Storage engineStorage() {
    return resources.cluster();
  }

  @Override
  public TemporaryTables temporary() {
    return temporary;
  }

  public StatementStack statementStack() {
    return schema.statementStack();
  }

  /// @param materializer does what {@link #materializeCursors} promises
  public void setCursors(BooleanSupplier materializer) {
    cursors = materializer;
  }

  /// Reads the remaining rows of the open cursors, and returns whether there were any such cursors.
  public boolean materializeCursors() {
    return cursors.getAsBoolean();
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
    temporary.rows().savepoint(name);
    storage.savepoint(name);
    storages.charge().savepoint(name);
    edit().savepoint(name);
    tableLocks.savepoint(name);
    ddlLocks().serializer().savepoint(name);
    tableModifier().deferredConstraints().savepoint(name);
  }

  public void rollbackTo(String name) {
    edit().requireSavepoint(name);
    storage.rollbackTo(name);
    storages.charge().rollbackTo(name);
    temporary.rows().rollbackTo(name);
    edit().rollbackTo(name);
    tableModifier().changes().rollbackTo(name);

    tableModifier().deferredConstraints().rollbackTo(name);
    tableModifier().prefetches().onRollbackToSavepoint();
    catalogChanged();
    try {
      tableLocks.rollbackTo(name);
    } finally {
      ddlLocks().serializer().rollbackTo(name);
    }
  }

  public void release(String name) {
    edit().requireSavepoint(name);
    storage.release(name);
    storages.charge().release(name);
    temporary.rows().release(name);
    edit().release(name);
    tableModifier().changes().release(name);
    tableLocks.release(name);
    ddlLocks().serializer().release(name);
    tableModifier().deferredConstraints().release(name);
  }

  /// Starts a statement, which uses the newest catalog known at its snapshot.
  public void beginStatement() {
    if (statementStack().isEmpty()) {
      catalog.refreshPresent();
    }
    if (hasSnapshotPerStatement()) {
      storage.newSnapshot();
    }
    if (statementStack().isSnapshotPinned()) {
      return;
    }
    if (catalog.hasBegunDdl()) {
      // Validation stays off unless this statement is DDL too.
      var _ = storage.validateReads(false);
    }
    if (hasSnapshotPerStatement()) {
      if (mode.readOnly() && tableModifier().modifiedTables().isEmpty()) {
        schema.dependencies().forgetTables();
      }
      schema.dependencies().finishReads();
      if (!schema.hasValidLease()) {
        schema.rereadCatalogVersion();
      }
    } else if (!restartable
        && schema.isLeaseUnconfirmed()
        && statementStack().isEmpty()
        && !schema.hasValidLease()) {
      var _ = schema.fixPendingSnapshot();
      schema.rereadCatalogVersion();
    }
    var _ = catalog.switchToLatest();
  }

  /// Returns whether a statement that began now would get the same catalog, even in a new attempt.
  public boolean keepsCatalog() {
    boolean fixed =
        !restartable
            && !hasSnapshotPerStatement()
            && !schema.isLeaseUnconfirmed()
            && mode.readAt() == null;
    return (!restartable && statementStack().isSnapshotPinned())
        || (catalog.isLatest() && (fixed || schema.hasValidLease()));
  }

  /// Returns whether the next statement may meet a table's move, and can follow it once the earlier
  /// ones have {@linkplain #finishReads finished reading}.
  public boolean mayFollowMove() {
    return hasSnapshotPerStatement()
        && !schema.hasValidLease()
        && !statementStack().isSnapshotPinned();
  }

  /// Records that no statement so far will read from a table again.
  public void finishReads() {
    schema.dependencies().finishReads();
  }

  /// Records the roles with whose privileges a statement runs.
  public void actAs(SessionContext context) {
    if (schema
        .dependencies()
        .roles()
        .add(SecurityContext.of(context), !SessionRoles.isTrustedName(context), snapshot())) {
      schema.dependencies().requirePrivileges(catalog.committed(), schema.latest().snapshot());
    }
  }

  /// Returns a timestamp at which all previously acknowledged writes are visible.
  long now() {
    return resources.catalogs().now();
  }

  /// Returns the part of the transaction that takes shared metadata locks on tables.
  public DmlLocks dmlLocks() {
    return new DmlLocks(this, schema, exclusiveLocks, resources.catalogs());
  }

  /// Takes a sequence's shared metadata lock, as {@link DmlLocks#lockTables} does for a table. The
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
      sequenceLocks = new SequenceLocks(this, schema, exclusiveLocks, resources.catalogs());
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
    return isShared(catalog.committed(), table)
        && !tableModifier().modifiedTables().contains(table)
        && !exclusiveLocks.holds(MetadataLocks.writerLocks(List.of(table)));
  }

  /// Returns the part of the transaction that takes exclusive metadata locks.
  public DdlLocks ddlLocks() {
    if (ddlLocks == null) {
      ddlLocks = new DdlLocks(this, schema, exclusiveLocks, resources);
    }
    return ddlLocks;
  }

  public ExplicitLocks explicitLocks() {
    return explicitLocks;
  }

  /// Returns whether the transaction has requested row locks or exclusive metadata locks.
  boolean mayHoldLocks() {
    return schema.hasLocked() || exclusiveLocks.mayBeHeld();
  }

  /// Commits, and returns the commit timestamp. The caller must still call {@link #end}.
  ///
  /// @param notAfter the highest allowed commit timestamp
  public long commit(long notAfter) {
    long at = storages.commitWithinLimits(() -> commitStored(notAfter));
    temporary.rows().commit();
    return at;
  }

  private long commitStored(long notAfter) {
    cachedWrites.raiseVersions();
    explicitLocks.beforeCommit();
    if (edit().hasChanges()) {
      return new CatalogCommit(this, exclusiveLocks, resources).run(notAfter, begunNanos);
    }
    if (tableModifier != null) {
      tableModifier.changes().finish();
    }
    if (!exclusiveLocks.isHeldForRetry()) {
      exclusiveLocks.close();
    }
    if (hasSnapshotPerStatement()) {
      schema.finishReads(resources.catalogs()::current);
    }
    return storage.commit(notAfter);
  }

  /// After the commit, applies the transaction's tablespace changes to the cluster. Returns
  /// warnings.
  public List<SqlError> applyTablespaces() {
    return edit().hasChanges()
        ? new TablespaceRules(resources.cluster()).apply(catalog.committed(), snapshot())
        : List.of();
  }

  /// Ends the transaction, rolling it back unless it has committed.
  public void end() {
    ended = true;
    storages.close();
    if (shadowStorage != null) {
      shadowStorage.close();
    }
    if (tableModifier != null) {
      tableModifier.deferredConstraints().close();
    }
    try {
      temporary.rows().rollback();
      storage.rollback();
    } finally {
      exclusiveLocks.close();
      if (ddlLocks != null) {
        ddlLocks.serializer().close();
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

  /// Returns whether the last statement of a READ COMMITTED transaction has read only cached rows.
  /// The next request would check those, although they concern no later statement.
  public boolean hasPendingStatementSnapshot() {
    return hasSnapshotPerStatement() && schema.cachedReads().hasPendingSnapshot();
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
        : new ObservedState(storage, storage.readTimestamp(), schema.lockRequests());
  }

  StatisticsCache statistics() {
    return resources.statistics();
  }

  public long bytesMax() {
    return resources.statementBytesMax();
  }

  /// Returns the size at which a bulk load leaves its colocation group.
  public long colocatedLoadBytesMax() {
    return resources.colocatedLoadBytesMax();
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
      shadowStorage = new ShadowStorageLeases(resources.cluster(), resources.memory());
    }
    return shadowStorage;
  }

  /// Returns whether a table's storage was created by this transaction and has not been written
  /// yet.
  public boolean isFresh(TableDescriptor table) {
    return !catalog.hasCommittedStorage(table)
        && !tableModifier().modifiedTables().contains(table.id());
  }

  /// Returns the check that a statement's catalog is still current.
  public CatalogVersionCheck catalogCheck() {
    return catalogCheck;
  }

  /// Returns the snapshot's timestamp, taking the snapshot first if there is none.
  public long readTimestamp() {
    catalogCheck.verifyIfUnconfirmed();
    schema.rereadCatalogVersion();
    return storage.readTimestamp();
  }

  /// Returns the catalog, verified to be current, for callers that read nothing else. Unlike {@link
  /// #snapshot}, it is recent for other databases too.
  public CatalogSnapshot confirmedSnapshot() {
    catalogCheck.verifyIfUnconfirmed();
    return catalog.recentSnapshot();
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
    return catalog.edit();
  }

  @Override
  public ObjectIds ids() {
    return catalog.ids();
  }

  @Override
  public CatalogSnapshot snapshot() {
    return catalog.snapshot();
  }

  @Override
  public CatalogView view(SessionContext context) {
    // An idle session keeps its last view, which must not keep this transaction's writes.
    return new CatalogView(
        snapshot(),
        PrivilegeChecker.searchPath(snapshot(), context),
        SystemTables.byName(),
        () -> !isInImmutableFunction(context));
  }

  /// An index of an earlier release may store such a function's results, so the collations that its
  /// body names keep their meaning.
  private static boolean isInImmutableFunction(SessionContext context) {
    FunctionDescriptor running = context.services().routineScope().runningFunction();
    return running != null && running.volatility() == Volatility.IMMUTABLE;
  }

  @Override
  public TableLayout layout(long id) {
    return catalog.layout(id);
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
              storages,
              catalog::snapshot,
              catalog::layoutForWrite,
              tables,
              options,
              new DeferredConstraints(() -> resources.memory().statement(() -> false)),
              this::rowVersion,
              new ChangeRecorder(storage, edit()));
    }
    return tableModifier;
  }

  /// Returns the version that the transaction writes into rows.
  public int rowVersion() {
    if (rowVersion == RowVersions.NONE) {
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
    catalog.onEdited();
  }
}
