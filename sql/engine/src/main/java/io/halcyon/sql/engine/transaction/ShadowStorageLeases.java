package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.LeaseRenewer;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/// The shadow storage ids that one transaction fills, which may take hours. Renews them until the
/// transaction ends, so that they are not garbage collected
/// (docs/internals/catalog-and-ddl.md#bulk-loads).
///
/// Owned by the session's thread. Renewal runs on a separate thread.
public final class ShadowStorageLeases implements AutoCloseable {
  private static final Duration RENEWAL =
      Duration.ofMillis(StorageIdAllocator.LIFETIME_MILLIS / 10);

  /// Bounds the renewals in case a session leaks its transaction, which has timed out by then.
  private static final long RENEWALS_MAX = Duration.ofDays(1).dividedBy(RENEWAL);

  private final Storage storage;
  private final ProcessMemory processMemory;
  private final Set<Integer> storageIds = new CopyOnWriteArraySet<>();
  private final LeaseRenewer renewer = new LeaseRenewer();
  private @Nullable MemoryBudget memory;

  public ShadowStorageLeases(Storage storage, ProcessMemory processMemory) {
    this.storage = storage;
    this.processMemory = processMemory;
  }

  /// Reserves memory for per-row state of the load until the transaction ends.
  ///
  /// @throws SqlError 53200 if there is not enough memory
  public void reserve(long bytes) {
    if (memory == null) {
      memory = processMemory.statement(() -> false);
    }
    var _ = memory.reserve(bytes);
  }

  /// Returns the memory and disk space in which loads sort.
  public ProcessMemory processMemory() {
    return processMemory;
  }

  public void add(int storageId) {
    boolean first = storageIds.isEmpty();
    storageIds.add(storageId);
    if (first) {
      renewer.start(
          "sql-shadow-leases",
          RENEWAL,
          round -> {
            if (round > RENEWALS_MAX) {
              return false;
            }
            renew();
            return true;
          });
    }
  }

  public void renew() {
    // If an id has been abandoned, the commit will detect that.
    storage.update(transaction ->
        storageIds.forEach(storageId -> {
          var _ = StorageIdAllocator.renew(transaction, storageId);
        }));
  }

  /// Publishes the ids that a catalog references. They stop being shadow storage when the
  /// transaction commits.
  void publish(CatalogSnapshot catalog, ReadsAndWrites transaction) {
    for (int storageId : storageIds) {
      if (catalog.usesStorageId(storageId)) {
        StorageIdAllocator.publish(transaction, storageId);
      }
    }
  }

  @Override
  public void close() {
    renewer.close();
    if (memory != null) {
      memory.close();
    }
  }
}
