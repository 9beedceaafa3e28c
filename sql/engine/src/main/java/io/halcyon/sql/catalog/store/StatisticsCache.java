package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This process's copy of all statistics. It is read again in the background when it is asked and
/// the copy is old, so what another process has analyzed is known here a little later. Thread-safe.
public final class StatisticsCache implements KnownStatistics {
  private static final Logger log = LoggerFactory.getLogger(StatisticsCache.class);
  private static final Duration KEPT = Duration.ofSeconds(60);

  /// A full read takes about one request for this many tables.
  private static final int TABLES_PER_PAGE = 50;

  private final Storage storage;
  private final PhysicalClock clock;
  private final AtomicBoolean reading = new AtomicBoolean();
  private volatile Map<Long, TableStatistics> known = new ConcurrentHashMap<>();
  // Guarded by this.
  private long version;
  private volatile long readAgainNanos;

  public StatisticsCache(Storage storage, PhysicalClock clock) {
    this.storage = storage;
    this.clock = clock;
    this.readAgainNanos = clock.monotonicNanos();
  }

  /// Never blocks.
  @Override
  public @Nullable TableStatistics of(long table) {
    if (clock.monotonicNanos() - readAgainNanos >= 0 && reading.compareAndSet(false, true)) {
      Thread.ofVirtual().name("halcyon-sql-statistics").start(this::readInBackground);
    }
    return known.get(table);
  }

  private void readInBackground() {
    try {
      read();
    } catch (HalcyonException | SqlError e) {
      // Plans are made with what is known.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("no statistics");
    } finally {
      readAgainNanos = clock.monotonicNanos() + KEPT.toNanos();
      reading.set(false);
    }
  }

  /// Reads the statistics that have changed. One call at a time, so that what was read later stays.
  public synchronized void read() {
    version = storage.look(this::refresh);
  }

  private long refresh(StorageTransaction transaction) {
    long now = StatisticsStore.version(transaction);
    Set<Long> changed =
        version == 0 ? null : StatisticsStore.LOG.between(transaction, version, now);
    if (changed == null || changed.size() > 1 + known.size() / TABLES_PER_PAGE) {
      known = new ConcurrentHashMap<>(StatisticsStore.load(transaction));
    } else {
      for (long table : changed) {
        TableStatistics read = StatisticsStore.load(transaction, table);
        known.compute(table, (_, _) -> read);
      }
    }
    return now;
  }

  /// Returns all that is known, by the tables' ids.
  public Map<Long, TableStatistics> all() {
    return Collections.unmodifiableMap(known);
  }
}
