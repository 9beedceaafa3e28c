package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This process's cache of all optimizer statistics. A lookup in a stale cache starts a background
/// refresh, so another process's `ANALYZE` becomes visible here after a delay. Thread-safe.
///
/// The values of a pinned table are read separately on the table's first lookup, so an unavailable
/// placement group delays no other table's statistics. So are the columns of tables that exceed
/// {@link #PRELOADED_BYTES_MAX}, or that the collector has discarded for lack of heap.
public final class StatisticsCache implements KnownStatistics {
  private static final Logger log = LoggerFactory.getLogger(StatisticsCache.class);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(60);

  /// Replaces the refresh interval until the first read has succeeded.
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /// A full read takes about one request for this many tables.
  private static final int TABLES_PER_PAGE = 50;

  /// How many stored bytes a full read keeps. They take about three times as much heap.
  private static final long PRELOADED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 64;

  private static final int BACKGROUND_READS_MAX = 64;

  private final Storage storage;
  private final long preloadedBytesMax;
  private final Semaphore backgroundReads = new Semaphore(BACKGROUND_READS_MAX);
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
    private final long table;
    private final TableStatistics rowCount;
    private final boolean pinned;
    private final AtomicBoolean valuesDue;
    private final long changedAt;
    private volatile @Nullable SoftReference<TableStatistics> current;

    /// @param previous supplies the statistics until the missing values have been read
    /// @param changedAt the version at which a change was noticed; 0 to keep that of `previous`
    Entry(long table, StatisticsStore.Loaded loaded, @Nullable Entry previous, long changedAt) {
      this.table = table;
      this.changedAt = changedAt == 0 && previous != null ? previous.changedAt : changedAt;
      this.rowCount = new TableStatistics(loaded.statistics().rows(), Map.of());
      this.pinned = loaded.valuesAt() != 0;
      boolean complete = loaded.withColumns() && !pinned;
      this.valuesDue = new AtomicBoolean(!complete);
      if (!complete && previous != null) {
        this.current = previous.current;
      } else if (loaded.withColumns()) {
        keep(loaded.statistics());
      }
    }

    void keep(TableStatistics statistics) {
      current = new SoftReference<>(statistics);
    }

    /// Returns null if the columns are not in memory.
    @Nullable TableStatistics withColumns() {
      SoftReference<TableStatistics> reference = current;
      TableStatistics known = reference == null ? null : reference.get();
      if (known == null && reference != null) {
        current = null;
        valuesDue.set(true);
      }
      return known;
    }

    TableStatistics known() {
      return Objects.requireNonNullElse(withColumns(), rowCount);
    }
  }

  public StatisticsCache(Storage storage, PhysicalClock clock) {
    this(storage, clock, PRELOADED_BYTES_MAX);
  }

  StatisticsCache(Storage storage, PhysicalClock clock, long preloadedBytesMax) {
    this.preloadedBytesMax = preloadedBytesMax;
    this.storage = storage;
    this.clock = clock;
    this.meter = new StorageMeter(storage, clock);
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
    TableStatistics known = entry.known();
    if (entry.valuesDue.get() && backgroundReads.tryAcquire()) {
      Thread.ofVirtual()
          .name("halcyon-sql-statistics")
          .start(() -> {
            try {
              if (entry.valuesDue.getAndSet(false)) {
                readValues(entry);
              }
            } finally {
              backgroundReads.release();
            }
          });
    }
    return known;
  }

  /// Returns whether a table had statistics at the last read.
  public boolean has(long table) {
    return cached.containsKey(table);
  }

  /// Like {@link #of}, but blocks for the first read, so that null never stands for statistics that
  /// were stored before this process started. It also blocks for columns that are not in memory.
  public @Nullable TableStatistics awaitOf(long table) {
    if (!filled) {
      read();
    }
    Entry entry = cached.get(table);
    if (entry != null
        && (entry.withColumns() == null || (!entry.pinned && entry.valuesDue.get()))) {
      StatisticsStore.Loaded read =
          storage.<StatisticsStore.@Nullable Loaded>readSnapshot(
              now -> StatisticsStore.load(now, table));
      if (read != null) {
        entry.keep(read.statistics());
        entry.valuesDue.set(entry.pinned);
      }
    }
    return of(table);
  }

  /// Reads the values of a table now, if they were not read with its counts.
  public void readValues(long table) {
    Entry entry = cached.get(table);
    if (entry != null && (entry.pinned || entry.valuesDue.get())) {
      entry.valuesDue.set(false);
      readValues(entry);
    }
  }

  private void readValues(Entry entry) {
    try {
      entry.keep(
          storage.readSnapshot(now -> {
            StatisticsStore.Loaded read = StatisticsStore.load(now, entry.table);
            if (read == null) {
              return entry.rowCount;
            }
            return read.valuesAt() == 0 ? read.statistics() : StatisticsStore.loadPinned(now, read);
          }));
    } catch (HalcyonException | SqlError e) {
      log.atDebug().addKeyValue("problem", e.getMessage()).log("no statistics of a table");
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
      StatisticsStore.loadAll(transaction, preloadedBytesMax)
          .forEach((table, read) ->
              all.put(
                  table,
                  new Entry(
                      table,
                      read,
                      cached.get(table),
                      changed != null && changed.contains(table) ? now : 0)));
      cached = all;
    } else {
      for (long table : changed) {
        StatisticsStore.Loaded read = StatisticsStore.load(transaction, table);
        cached.compute(
            table, (_, previous) -> read == null ? null : new Entry(table, read, previous, now));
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

  /// Returns the row counts of all analyzed tables, by table id.
  public Map<Long, TableStatistics> all() {
    Map<Long, TableStatistics> all = new HashMap<>();
    cached.forEach((table, entry) -> all.put(table, entry.rowCount));
    return all;
  }
}
