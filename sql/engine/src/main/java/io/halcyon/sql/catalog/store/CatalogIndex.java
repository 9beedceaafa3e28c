package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;

/// The indexes of the catalog's table: all kinds of keys that are stored beside the catalog. They
/// are listed in one place because whoever scans one takes all its keys for its own.
public enum CatalogIndex {
  /// See {@link CatalogStore}, also for the next two.
  OBJECTS(1),
  VERSION(2),
  NEXT_ID(3),
  /// See {@link LeaseStore}, also for the next two.
  LEASES(4),
  FENCES(5),
  GATES(6),
  /// See `sql.catalog.store.StatisticsStore`.
  STATISTICS(7),
  /// See {@link StorageNumbers}, also for the next two.
  UNUSED(8),
  NEXT_NUMBER(9),
  GIVEN_UP(10),
  /// See `sql.notify.NotificationStore`.
  NOTIFICATIONS(11),
  /// See {@link AdvisoryLockStore}.
  ADVISORY_LOCKS(12),
  /// See {@link JobStore}, also for the next two.
  JOBS(13),
  JOB_RUNS(14),
  NEXT_JOB(15),
  /// Has no keys: a router that warms up deletes some.
  SCRATCH(16),
  /// See `sql.table.MovedRows`.
  MOVED_ROWS(17),
  /// See {@link AdvisoryLockStore}.
  ADVISORY_WAITS(18),
  /// See {@link ChangeLog}, also for the next.
  CATALOG_LOG(19),
  STATISTICS_LOG(20),
  /// See `sql.catalog.store.StatisticsStore`.
  STATISTICS_VERSION(21),
  /// See {@link ReadVersions}.
  READ_VERSIONS(22);

  /// Number of the table that the catalog is.
  private static final int TABLE = 1;

  private final int number;

  CatalogIndex(int number) {
    this.number = number;
  }

  /// Returns the number that its keys have.
  public int number() {
    return number;
  }

  /// Begins a key of it.
  public KeyEncoder key() {
    return new KeyEncoder().tablePrefix(TABLE, number);
  }

  /// Begins a key of it that is stored in a placement group, because it reveals pinned values.
  public KeyEncoder keyIn(int group) {
    return group == 0
        ? key()
        : new KeyEncoder().tablePrefix(StoredKey.firstStorageId(group), number);
  }
}
