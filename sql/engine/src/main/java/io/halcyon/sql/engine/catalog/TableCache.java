package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the rows of this process's cached tables, and loads them in the background
/// (docs/internals/cached-tables.md). Every write of such a table raises its version, so the rows
/// of a version never change. A table that is not loaded is read from its shards. Thread-safe.
public final class TableCache {
  private static final Logger log = LoggerFactory.getLogger(TableCache.class);

  /// The most memory for one table with its indexes.
  public static final long TABLE_BYTES_MAX = 32 << 20;

  /// The memory of an entry beyond its key and value.
  private static final int OVERHEAD_BYTES = 48;

  private static final int PAGE = 1_000;
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Storage storage;
  private final ProcessMemory memory;
  private final PhysicalClock clock;
  private final Map<Integer, CachedRows> loaded = new ConcurrentHashMap<>();
  // Admits one loader, which owns `failures` and makes all changes of `loaded`.
  private final AtomicBoolean loading = new AtomicBoolean();
  private final Map<Integer, FailedLoad> failures = new HashMap<>();

  /// @param permanent whether this version of the table is too large
  private record FailedLoad(TableDescriptor table, long nanos, boolean permanent) {}

  public TableCache(Storage storage, ProcessMemory memory, PhysicalClock clock) {
    this.storage = storage;
    this.memory = memory;
    this.clock = clock;
  }

  /// Returns the rows of this version of a table, which the caller must release; null if they are
  /// not loaded. Never blocks.
  public @Nullable CachedRows acquire(TableDescriptor table) {
    CachedRows rows = loaded.get(table.id());
    return rows != null && isSameVersion(rows.table(), table) && rows.retain() ? rows : null;
  }

  private static boolean isSameVersion(TableDescriptor one, @Nullable Object other) {
    return other instanceof TableDescriptor table
        && one.version() == table.version()
        && one.storage() == table.storage();
  }

  /// Starts to replace the contents by the cached tables of a catalog, unless a load is running.
  ///
  /// @param timestamp one at which that catalog was current
  /// @param leased the classes whose missing tables are loaded; no other can be read
  void refresh(CatalogSnapshot catalog, long timestamp, DatabaseClasses leased) {
    if ((loaded.isEmpty() && catalog.cachedTables().isEmpty())
        || !loading.compareAndSet(false, true)) {
      return;
    }
    Thread.ofVirtual()
        .name("halcyon-sql-table-cache")
        .start(() -> {
          try {
            evictOutdated(catalog);
            catalog.cachedTables().stream()
                .filter(each -> leased.contains(DatabaseClasses.classOf(catalog.databaseOf(each))))
                .filter(this::isDue)
                .forEach(each -> load(each, ownerOf(each, catalog), timestamp));
          } finally {
            loading.set(false);
          }
        });
  }

  private void evictOutdated(CatalogSnapshot catalog) {
    failures
        .values()
        .removeIf(each -> !isSameVersion(each.table(), catalog.find(each.table().id())));
    for (CachedRows rows : List.copyOf(loaded.values())) {
      if (!isSameVersion(rows.table(), catalog.find(rows.table().id()))) {
        loaded.remove(rows.table().id());
        rows.release();
      }
    }
  }

  private boolean isDue(TableDescriptor table) {
    FailedLoad failed = failures.get(table.id());
    return failed == null
        ? !loaded.containsKey(table.id())
        : !failed.permanent() && clock.monotonicNanos() - failed.nanos() > RETRY.toNanos();
  }

  private static Tenant ownerOf(TableDescriptor table, CatalogSnapshot catalog) {
    return new Tenant(catalog.databaseOf(table), catalog.owner(table.id()).id());
  }

  private void load(TableDescriptor table, Tenant owner, long timestamp) {
    MemoryReservation reservation = memory.newTableCacheReservation(owner);
    try {
      if (storage.readSnapshotAt(timestamp, snapshot -> read(table, snapshot, reservation))) {
        failures.remove(table.id());
      }
    } catch (HalcyonException e) {
      onFailure(table, e.failure().toString(), false);
    } finally {
      if (!loaded.containsKey(table.id())) {
        reservation.releaseAll();
      }
    }
  }

  /// Returns whether the table fits, and is now loaded.
  private boolean read(
      TableDescriptor table, StorageReads snapshot, MemoryReservation reservation) {
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    long bytes = 0;
    for (byte[] prefix : prefixes(table)) {
      KeyRange rest = KeyRange.of(prefix);
      while (rest != null) {
        ScanPage page =
            snapshot.scan(new ScanRequest(rest.start(), rest.toBefore(), null, PAGE, false));
        for (int i = 0; i < page.keys().size(); i++) {
          bytes += OVERHEAD_BYTES + page.keys().get(i).length + page.values().get(i).length;
        }
        if (bytes > TABLE_BYTES_MAX) {
          onFailure(table, "it is larger than %d MiB".formatted(TABLE_BYTES_MAX >> 20), true);
          return false;
        }
        if (!reservation.tryResize(bytes, 0)) {
          onFailure(
              table, "its share of a quarter of router.sql.memory-bytes-max is not enough", false);
          return false;
        }
        keys.addAll(page.keys());
        values.addAll(page.values());
        rest = page.more() ? rest.behind(page.keys().getLast(), false) : null;
      }
    }
    loaded.put(table.id(), new CachedRows(table, keys, values, reservation));
    return true;
  }

  /// Returns the prefixes of all keys that a query of a table reads, in key order.
  public static List<byte[]> prefixes(TableDescriptor table) {
    List<byte[]> prefixes = new ArrayList<>();
    prefixes.add(OutOfLineValues.all(table).start());
    for (IndexDescriptor index : table.indexes()) {
      int storage = index.storage() == 0 ? table.storage() : index.storage();
      prefixes.add(new KeyEncoder().tablePrefix(storage, index.number()).toBytes());
    }
    prefixes.sort(Arrays::compareUnsigned);
    return prefixes;
  }

  private void onFailure(TableDescriptor table, String problem, boolean permanent) {
    FailedLoad failed = new FailedLoad(table, clock.monotonicNanos(), permanent);
    if (failures.put(table.id(), failed) == null) {
      log.atWarn()
          .addKeyValue("table", table.name())
          .addKeyValue("problem", problem)
          .log("a cached table is read from its shards");
    }
  }
}
