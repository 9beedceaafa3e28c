package io.halcyon.bench.summary;

import io.halcyon.bench.cluster.MetricsScrape;
import io.halcyon.bench.cluster.MetricsScrape.Sample;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;

/// Summarizes a router's transaction metrics. Percentiles are the upper bounds of histogram
/// buckets.
final class CommitTable {
  private static final String PREFIX = "halcyon_router_transactions_";
  private static final List<Column> COLUMNS =
      List.of(
          Column.text("event"),
          Column.number("count", "%.0f"),
          Column.number("mean ms", "%.2f"),
          Column.number("p50 ms", "%.2f"),
          Column.number("p99 ms", "%.2f"),
          Column.number("p99.9 ms", "%.2f"));

  private final MetricsScrape growth;
  private final Table table;

  private CommitTable(MetricsScrape growth, Table table) {
    this.growth = growth;
    this.table = table;
  }

  /// @param growth of the metrics during a run
  static void print(MetricsScrape growth, PrintWriter out) {
    CommitTable table = new CommitTable(growth, new Table(out, COLUMNS));
    table.histogram("commit", "commit_seconds");
    table.histogram("lock wait", "lock_wait_seconds");
    table.counter("restart", "restarts_total");
    table.counter("end", "total");
  }

  private void counter(String event, String metric) {
    nonZero(metric).forEach(count -> table.row(event + " " + count.labels(), count.value()));
  }

  private void histogram(String event, String metric) {
    for (Sample count : nonZero(metric + "_count")) {
      String phase = count.label("phase");
      double seconds = ofPhase(metric + "_sum", phase).mapToDouble(Sample::value).sum();
      List<Sample> buckets = ofPhase(metric + "_bucket", phase).toList();
      table.row(
          (event + " " + phase).strip(),
          count.value(),
          1000 * seconds / count.value(),
          boundMillis(buckets, 0.5 * count.value()),
          boundMillis(buckets, 0.99 * count.value()),
          boundMillis(buckets, 0.999 * count.value()));
    }
  }

  /// Returns the upper bound of the first cumulative bucket that holds at least `events` events.
  private static double boundMillis(List<Sample> buckets, double events) {
    return buckets.stream()
        .filter(bucket -> bucket.value() >= events)
        .mapToDouble(bucket -> 1000 * MetricsScrape.number(bucket.label("le")))
        .min()
        .orElse(Double.NaN);
  }

  private List<Sample> nonZero(String metric) {
    return growth.named(PREFIX + metric).filter(sample -> sample.value() != 0).toList();
  }

  private Stream<Sample> ofPhase(String metric, String phase) {
    return growth.named(PREFIX + metric).filter(sample -> sample.label("phase").equals(phase));
  }
}
