package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;

/// The indexes of the catalog's table, one for each kind of key that is stored with the catalog.
/// They are listed in one place to keep the numbers unique, because a scan of an index assumes that
/// all its keys are of one kind.
public enum CatalogIndex {
  /// See {@link SavedSettings}.
  SAVED_SETTINGS(0),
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
  /// See {@link StorageIdAllocator}, also for the next two.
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
  /// See {@link SubscriptionStore}, also for the next two.
  SUBSCRIPTION_PROGRESS(31),
  SUBSCRIPTION_TABLES(32),
  SUBSCRIPTION_JOBS(33),
  /// Contains no keys. A router deletes keys in it during warm-up, and watches it for slots.
  /// `sql.table.dml.ReferencingRowFinder` and {@link ColocationGroupChooser} lock some.
  SCRATCH(16),
  /// See `sql.table.scan.MovedRows`.
  MOVED_ROWS(17),
  /// See {@link AdvisoryLockStore}.
  ADVISORY_WAITS(18),
  /// See {@link ChangeLog}, also for the next.
  CATALOG_LOG(19),
  STATISTICS_LOG(20),
  /// See `sql.catalog.store.StatisticsStore`.
  STATISTICS_VERSION(21),
  /// See {@link SlotStore}.
  SLOTS(30),
  /// See {@link ReplacedStorage}.
  REPLACED_STORAGE(34),
  /// See `sql.table.write.ChangeRecords`.
  CHANGE_RECORDS(35),
  /// See {@link PendingMoves}.
  PENDING_MOVES(40),
  /// See {@link ReferenceRows}.
  REFERENCES(41),
  /// See `sql.engine.MigratedIndexes`.
  MIGRATION(42),
  /// The parts of jobs that all routers share.
  JOB_PARTS(43),
  /// See {@link StorageOrigin}.
  CLUSTER_NONCE(44),
  /// See {@link ReadVersions}.
  READ_VERSIONS(22);

  /// The table number of the catalog.
  private static final int TABLE = 1;

  private final int number;

  CatalogIndex(int number) {
    this.number = number;
  }

  /// Returns the index number in this index's keys.
  public int number() {
    return number;
  }

  /// Starts a key in this index.
  public KeyEncoder key() {
    return new KeyEncoder().tablePrefix(TABLE, number);
  }

  /// Starts a key in this index that is stored in a placement group, because it reveals values of a
  /// pinned table.
  public KeyEncoder keyIn(int group) {
    return group == 0
        ? key()
        : new KeyEncoder().tablePrefix(StoredKey.firstStorageId(group), number);
  }
}
