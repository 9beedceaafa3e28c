package io.halcyon.sql.engine.transaction;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.catalog.CachedRows;
import io.halcyon.sql.engine.catalog.TableCache;
import io.halcyon.sql.storage.LocalRows;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.SnapshotControl;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.storage.TransactionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The cached rows that one transaction has read, and how they relate to its snapshot
/// (docs/internals/cached-tables.md#reads).
///
/// While the transaction's catalog lease is valid, no cached table has changed since the lease
/// began. The cached rows are then those of every snapshot that the transaction has taken. A
/// snapshot that has served cached rows before it has a timestamp is *pending*: it gets one with
/// its first request, and those tables must be unchanged then. Once the lease has been returned, it
/// gets the timestamp of that return.
///
/// Owned by the session's thread.
final class CachedReads {
  private static final long NEVER = -1;

  private final SnapshotControl store;
  private final TableCache cache;
  private final LongSupplier leasedSince;
  private final Isolation isolation;
  private final boolean allowsPendingSnapshot;
  private final List<Copy> copies = new ArrayList<>();
  private @Nullable ReadObserver observer;
  private boolean validating;
  private boolean snapshotEnded;
  private boolean pending;

  /// What `store.readTimestamp()` returns for as long as the current snapshot has no timestamp.
  private long timestampBefore;

  /// The rows of one table, which stay in memory until the transaction ends.
  final class Copy implements LocalRows {
    private final CachedRows rows;
    private boolean read;
    private boolean validated;

    private Copy(CachedRows rows) {
      this.rows = rows;
    }

    @Override
    public List<byte @Nullable []> get(List<byte[]> keys) {
      List<byte @Nullable []> values = new ArrayList<>(keys.size());
      for (byte[] key : keys) {
        byte[] value = rows.get(key);
        values.add(value);
        if (value != null) {
          report(List.of(key), List.of(value));
        }
      }
      return values;
    }

    @Override
    public ScanPage scan(ScanRequest request) {
      ScanPage page = rows.scan(request);
      report(page.keys(), page.values());
      return page;
    }
  }

  /// @param leasedSince returns the start of the transaction's catalog lease; 0 unless that is
  ///   valid now
  CachedReads(
      SnapshotControl store,
      TableCache cache,
      TransactionOptions options,
      LongSupplier leasedSince) {
    this.store = store;
    this.cache = cache;
    this.leasedSince = leasedSince;
    this.isolation = options.mode().isolation();
    // An implicit transaction may take its fixed snapshot after its first read. The client of an
    // explicit one would notice that.
    this.allowsPendingSnapshot = options.isImplicit() || isolation == Isolation.READ_COMMITTED;
  }

  /// Returns a table's rows if they can be read in place of the shards now; otherwise null.
  @Nullable Copy servable(TableDescriptor table) {
    return allowsPendingSnapshot || store.readTimestamp() != 0 ? loaded(table) : null;
  }

  /// Like {@link #servable}, once the transaction has its snapshot.
  @Nullable Copy loaded(TableDescriptor table) {
    for (Copy copy : copies) {
      if (copy.rows.table().id() == table.id()) {
        // A pending snapshot keeps the rows of the moment at which it found the lease valid.
        return pending || leasedSince.getAsLong() != 0 ? copy : null;
      }
    }
    CachedRows rows = leasedSince.getAsLong() == 0 ? null : cache.acquire(table);
    if (rows == null) {
      return null;
    }
    copies.add(new Copy(rows));
    return copies.getLast();
  }

  /// Records a read of rows that are {@link #servable}, and returns them.
  ///
  /// @param validated whether the table must not change before the commit
  StorageReads serve(Copy copy, boolean validated) {
    copy.read = true;
    copy.validated |= validated;
    pending |= store.readTimestamp() == timestampBefore;
    return copy;
  }

  boolean isSerializable() {
    return isolation == Isolation.SERIALIZABLE;
  }

  boolean validatesReads() {
    return validating || isSerializable();
  }

  private void report(List<byte[]> keys, List<byte[]> values) {
    if (observer != null) {
      // No cached entry is newer than the lease.
      long version = leasedSince.getAsLong();
      List<ReadObserver.Entry> entries = new ArrayList<>(keys.size());
      for (int i = 0; i < keys.size(); i++) {
        entries.add(new ReadObserver.Entry(keys.get(i), values.get(i), version));
      }
      observer.onRead(entries);
    }
  }

  /// Returns the ids of the tables that must not change before the commit, because reads that it
  /// would have validated came from the cache.
  List<Integer> validatedTables() {
    return copies.isEmpty()
        ? List.of()
        : Lists.map(Lists.filter(copies, copy -> copy.validated), copy -> copy.rows.table().id());
  }

  boolean hasPendingSnapshot() {
    return pending;
  }

  /// Gives a pending snapshot a timestamp at which its cached rows were current, and returns
  /// whether it has. Under READ COMMITTED that also replaces one that a request has just taken.
  ///
  /// @param timestamp as {@link io.halcyon.sql.engine.catalog.CatalogLease#returnedAt}
  boolean fixPendingSnapshot(long timestamp) {
    long taken = store.readTimestamp();
    if (!pending
        || timestamp == 0
        || (taken != timestampBefore
            && (isolation != Isolation.READ_COMMITTED || taken <= timestamp))) {
      return false;
    }
    var _ = store.swapSnapshot(timestamp);
    pending = false;
    timestampBefore = NEVER;
    return true;
  }

  /// Checks the cached reads so far against the catalog at the timestamp of the last read.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001
  void afterRead(CatalogSnapshot catalog) {
    if (copies.isEmpty()) {
      return;
    }
    boolean taken = pending && store.readTimestamp() != timestampBefore;
    pending &= !taken;
    for (Copy copy : copies) {
      TableDescriptor table = copy.rows.table();
      if ((copy.validated || (taken && copy.read))
          && !(catalog.find(table.id()) instanceof TableDescriptor now
              && now.version() == table.version())) {
        throw SchemaConflicts.cachedTableChanged(table);
      }
    }
  }

  void observeReads(ReadObserver newObserver) {
    observer = newObserver;
    store.observeReads(newObserver);
  }

  boolean validateReads(boolean always) {
    validating = always;
    return store.validateReads(always);
  }

  void newSnapshot() {
    store.newSnapshot();
    if (isolation == Isolation.READ_COMMITTED) {
      pending = false;
      timestampBefore = store.readTimestamp();
    }
  }

  /// A pending snapshot is returned as the complement of the store's.
  long swapSnapshot(long to) {
    if (isolation != Isolation.READ_COMMITTED) {
      return store.swapSnapshot(to);
    }
    long stored = to < 0 ? ~to : to;
    long left = store.swapSnapshot(stored);
    boolean wasPending = pending;
    pending = to < 0;
    timestampBefore = stored == 0 ? store.readTimestamp() : NEVER;
    return wasPending ? ~left : left;
  }

  void advance(long timestamp) {
    // The store would move a snapshot at which it has served no read.
    if (isolation != Isolation.SNAPSHOT || snapshotEnded || !Lists.any(copies, copy -> copy.read)) {
      store.advance(timestamp);
    }
  }

  void endSnapshot() {
    snapshotEnded = true;
    store.endSnapshot();
  }

  /// Releases the rows' memory.
  void close() {
    copies.forEach(copy -> copy.rows.release());
    copies.clear();
  }
}
