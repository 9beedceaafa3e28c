package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.ActingRoles;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ReadVersions;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.catalog.CatalogLease;
import io.halcyon.sql.engine.catalog.CatalogLeases;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.engine.lock.DeadlockWatch;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MetadataLocks;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.WritePage.Write;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction that depends on the schema of the tables that it uses and on the privileges of its
/// roles, and on no others (docs/adr/0016, 0048).
///
/// It knows a catalog version and the timestamp up to which that version is current, either from a
/// lease or from reading the version. When it reads above that timestamp, it reads the version
/// again, and fails with 40001 if a table that it has used has changed. A commit above that
/// timestamp makes the same check.
///
/// Owned by one thread at a time, except {@link #cancel}.
final class SchemaBoundTransaction extends ForwardingTransaction {
  private final CachedTableTransaction cachedTables;
  private final int database;
  private final CatalogLeases leases;
  private final Function<StorageTransaction, LayoutCache> catalogs;
  private final SharedMetadataLocks sharedLocks;
  private final Set<Integer> used = new HashSet<>();
  // The subset of `used` that the transaction may have written.
  private final Set<Integer> written = new HashSet<>();
  private Collection<Integer> validatedAtCommit = used;
  private final ReadVersions readVersions;
  private final ScannedTables scannedTables = new ScannedTables();
  private final FinishedReads finishedReads = new FinishedReads();
  private final ActingRoles roles = new ActingRoles();
  private final @Nullable CatalogLease firstLease;
  private @Nullable CatalogLease lease;
  private LayoutCache latest;

  /// Without a lease, the timestamp up to which `latest` is current.
  private long readUntil;

  private final StatementStack statementStack;
  private long lockRequests;
  private boolean hasRead;
  private boolean defersMoves;
  private boolean hasBlindWrites;
  private boolean sharedLocksPassedOn;

  /// Whether a call is in progress that may wait for other transactions' locks.
  private volatile boolean mayBeWaitingForLock;

  /// @param database the id of the transaction's database
  /// @param catalogs returns the catalog that a transaction sees, without validating the read
  /// @param lease a lease already entered for this transaction, whose catalog has that database;
  ///   null to read the version now
  /// @throws io.halcyon.sql.error.SqlError 3D000 if there is no such database
  SchemaBoundTransaction(
      CachedTableTransaction inner,
      int database,
      CatalogLeases leases,
      Function<StorageTransaction, LayoutCache> catalogs,
      SharedMetadataLocks sharedLocks,
      ReadVersions readVersions,
      @Nullable CatalogLease lease) {
    super(inner);
    this.cachedTables = inner;
    this.readVersions = readVersions;
    this.statementStack = new StatementStack(inner::swapSnapshot);
    this.database = database;
    this.leases = leases;
    this.catalogs = catalogs;
    this.sharedLocks = sharedLocks;
    this.firstLease = lease;
    this.lease = lease;
    this.latest = (lease == null ? catalogs.apply(inner) : lease.layouts()).inDatabase(database);
    this.readUntil = inner.readTimestamp();
    inner.setLease(this::leasedSince);
  }

  CachedTableTransaction cachedTables() {
    return cachedTables;
  }

  private long leasedSince() {
    return lease != null && leases.isValid(lease) ? lease.since() : 0;
  }

  StatementStack statementStack() {
    return statementStack;
  }

  @Override
  public void newSnapshot() {
    if (statementStack.isSnapshotPinned()) {
      statementStack.newFunctionSnapshot();
    } else {
      inner.newSnapshot();
    }
  }

  /// Returns the latest known catalog. The tables used so far are still usable in it.
  LayoutCache latest() {
    return latest;
  }

  /// Returns the table of a conflicting key if the transaction has used it; otherwise null.
  @Nullable TableDescriptor usedTableOf(byte[] key) {
    return used.stream()
        .map(latest.snapshot()::table)
        .filter(table -> ScannedTables.belongsTo(table, key))
        .findAny()
        .orElse(null);
  }

  boolean hasScanned(byte[] key) {
    return scannedTables.covers(key);
  }

  private long catalogValidUntil() {
    return lease == null ? readUntil : lease.until();
  }

  /// Returns whether a catalog lease will block DDL for a while longer.
  boolean hasValidLease() {
    return lease != null && leases.isValid(lease);
  }

  /// Returns whether the lease is unconfirmed: no read would have revealed its expiry, and no blind
  /// write leaves that check to the commit.
  boolean isLeaseUnconfirmed() {
    return lease != null && inner.readTimestamp() == 0 && !hasBlindWrites;
  }

  /// See {@link CatalogLease#wasReturnedInTime}.
  boolean wasLeaseReturnedInTime() {
    return firstLease != null && firstLease.wasReturnedInTime();
  }

  /// Reads the catalog version at the transaction's snapshot, and gives up the lease.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if a table that the transaction has used has
  ///   changed
  void rereadCatalogVersion() {
    readCatalogVersion();
    replaceLeaseByLocks();
    cachedTables.afterRead(latest.snapshot());
  }

  /// Like {@link #rereadCatalogVersion}, but keeps a lease that covers the snapshot.
  void confirmLease() {
    readCatalogVersion();
    if (readUntil > catalogValidUntil()) {
      replaceLeaseByLocks();
    }
    cachedTables.afterRead(latest.snapshot());
  }

  private void readCatalogVersion() {
    LayoutCache current = catalogs.apply(inner).inDatabase(database);
    if (current.snapshot().version() != latest.snapshot().version()) {
      for (int table : usedExceptMoved(current::snapshot)) {
        requireUsable(table, written.contains(table), latest.snapshot(), current.snapshot());
      }
      requirePrivileges(used, latest.snapshot(), current.snapshot());
    }
    latest = current;
    readUntil = inner.readTimestamp();
    onSnapshot();
  }

  /// Returns the used tables, without those whose move does not concern the transaction.
  private Collection<Integer> usedExceptMoved(Supplier<CatalogSnapshot> current) {
    List<Integer> moved = finishedReads.moved(latest.snapshot(), current);
    return Lists.filter(used, table -> written.contains(table) || !moved.contains(table));
  }

  FinishedReads finishedReads() {
    return finishedReads;
  }

  /// Under READ COMMITTED, records that the statements so far have finished reading.
  void finishReads() {
    finishedReads.finish(used);
  }

  /// Like {@link #finishReads}, before the commit, which then does not validate the moved tables.
  void finishReads(Supplier<CatalogSnapshot> newest) {
    if (!hasValidLease() && (hasLocked() || !written.isEmpty())) {
      finishReads();
      validatedAtCommit = usedExceptMoved(newest);
    }
  }

  /// Returns whether it has read, and has neither written nor locked.
  boolean hasOnlyRead() {
    return hasRead && written.isEmpty() && !hasLocked();
  }

  private void replaceLeaseByLocks() {
    if (lease != null) {
      sharedLocks.acquireAvailable();
      leaveLease();
    }
  }

  /// Records that a table is read or written with its definition in `seen`.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the table has changed since
  void registerUse(int table, boolean writes, CatalogSnapshot seen) {
    if ((finishedReads.resume(table) || !(writes ? written : used).contains(table))
        && isShared(seen, table)) {
      requireUsable(table, writes, seen, latest.snapshot());
      requirePrivileges(List.of(table), seen, latest.snapshot());
      used.add(table);
      if (writes) {
        written.add(table);
      }
      TableDescriptor descriptor = seen.table(table);
      if (descriptor.cached()) {
        cachedTables.registerUse(descriptor, writes);
      }
    }
  }

  ActingRoles roles() {
    return roles;
  }

  /// @throws io.halcyon.sql.error.SqlError 40001 if a role of the transaction has lost a privilege
  ///   since `seen`
  void requirePrivileges(CatalogSnapshot seen) {
    requirePrivileges(used, seen, latest.snapshot());
  }

  private void requirePrivileges(
      Collection<Integer> tables, CatalogSnapshot before, CatalogSnapshot current) {
    RoleDescriptor role = roles.revokedFrom(tables, database, before, current);
    if (role != null) {
      throw SchemaConflicts.revokedMeanwhile(role);
    }
  }

  /// Returns whether other sessions can see a table: it is committed and not temporary.
  static boolean isShared(CatalogSnapshot committed, int table) {
    return committed.find(table) instanceof TableDescriptor known && !known.temporary();
  }

  /// Returns whether a table may still be used with its definition in an earlier catalog.
  boolean isUsable(int table, boolean writes, CatalogSnapshot before, CatalogSnapshot current) {
    return writes
        ? before.sameTable(table, current)
        : readVersions.isStillReadable(table, before, current);
  }

  private void requireUsable(
      int table, boolean writes, CatalogSnapshot before, CatalogSnapshot current) {
    if (!isUsable(table, writes, before, current)) {
      throw SchemaConflicts.changedMeanwhile(before.table(table));
    }
  }

  /// Returns whether the transaction has requested row locks, so that others may be waiting for it.
  boolean hasLocked() {
    return lockRequests > 0;
  }

  /// Records that an earlier attempt has left its locks to this one.
  void markLocksInherited() {
    lockRequests++;
  }

  /// Returns the number of lock requests so far.
  long lockRequests() {
    return lockRequests;
  }

  /// Drops the dependency on the tables used so far.
  void forgetTables() {
    used.clear();
    written.clear();
  }

  /// Blocks DDL on tables until the transaction ends, and waits for DDL in progress.
  ///
  /// @param mayDeadlock whether the transaction may hold exclusive metadata locks
  /// @return whether it acquired locks, in which case DDL may have committed just before
  boolean lockTablesShared(
      Collection<Integer> tables, LockWaitTimeout timeout, boolean mayDeadlock) {
    if (!registerSharedLocks(tables)) {
      return false;
    }
    DeadlockWatch watch = timeout.watchForDeadlock();
    acquireSharedLocks(
        timeout,
        () -> {
          if (mayDeadlock) {
            watch.failIfDue();
          }
          // Keep the transaction from timing out as idle while it waits.
          inner.newSnapshot();
        });
    return true;
  }

  /// Records that the transaction needs shared metadata locks, and returns whether it must acquire
  /// any now. Under a valid lease it need not.
  boolean registerSharedLocks(Collection<Integer> lockIds) {
    if (!sharedLocks.register(lockIds)) {
      return false;
    }
    if (lease != null) {
      // Register before checking the clock, because the lease may be expiring right now.
      lease.registerLocks(sharedLocks);
    }
    return !hasValidLease();
  }

  /// See {@link SharedMetadataLocks#acquireAll}.
  void acquireSharedLocks(LockWaitTimeout timeout, Runnable waiting) {
    sharedLocks.acquireAll(database, timeout, waiting);
  }

  /// Returns the shared metadata locks for the next attempt. A rollback no longer releases them.
  SharedMetadataLocks passOnSharedLocks() {
    replaceLeaseByLocks();
    sharedLocksPassedOn = true;
    return sharedLocks;
  }

  /// See {@link SharedMetadataLocks#releaseTables}.
  void releaseSharedLocks() {
    sharedLocks.releaseTables();
  }

  /// Keeps automatic moves out of the database until the transaction has a snapshot, which is all
  /// that a read-only transaction with one snapshot needs. It must hold no other locks.
  void deferMovesUntilSnapshot() {
    if (lease != null && inner.readTimestamp() == 0 && !defersMoves) {
      defersMoves = true;
      if (registerSharedLocks(MetadataLocks.databaseLocks(database, true))) {
        rereadCatalogVersion();
      }
    }
  }

  private void onSnapshot() {
    if (defersMoves) {
      defersMoves = false;
      sharedLocks.close();
    }
  }

  /// See {@link SharedMetadataLocks#release}.
  void releaseSharedLocks(Collection<Integer> lockIds) {
    sharedLocks.release(lockIds);
  }

  /// Returns whether the transaction may be waiting for another transaction's lock. Any thread may
  /// call it.
  boolean mayBeWaitingForLock() {
    return mayBeWaitingForLock;
  }

  private void leaveLease() {
    CatalogLease held = lease;
    lease = null;
    if (held != null) {
      held.leave(sharedLocks);
    }
  }

  /// Returns the result of a read, after making sure that the catalog was current at the read's
  /// timestamp.
  private <R> R afterCatalogCheck(R read) {
    checkCatalogAfterRead();
    return read;
  }

  private void checkCatalogAfterRead() {
    hasRead = true;
    onSnapshot();
    if (inner.readTimestamp() > catalogValidUntil()) {
      rereadCatalogVersion();
    } else {
      cachedTables.afterRead(latest.snapshot());
    }
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return afterCatalogCheck(inner.get(keys));
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    return afterCatalogCheck(inner.getEntries(keys, rows));
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    byte @Nullable [] value = inner.getValidated(key);
    checkCatalogAfterRead();
    return value;
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return afterCatalogCheck(inner.peek(keys));
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    scannedTables.record(request.start());
    return afterCatalogCheck(inner.scan(request));
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    request.ranges().forEach(range -> scannedTables.record(range.start()));
    return afterCatalogCheck(inner.scanAll(request));
  }

  @Override
  public ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment, List<Write> writes) {
    ranges.forEach(range -> scannedTables.record(range.start()));
    ShardScan scan = inner.scanAtShards(ranges, fragment, writes);
    checkCatalogAfterRead();
    return scan;
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    return locking(() -> inner.lock(keys, strength, policy, existingOnly));
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return locking(() -> inner.lockRows(keys, lock));
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return locking(() -> inner.lockForInsert(keys, kind));
  }

  /// The read that follows checks the catalog.
  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    lockRequests++;
    inner.lockFirst(key, lock);
  }

  private LockedRows locking(Supplier<LockedRows> request) {
    lockRequests++;
    mayBeWaitingForLock = true;
    try {
      return afterCatalogCheck(request.get());
    } finally {
      mayBeWaitingForLock = false;
    }
  }

  @Override
  public void upgradeLocks(List<byte[]> keys) {
    if (!hasLocked()) {
      return;
    }
    mayBeWaitingForLock = true;
    try {
      inner.upgradeLocks(keys);
    } finally {
      mayBeWaitingForLock = false;
    }
  }

  /// Refused after any read, because the keys may derive from it. A key inserted after the snapshot
  /// must then be a serialization failure, not a unique violation.
  @Override
  public boolean assumeAbsent(List<byte[]> keys) {
    boolean done = !hasRead && inner.assumeAbsent(keys);
    hasBlindWrites |= done;
    return done;
  }

  @Override
  public void patch(byte[] key, byte @Nullable [] patch) {
    inner.patch(key, patch);
    hasBlindWrites = true;
  }

  @Override
  public long commit(long notAfter) {
    CatalogLease held = lease != null && lease.beginCommit() ? lease : null;
    long until = catalogValidUntil();
    boolean outcomeKnown = false;
    try {
      for (int table : validatedAtCommit) {
        byte[] key =
            written.contains(table)
                ? CatalogStore.objectKey(table)
                : readVersions.keyToValidate(table);
        inner.assumeUnchanged(new KeyRange(key, null, null), until);
      }
      for (int table : cachedTables.validatedTables()) {
        inner.assumeUnchanged(new KeyRange(CatalogStore.objectKey(table), null, null), until);
      }
      for (int access : roles.accessIds(used, database)) {
        inner.assumeUnchanged(new KeyRange(ReadVersions.accessKey(access), null, null), until);
      }
      if (hasBlindWrites && inner.readTimestamp() == 0) {
        inner.assumeUnchanged(new KeyRange(CatalogStore.versionKey(), null, null), until);
      }
      mayBeWaitingForLock = !used.isEmpty();
      long at = inner.commit(notAfter);
      outcomeKnown = true;
      return at;
    } catch (HalcyonException e) {
      outcomeKnown =
          e.failure() instanceof Failure.MustRestart || e.failure() instanceof Failure.Conflicted;
      throw e;
    } finally {
      if (held != null) {
        if (!outcomeKnown) {
          leases.recordAmbiguousCommit(until);
        }
        held.endCommit();
      }
      mayBeWaitingForLock = false;
      leaveLease();
      sharedLocks.close();
    }
  }

  @Override
  public void rollback() {
    inner.rollback();
    leaveLease();
    if (!sharedLocksPassedOn) {
      sharedLocks.close();
    }
  }
}
