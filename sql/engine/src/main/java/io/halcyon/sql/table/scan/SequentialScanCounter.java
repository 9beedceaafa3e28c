package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.monitor.TenantUsage;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Collects the statistics of a sequential scan. If few of many rows matched, it also records the
/// columns on which an index would have helped. Owned by one thread.
final class SequentialScanCounter implements ScanCounter {
  private static final int READ_MIN = 1_000;

  /// Shards filter rows so cheaply that a less selective index would not be chosen.
  private static final int READ_PER_MATCH_MIN = 50;

  private static final int COLUMNS_MAX = 3;

  private final DatabaseCounters counters;
  private final TenantUsage usage;
  private final TableDescriptor table;
  private final List<BoundExpression> predicates;
  private long read;
  private long matched;

  SequentialScanCounter(
      DatabaseCounters counters,
      TenantUsage usage,
      TableDescriptor table,
      List<BoundExpression> predicates) {
    this.counters = counters;
    this.usage = usage;
    this.table = table;
    this.predicates = predicates;
  }

  @Override
  public void started() {
    counters.of(table.id()).add(Counter.SCANS, 1);
  }

  @Override
  public void read(long rows) {
    read += rows;
    counters.addRows(table.id(), Counter.ROWS_READ, rows);
    usage.read(rows);
  }

  @Override
  public void matched(long rows) {
    matched += rows;
  }

  @Override
  public void ended() {
    if (read >= READ_MIN && matched * READ_PER_MATCH_MIN <= read) {
      List<Integer> columns = comparedColumns();
      if (!columns.isEmpty()) {
        counters.addSelectiveScan(table.id(), columns, read, matched);
      }
    }
    read = 0;
  }

  /// Returns the ids of the columns with equalities, then that of one with a range.
  private List<Integer> comparedColumns() {
    Set<Integer> equal = new TreeSet<>();
    Set<Integer> ranged = new TreeSet<>();
    for (Comparison comparison : Comparison.among(predicates)) {
      if (comparison.subject() instanceof BoundExpression.Column column
          && column.index() < table.columns().size()
          && comparison.value() != null) {
        ColumnDescriptor compared = table.columns().get(column.index());
        if (!compared.hidden() && comparison.agreesWith(compared.sqlType())) {
          boolean equality =
              comparison.kind() == Comparison.Kind.EQUAL || comparison.kind() == Comparison.Kind.IN;
          (equality ? equal : ranged).add(compared.id());
        }
      }
    }
    return Stream.concat(equal.stream(), ranged.stream().limit(1))
        .distinct()
        .limit(COLUMNS_MAX)
        .toList();
  }
}
