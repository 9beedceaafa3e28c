package io.halcyon.sql.table;

import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.DatabaseCounters;

/// Counts one scan, whether the router or the shards read its rows. Owned by one thread.
interface ScanCounter {
  ScanCounter NONE = new ScanCounter() {};

  /// The first row is asked for.
  default void started() {}

  default void read(long rows) {}

  /// Of the rows that were read, so many more have met the predicates.
  default void matched(long rows) {}

  default void ended() {}

  /// Takes what a shard has done for one page.
  default void evaluated(PageCounts page) {
    read(page.read());
    matched(page.matched());
  }

  /// @param fetches whether the table's rows are read, and not only the index's entries
  record OfIndex(DatabaseCounters counters, int index, int scans, boolean fetches)
      implements ScanCounter {
    @Override
    public void started() {
      counters.of(index).add(Counter.SCANS, scans);
    }

    @Override
    public void read(long rows) {
      counters.addRows(index, Counter.ROWS_READ, rows);
      if (fetches) {
        counters.addRows(index, Counter.ROWS_FETCHED, rows);
      }
    }
  }
}
