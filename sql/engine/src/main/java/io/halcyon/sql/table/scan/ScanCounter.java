package io.halcyon.sql.table.scan;

import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.monitor.TenantUsage;

/// Collects the statistics of one scan, whether the router or the shards read its rows. Owned by
/// one thread.
interface ScanCounter {
  ScanCounter NONE = new ScanCounter() {};

  /// Called when the first row is requested.
  default void started() {}

  default void read(long rows) {}

  /// Counts rows that were read and satisfied the predicates.
  default void matched(long rows) {}

  default void ended() {}

  /// Adds a shard's counts for one page.
  default void evaluated(PageCounts page) {
    read(page.read());
    matched(page.matched());
  }

  /// @param fetches whether the table's rows are read, and not only the index's entries
  record OfIndex(
      DatabaseCounters counters, TenantUsage usage, int index, int scans, boolean fetches)
      implements ScanCounter {
    @Override
    public void started() {
      counters.of(index).add(Counter.SCANS, scans);
    }

    @Override
    public void read(long rows) {
      counters.addRows(index, Counter.ROWS_READ, rows);
      usage.read(rows);
      if (fetches) {
        counters.addRows(index, Counter.ROWS_FETCHED, rows);
      }
    }
  }
}
