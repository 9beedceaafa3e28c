package io.halcyon.bench.tpcc;

import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// What the terminals of one run have done. Thread-safe; the lock is this object.
final class Results {
  private static final List<Column> COLUMNS =
      List.of(
          Column.text("transaction"),
          Column.number("completed", "%d"),
          Column.number("rolled back", "%d"),
          Column.number("retries", "%d"),
          Column.number("p50 ms", "%.1f"),
          Column.number("p90 ms", "%.1f"),
          Column.number("p99 ms", "%.1f"),
          Column.number("max ms", "%.1f"));

  private static final class Tally {
    private final Histogram micros = new Histogram(3);
    private long retries;
    private long rollbacks;
    private long commits;

    double millisAt(int percentile) {
      return micros.getValueAtPercentile(percentile) / 1e3;
    }
  }

  private final Map<TransactionType, Tally> tallies = new EnumMap<>(TransactionType.class);
  private final long fromNanos;
  private final Duration length;

  /// The arguments are the measurement interval.
  Results(long fromNanos, Duration length) {
    this.fromNanos = fromNanos;
    this.length = length;
  }

  long endNanos() {
    return fromNanos + length.toNanos();
  }

  /// Records a transaction that has just ended.
  synchronized void completed(
      TransactionType type, long startNanos, boolean committed, int retries) {
    long now = System.nanoTime();
    Tally tally = tally(type);
    tally.commits += committed ? 1 : 0;
    if (now - fromNanos >= 0 && now - endNanos() <= 0) {
      tally.micros.recordValue((now - startNanos) / 1_000);
      tally.retries += retries;
      tally.rollbacks += committed ? 0 : 1;
    }
  }

  /// Returns all commits, those outside the measurement interval included.
  synchronized long commits(TransactionType type) {
    return tally(type).commits;
  }

  synchronized void print(PrintWriter out) {
    Table table = new Table(out, COLUMNS);
    for (TransactionType type : TransactionType.values()) {
      Tally tally = tally(type);
      table.row(
          type.title(),
          tally.micros.getTotalCount(),
          tally.rollbacks,
          tally.retries,
          tally.millisAt(50),
          tally.millisAt(90),
          tally.millisAt(99),
          tally.millisAt(100));
    }
    out.printf(
        Locale.ROOT,
        "%n%.1f new orders per minute%n",
        tally(TransactionType.NEW_ORDER).micros.getTotalCount() * 60e3 / length.toMillis());
  }

  private Tally tally(TransactionType type) {
    return tallies.computeIfAbsent(type, _ -> new Tally());
  }
}
