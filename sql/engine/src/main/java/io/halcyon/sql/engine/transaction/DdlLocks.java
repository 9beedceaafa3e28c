package io.halcyon.sql.engine.transaction;

import static io.halcyon.sql.engine.transaction.SchemaBoundTransaction.isShared;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.AffectedTables;
import io.halcyon.sql.catalog.store.Footprint;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier.WaitLimit;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier.WaitPolicy;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MetadataLocks;
import io.halcyon.sql.engine.lock.ObjectLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Decides which exclusive metadata locks a transaction takes, and how it waits for them
/// (docs/internals/catalog-and-ddl.md#metadata-locks). Owned by the session's thread.
public final class DdlLocks {
  private final EngineTransaction transaction;
  private final SchemaBoundTransaction storage;
  private final ExclusiveMetadataLocks locks;
  private final DdlSerializer serializer;

  DdlLocks(
      EngineTransaction transaction,
      SchemaBoundTransaction storage,
      ExclusiveMetadataLocks locks,
      TransactionResources resources) {
    this.transaction = transaction;
    this.storage = storage;
    this.locks = locks;
    var objects =
        new ObjectLocks(resources.cluster(), id -> isShared(transaction.catalog().stored(), id));
    this.serializer = new DdlSerializer(transaction, resources.catalogs(), objects);
  }

  /// Returns the locks that order the transaction's DDL after other DDL.
  public DdlSerializer serializer() {
    return serializer;
  }

  /// Returns whether the transaction may hold an exclusive lock on a table.
  public boolean mayHoldTables() {
    return locks.mayBeHeld();
  }

  /// Locks tables, waiting until no other transaction uses them, and then advances the snapshot.
  ///
  /// @param onlyWriters whether readers may continue
  /// @param beforeAttempt runs before each lock attempt
  public void lockTables(
      Collection<Integer> ids,
      boolean onlyWriters,
      LockWaitTimeout timeout,
      Runnable beforeAttempt) {
    List<Integer> shared = sharedWithAncestors(ids);
    List<Integer> wanted = onlyWriters ? MetadataLocks.writerLocks(shared) : shared;
    if (!wanted.isEmpty() && !locks.holds(wanted)) {
      // The shared locks stay until other DDL is excluded, which would invalidate their tables'
      // use.
      var _ = serializer.lock(DdlSerializer.ofDefinitions(shared), timeout);
      acquire(wanted, waitPolicy(WaitLimit.DEADLOCK, timeout, beforeAttempt), timeout);
    }
  }

  /// Blocks the writers of a table. The running statement keeps its snapshot and its catalog.
  void lockWritersInStatement(int table, LockWaitTimeout timeout) {
    List<Integer> wanted = MetadataLocks.writerLocks(List.of(table));
    if (!locks.holds(wanted)) {
      storage.rereadCatalogVersion();
      storage.releaseSharedLocks(wanted);
      locks
          .barrier()
          .lockExclusive(wanted, waitPolicy(WaitLimit.DEADLOCK, timeout, () -> {}), timeout);
    }
  }

  /// Blocks `nextval` and `setval`, and waits for the transactions that have called them. No commit
  /// validates a sequence's values, so the wait is strict.
  void lockSequence(int id) {
    List<Integer> wanted = MetadataLocks.writerLocks(List.of(id));
    if (transaction.catalog().stored().find(id) != null && !locks.holds(wanted)) {
      LockWaitTimeout timeout = transaction.timeout();
      var _ = serializer.lock(DdlSerializer.ofDefinitions(List.of(id)), timeout);
      storage.releaseSharedLocks(wanted);
      locks
          .barrier()
          .lockExclusive(wanted, waitPolicy(WaitLimit.STRICT, timeout, () -> {}), timeout);
    }
  }

  /// Blocks the writers of tables until the commit. Waits for only a second, and returns false if
  /// the transaction then proceeds like any other writer.
  ///
  /// @param expected the expected duration of the transaction; the locks are released soon after it
  boolean tryLockForRetry(List<Integer> tables, Duration expected) {
    acquire(
        MetadataLocks.writerLocks(sharedWithAncestors(tables)),
        new WaitPolicy(true, WaitLimit.ONE_SECOND, () -> {}, () -> {}, () -> {}),
        transaction.timeout());
    if (locks.barrier().hasGivenUp()) {
      locks.close();
      return false;
    }
    locks.holdForRetry(expected);
    return true;
  }

  /// Takes the locks that the commit of the transaction's catalog changes needs.
  void lockToCommit(AffectedTables affected) {
    List<Integer> wanted = new ArrayList<>(affected.forReaders());
    wanted.addAll(
        MetadataLocks.writerLocks(
            Lists.filter(affected.tables(), table -> !affected.forReaders().contains(table))));
    wanted.addAll(affected.accessIds());
    storage.releaseSharedLocks(wanted);
    LockWaitTimeout timeout = transaction.timeout();
    locks
        .barrier()
        .lockExclusive(wanted, waitPolicy(WaitLimit.DEADLOCK, timeout, () -> {}), timeout);
  }

  private void acquire(List<Integer> lockIds, WaitPolicy policy, LockWaitTimeout timeout) {
    // Give up the lease and the shared locks, so that the transaction does not wait for itself.
    storage.rereadCatalogVersion();
    storage.releaseSharedLocks(lockIds);
    locks.barrier().lockExclusive(lockIds, policy, timeout);
    transaction.catalog().catchUp();
  }

  /// Statements reach a partition through its ancestors, and lock only the table that they name.
  private List<Integer> sharedWithAncestors(Collection<Integer> ids) {
    CatalogSnapshot seen = transaction.catalog().stored();
    return ids.stream()
        .filter(id -> isShared(seen, id))
        .flatMap(id -> seen.partitions().withAncestors(seen.table(id)).stream())
        .map(TableDescriptor::id)
        .distinct()
        .toList();
  }

  /// DDL that backs off releases its other locks, because a table's user may be waiting for them.
  private WaitPolicy waitPolicy(WaitLimit limit, LockWaitTimeout timeout, Runnable beforeAttempt) {
    return new WaitPolicy(
        storage.hasLocked(),
        limit,
        () -> {
          var _ = serializer.lock(new Footprint(), timeout);
          beforeAttempt.run();
        },
        storage::keepAlive,
        () -> {
          serializer.suspend();
          storage.releaseSharedLocks();
        });
  }
}
