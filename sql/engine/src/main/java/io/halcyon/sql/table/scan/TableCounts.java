package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.monitor.TenantUsage;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.table.TableLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collects one transaction's usage statistics for tables and indexes. Reads are counted
/// immediately, and writes after the commit, except in the tenant's usage. Temporary tables are not
/// counted. Owned by the session's thread.
public final class TableCounts {
  private @Nullable DatabaseCounters counters;
  private TenantUsage usage = TenantUsage.UNREPORTED;
  private final Map<Write, Long> writes = new HashMap<>();

  private record Write(int table, Counter kind) {}

  /// @param database null to count nothing, as for `ANALYZE` and jobs
  public void countIn(@Nullable DatabaseCounters database) {
    counters = database;
    usage = database == null ? TenantUsage.UNREPORTED : database.usageOf(CurrentTenant.get());
  }

  /// Returns the counter of a scan that has not started yet.
  ///
  /// @param number the index number
  /// @param unbounded whether no predicate bounds the keys
  /// @param ranges the number of ranges to read; each counts as a scan
  ScanCounter scan(
      TableLayout layout, int number, boolean unbounded, int ranges, TableAccess access) {
    if (counters == null || layout.table().temporary()) {
      return ScanCounter.NONE;
    }
    EntryLayout entries = layout.indexNumbered(number).entries();
    IndexDescriptor index = entries.index();
    if (index.primary() && (unbounded || !layout.table().hasPrimaryKey())) {
      return new SequentialScanCounter(counters, usage, layout.table(), access.conditions());
    }
    boolean fetches =
        index.primary() || index.inverted() || !entries.covers(access.neededColumns());
    return new ScanCounter.OfIndex(counters, usage, index.id(), ranges, fetches);
  }

  /// Counts lookups of single keys in an index.
  public void lookedUp(TableDescriptor table, int number, int keys, long found) {
    if (counters != null && !table.temporary()) {
      int index = Objects.requireNonNull(table.indexNumbered(number)).id();
      ScanCounter scan = new ScanCounter.OfIndex(counters, usage, index, keys, true);
      scan.started();
      scan.read(found);
    }
  }

  public void wrote(TableDescriptor table, Counter kind, long rows) {
    if (counters != null && !table.temporary()) {
      writes.merge(new Write(table.id(), kind), rows, Long::sum);
      usage.wrote(rows);
    }
  }

  public void committed() {
    DatabaseCounters database = counters;
    if (database != null) {
      writes.forEach((write, rows) -> database.addRows(write.table, write.kind, rows));
    }
  }

  /// Records the creation time of new indexes. Zero scans since that time mean that an index was
  /// never used.
  public static void indexesCreated(
      CatalogSnapshot before, CatalogSnapshot after, LocalStatistics statistics, long millis) {
    for (int id : after.changedIds(before)) {
      if (after.find(id) instanceof TableDescriptor table && !table.temporary()) {
        DatabaseCounters database = statistics.database(after.databaseOf(table));
        List<IndexDescriptor> old =
            before.find(id) instanceof TableDescriptor known ? known.indexes() : List.of();
        for (IndexDescriptor index : table.indexes()) {
          if (database != null && !Lists.any(old, each -> each.id() == index.id())) {
            database.of(index.id()).add(Counter.ZEROED_MILLIS, millis);
          }
        }
      }
    }
  }
}
