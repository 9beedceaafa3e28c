package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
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
import io.halcyon.sql.storage.BufferedWrites;
import io.halcyon.sql.storage.Commands;
import io.halcyon.sql.storage.CommitConditions;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageSnapshot;
import io.halcyon.sql.storage.TransactionOptions;
import java.util.Collection;
import java.util.List;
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
/// Its reads and writes are those of {@link CheckedStorage}. Owned by one thread at a time.
final class SchemaBoundTransaction {
  private final StorageSnapshot inner;
  private final CachedReads cachedReads;
  private final UsedTables dependencies;
  private final int database;
  private final CatalogLeases leases;
  private final Function<StorageReads, LayoutCache> catalogs;
  private final SharedMetadataLocks sharedLocks;
  private final ScannedTables scannedTables = new ScannedTables();
  private final @Nullable CatalogLease firstLease;
  private @Nullable CatalogLease lease;
  private LayoutCache latest;

  /// Under a lease, the catalog that {@link #confirmLease} has read.
  private @Nullable LayoutCache confirmed;

  /// Without a lease, the timestamp up to which `latest` is current.
  private long readUntil;

  private final Commands commands;
  private final StatementStack statementStack;
  private long lockRequests;
  private boolean hasLateLocks;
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
      StorageSnapshot inner,
      TransactionOptions options,
      int database,
      CatalogLeases leases,
      Function<StorageReads, LayoutCache> catalogs,
      SharedMetadataLocks sharedLocks,
      ReadVersions readVersions,
      @Nullable CatalogLease lease) {
    this.inner = inner;

    this.cachedReads = new CachedReads(inner, leases.tables(), options, this::leasedSince);
    this.dependencies = new UsedTables(database, readVersions);
    this.commands = inner instanceof BufferedWrites writes ? writes.commands() : new Commands();
    this.statementStack = new StatementStack(commands, cachedReads::swapSnapshot);
    this.database = database;
    this.leases = leases;
    this.catalogs = catalogs;
    this.sharedLocks = sharedLocks;
    this.firstLease = lease;
    this.lease = lease;
    this.latest = (lease == null ? catalogs.apply(inner) : lease.layouts()).inDatabase(database);
    this.readUntil = inner.readTimestamp();
  }

  CachedReads cachedReads() {
    return cachedReads;
  }

  UsedTables dependencies() {
    return dependencies;
  }

  /// See {@link CachedReads#serve}.
  StorageReads serve(CachedReads.Copy rows, boolean validated) {
    hasRead = true;
    onSnapshot();
    return cachedReads.serve(rows, validated);
  }

  /// Keeps a snapshot that began in the cache from being taken after a write of a cached table.
  /// Returns whether it has moved the snapshot.
  boolean fixPendingSnapshot() {
    return cachedReads.hasPendingSnapshot()
        && firstLease != null
        && cachedReads.fixPendingSnapshot(firstLease.returnedAt());
  }

  /// Makes a write of a cached table wait for this transaction, whose commit then validates the
  /// table's version. Returns false if that would take a request, because the lease has ended.
  boolean joinWriters(int table) {
    if (!dependencies.isWritten(table)) {
      if (!hasValidLease() || registerSharedLocks(MetadataLocks.writerLocks(List.of(table)))) {
        return false;
      }
      dependencies.register(table, true, latest.snapshot(), latest.snapshot());
    }
    return true;
  }

  SharedMetadataLocks sharedLocks() {
    return sharedLocks;
  }

  private long leasedSince() {
    return lease != null && leases.isValid(lease) ? lease.since() : 0;
  }

  Commands commands() {
    return commands;
  }

  StatementStack statementStack() {
    return statementStack;
  }

  /// Returns the latest known catalog. The tables used so far are still usable in it.
  LayoutCache latest() {
    return latest;
  }

  /// Returns the table of a conflicting key if the transaction has used it; otherwise null.
  @Nullable TableDescriptor usedTableOf(byte[] key) {
    return dependencies.tableOf(key, latest.snapshot());
  }

  /// See {@link io.halcyon.sql.storage.StorageSnapshot#keepAlive}.
  void keepAlive() {
    inner.keepAlive();
  }

  void onScan(byte[] start) {
    scannedTables.record(start);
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

  /// Returns whether the catalog of the transaction's lease, if it had one, was current for its
  /// database when it began: the lease {@linkplain CatalogLease#wasReturnedInTime was returned in
  /// time}, or the latest known catalog differs only in other classes.
  boolean wasLeasedCatalogCurrent() {
    return firstLease != null
        && (firstLease.wasReturnedInTime() || firstLease.agreesWith(latest.snapshot()));
  }

  /// Returns whether a catalog is that of the transaction's lease, and the latest known one differs
  /// from it only in other classes.
  boolean isBehindOnlyElsewhere(CatalogSnapshot seen) {
    return isLeased(seen) && firstLease != null && firstLease.agreesWith(latest.snapshot());
  }

  /// Returns whether a catalog is that of the transaction's lease, which covers a timestamp.
  boolean isLeasedAt(CatalogSnapshot seen, long timestamp) {
    return isLeased(seen) && firstLease != null && timestamp <= firstLease.until();
  }

  private boolean isLeased(CatalogSnapshot seen) {
    return firstLease != null && firstLease.version() == seen.version();
  }

  /// Returns whether the transaction holds a lease from whose catalog another differs only in other
  /// classes.
  boolean holdsLeaseAgreeingWith(CatalogSnapshot other) {
    return lease != null && lease.agreesWith(other);
  }

  /// Returns the newest known catalog that differs from {@link #latest} only in other classes.
  CatalogSnapshot newestEquivalent() {
    if (lease == null) {
      return latest.snapshot();
    }
    LayoutCache newest = lease.newest();
    return (confirmed != null && confirmed.snapshot().version() > newest.snapshot().version()
            ? confirmed
            : newest.inDatabase(database))
        .snapshot();
  }

  /// Reads the catalog version at the transaction's snapshot, and gives up the lease.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if a table that the transaction has used has
  ///   changed
  void rereadCatalogVersion() {
    adopt(readCatalog());
    replaceLeaseByLocks();
    cachedReads.afterRead(latest.snapshot());
  }

  /// Like {@link #rereadCatalogVersion}, but keeps a lease that covers the snapshot, and its
  /// catalog, to which the session's plans are bound.
  void confirmLease() {
    var _ = fixPendingSnapshot();
    LayoutCache current = readCatalog();
    if (lease != null && inner.readTimestamp() <= lease.until()) {
      confirmed = current;
      onSnapshot();
    } else {
      adopt(current);
      replaceLeaseByLocks();
    }
    cachedReads.afterRead(latest.snapshot());
  }

  private LayoutCache readCatalog() {
    return catalogs.apply(inner).inDatabase(database);
  }

  private void adopt(LayoutCache current) {
    if (current.snapshot().version() != latest.snapshot().version()) {
      dependencies.requireUsable(latest.snapshot(), current.snapshot());
    }
    latest = current;
    readUntil = inner.readTimestamp();
    onSnapshot();
  }

  /// Under READ COMMITTED, lets the commit pass over the moves of tables that were only read.
  void finishReads(Supplier<CatalogSnapshot> newest) {
    if (!hasValidLease() && (hasLocked() || dependencies.hasWritten())) {
      dependencies.ignoreMoves(latest.snapshot(), newest);
    }
  }

  /// Returns whether it has read, and has neither written nor locked.
  boolean hasOnlyRead() {
    return hasRead && !dependencies.hasWritten() && !hasLocked();
  }

  private void replaceLeaseByLocks() {
    if (lease != null) {
      sharedLocks.acquireAvailable();
      leaveLease();
    }
  }

  /// Returns whether other sessions can see a table: it is committed and not temporary.
  static boolean isShared(CatalogSnapshot committed, int table) {
    return committed.find(table) instanceof TableDescriptor known && !known.temporary();
  }

  /// Returns whether the transaction has requested row locks, so that others may be waiting for it.
  boolean hasLocked() {
    return lockRequests > 0 || hasLateLocks;
  }

  /// Returns the number of lock requests so far, except the {@linkplain #onLateLockRequest late}.
  long lockRequests() {
    return lockRequests;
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
          cachedReads.newSnapshot();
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

  /// Makes sure that the catalog was current at the timestamp of the last read.
  void checkCatalogAfterRead() {
    hasRead = true;
    onSnapshot();
    if (inner.readTimestamp() > catalogValidUntil()) {
      rereadCatalogVersion();
    } else {
      cachedReads.afterRead(latest.snapshot());
    }
  }

  /// Runs a request that may wait for other transactions' row locks.
  <R> R waitingForLocks(Supplier<R> request) {
    mayBeWaitingForLock = true;
    try {
      return request.get();
    } finally {
      mayBeWaitingForLock = false;
    }
  }

  void onLockRequest() {
    lockRequests++;
  }

  /// Records the lock of a pending insert. No statement learns anything from it but an error.
  void onLateLockRequest() {
    hasLateLocks = true;
  }

  boolean hasRead() {
    return hasRead;
  }

  void onBlindWrite() {
    hasBlindWrites = true;
  }

  /// Commits, provided that what the transaction depends on is unchanged.
  long commit(long notAfter) {
    CatalogLease held = lease != null && lease.beginCommit() ? lease : null;
    long until = catalogValidUntil();
    boolean outcomeKnown = false;
    try {
      List<byte[]> keys = dependencies.keysToValidate();
      cachedReads.validatedTables().forEach(table -> keys.add(CatalogStore.objectKey(table)));
      if (hasBlindWrites && inner.readTimestamp() == 0) {
        keys.add(CatalogStore.versionKey());
      }
      if (inner instanceof CommitConditions conditions) {
        keys.forEach(key -> conditions.assumeUnchanged(new KeyRange(key, null, null), until));
      }
      mayBeWaitingForLock = dependencies.hasUsed();
      cachedReads.close();
      long at = inner.commit(notAfter);
      outcomeKnown = true;
      return at;
    } catch (HalcyonException e) {
      outcomeKnown = e.failure().isConflict();
      throw e;
    } finally {
      if (held != null) {
        if (!outcomeKnown) {
          leases.recordAmbiguousCommit(held, until);
        }
        held.endCommit();
      }
      mayBeWaitingForLock = false;
      leaveLease();
      sharedLocks.close();
    }
  }

  void rollback() {
    cachedReads.close();
    inner.rollback();
    leaveLease();
    if (!sharedLocksPassedOn) {
      sharedLocks.close();
    }
  }
}
