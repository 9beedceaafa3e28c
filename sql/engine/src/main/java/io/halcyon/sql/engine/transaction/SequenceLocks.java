package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.lock.DeadlockWatch;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MetadataLocks;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Orders a transaction's `nextval` and `setval` with other transactions' changes of the sequence
/// (docs/internals/sql-execution.md#sequences). Sequences are not transactional, so the newest
/// committed definition counts, however old the transaction's catalog is. Owned by the session's
/// thread.
final class SequenceLocks {
  private final EngineTransaction transaction;
  private final SchemaBoundTransaction storage;
  private final ExclusiveMetadataLocks exclusiveLocks;
  private final CatalogCache catalogs;
  // The sequences whose definitions in `newest` or a later catalog were current under their locks.
  private final Set<Integer> confirmed = new HashSet<>();
  private CatalogSnapshot newest;

  SequenceLocks(
      EngineTransaction transaction,
      SchemaBoundTransaction storage,
      ExclusiveMetadataLocks exclusiveLocks,
      CatalogCache catalogs) {
    this.transaction = transaction;
    this.storage = storage;
    this.exclusiveLocks = exclusiveLocks;
    this.catalogs = catalogs;
    this.newest = transaction.catalog().stored();
  }

  /// See {@link EngineTransaction#lockSequenceShared}.
  CatalogSnapshot lockShared(int id) {
    CatalogSnapshot seen = transaction.catalog().stored();
    if (transaction.mode().readOnly() || !(seen.find(id) instanceof SequenceDescriptor known)) {
      return transaction.snapshot();
    }
    List<Integer> lock = MetadataLocks.writerLocks(List.of(id));
    boolean acquires = !exclusiveLocks.holds(lock) && storage.registerSharedLocks(lock);
    if (acquires) {
      confirmed.remove(id);
      acquire();
    }
    if (!storage.hasValidLease() && !confirmed.contains(id)) {
      newest = catalogs.current().in(seen.database().id());
    }
    confirmed.add(id);
    if (newest.version() <= seen.version() || known.equals(newest.find(id))) {
      return transaction.snapshot();
    }
    if (newest.find(id) == null) {
      throw SchemaConflicts.changedMeanwhile(
          "Sequence \"%s\" was dropped after this transaction had begun.".formatted(known.name()));
    }
    return newest;
  }

  private void acquire() {
    LockWaitTimeout timeout = transaction.timeout();
    DeadlockWatch watch = timeout.watchForDeadlock();
    storage.acquireSharedLocks(
        timeout,
        () -> {
          watch.failIfDue();
          storage.keepAlive();
        });
  }
}
