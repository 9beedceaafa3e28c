package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This process's cache of all optimizer statistics. A lookup in a stale cache starts a background
/// refresh, so another process's `ANALYZE` becomes visible here after a delay. Thread-safe.
///
/// The values of a pinned table are read separately on the table's first lookup, so an unavailable
/// placement group delays no other table's statistics.
public final class StatisticsCache implements KnownStatistics {
  private static final Logger log = LoggerFactory.getLogger(StatisticsCache.class);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(60);

  /// Replaces the refresh interval until the first read has succeeded.
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /// A full read takes about one request for this many tables.
  private static final int TABLES_PER_PAGE = 50;

  private final Storage storage;
  private final PhysicalClock clock;
  private final StorageMeter meter;
  private final AtomicBoolean reading = new AtomicBoolean();
  private final Set<Entry> failed = ConcurrentHashMap.newKeySet();
  private volatile Map<Long, Entry> cached = new ConcurrentHashMap<>();
  // Guarded by this.
  private long version;
  private volatile boolean filled;
  private volatile long readAgainNanos;

  private static final class Entry {
    private final StatisticsStore.Loaded loaded;
    private final AtomicBoolean valuesDue;
    private final long changedAt;
    private volatile TableStatistics current;

    /// @param previous supplies the statistics until the values of a pinned table have been read
    /// @param changedAt the version at which a change was noticed; 0 to keep that of `previous`
    Entry(StatisticsStore.Loaded loaded, @Nullable Entry previous, long changedAt) {
      this.changedAt = changedAt == 0 && previous != null ? previous.changedAt : changedAt;
      this.loaded = loaded;
      this.valuesDue = new AtomicBoolean(loaded.valuesAt() != 0);
      this.current =
          loaded.valuesAt() == 0 || previous == null ? loaded.statistics() : previous.current;
    }
  }

  public StatisticsCache(Storage storage, PhysicalClock clock) {
    this.storage = storage;
    this.clock = clock;
    this.meter = new StorageMeter(storage);
    this.readAgainNanos = clock.monotonicNanos();
  }

  /// Returns this process's measurements of stored bytes.
  public StorageMeter meter() {
    return meter;
  }

  /// Never blocks.
  @Override
  public @Nullable TableStatistics of(long table) {
    if (clock.monotonicNanos() - readAgainNanos >= 0 && reading.compareAndSet(false, true)) {
      Thread.ofVirtual().name("halcyon-sql-statistics").start(this::readInBackground);
    }
    Entry entry = cached.get(table);
    if (entry == null) {
      return null;
    }
    if (entry.valuesDue.get() && entry.valuesDue.getAndSet(false)) {
      Thread.ofVirtual().name("halcyon-sql-statistics").start(() -> readValues(entry));
    }
    return entry.current;
  }

  /// Like {@link #of}, but blocks for the first read, so that null never stands for statistics that
  /// were stored before this process started.
  public @Nullable TableStatistics awaitOf(long table) {
    if (!filled) {
      read();
    }
    return of(table);
  }

  /// Reads the values of a table now, if it is pinned.
  public void readValues(long table) {
    Entry entry = cached.get(table);
    if (entry != null && entry.loaded.valuesAt() != 0) {
      entry.valuesDue.set(false);
      readValues(entry);
    }
  }

  private void readValues(Entry entry) {
    try {
      entry.current = storage.readSnapshot(now -> StatisticsStore.loadPinned(now, entry.loaded));
    } catch (HalcyonException | SqlError e) {
      log.atDebug().addKeyValue("problem", e.getMessage()).log("no statistics of a pinned table");
      failed.add(entry);
    }
  }

  private void readInBackground() {
    for (Entry entry : Set.copyOf(failed)) {
      failed.remove(entry);
      entry.valuesDue.set(true);
    }
    try {
      read();
    } catch (HalcyonException | SqlError e) {
      // Planning continues with the cached statistics.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("no statistics");
    } finally {
      readAgainNanos =
          clock.monotonicNanos() + (filled ? REFRESH_INTERVAL : RETRY_INTERVAL).toNanos();
      reading.set(false);
    }
  }

  /// Reads the statistics that have changed. Calls are serialized, so that an older read cannot
  /// overwrite a newer one.
  public synchronized void read() {
    version = storage.readSnapshot(this::refresh);
    filled = true;
  }

  private long refresh(StorageReads transaction) {
    long now = StatisticsStore.version(transaction);
    Set<Long> changed =
        version == 0 ? null : StatisticsStore.LOG.between(transaction, version, now);
    if (changed == null || changed.size() > 1 + cached.size() / TABLES_PER_PAGE) {
      Map<Long, Entry> all = new ConcurrentHashMap<>();
      StatisticsStore.load(transaction)
          .forEach((table, read) ->
              all.put(
                  table,
                  new Entry(
                      read,
                      cached.get(table),
                      changed != null && changed.contains(table) ? now : 0)));
      cached = all;
    } else {
      for (long table : changed) {
        StatisticsStore.Loaded read = StatisticsStore.load(transaction, table);
        cached.compute(
            table, (_, previous) -> read == null ? null : new Entry(read, previous, now));
      }
    }
    return now;
  }

  /// Returns the version of the statistics that were last read.
  public synchronized long version() {
    return version;
  }

  /// Returns whether a table is known to have been analyzed after a {@link #version}.
  public boolean hasChangedSince(long table, long version) {
    Entry entry = cached.get(table);
    return entry != null && entry.changedAt > version;
  }

  /// Returns all cached statistics, by table id.
  public Map<Long, TableStatistics> all() {
    Map<Long, TableStatistics> all = new HashMap<>();
    cached.forEach((table, entry) -> all.put(table, entry.current));
    return all;
  }
}
