package io.halcyon.bench.isolation;

import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/// Prints each figure beside its target as soon as it is known, as a Markdown table. Thread-safe.
final class Report {
  /// The range in which a figure meets its target.
  record Target(String text, double min, double max) {
    static Target atMost(int max) {
      return new Target(max == 0 ? "0" : "<= " + max, 0, max);
    }
  }

  private static final List<Column> COLUMNS =
      List.of(
          Column.text("figure").padded(72),
          Column.number("measured", "%s").padded(10),
          Column.text("target").padded(10),
          Column.text("verdict").padded(7),
          Column.text("detail"));

  private final PrintWriter out;
  private final Table table;
  private int met;
  private int missed;
  private int failed;

  Report(PrintWriter out) {
    this.out = out;
    this.table = new Table(out, COLUMNS);
  }

  synchronized void figure(String name, double value, String unit, Target target, String detail) {
    boolean within = value >= target.min() && value <= target.max();
    outcome(name, number(value) + " " + unit, target.text() + " " + unit, within, detail);
  }

  /// Prints a figure that has no target.
  void figure(String name, double value, String unit, String detail) {
    row(name, number(value) + " " + unit, "", "", detail);
  }

  void latency(String name, LatencyProbe.Window window, int targetMillis) {
    figure(name, window.longestMillis(), "ms", Target.atMost(targetMillis), window.detail());
  }

  synchronized void outcome(
      String name, String measured, String target, boolean within, String detail) {
    if (within) {
      met++;
    } else {
      missed++;
    }
    row(name, measured, target, within ? "met" : "MISSED", detail);
  }

  /// Records that something could not be measured, or returned a wrong result.
  synchronized void failure(String name, String cause) {
    failed++;
    row(name, "", "", "FAILED", cause);
  }

  /// Prints the totals, and returns the exit code: 1 after a failure, 3 after a missed target.
  synchronized int finish() {
    out.printf("%n%d targets met, %d missed, %d parts failed%n", met, missed, failed);
    out.flush();
    if (failed > 0) {
      return 1;
    }
    return missed > 0 ? 3 : 0;
  }

  static String number(double value) {
    if (value >= 100 || value == Math.rint(value)) {
      return String.format(Locale.ROOT, "%,.0f", value);
    }
    return String.format(Locale.ROOT, value >= 10 ? "%.1f" : "%.2f", value);
  }

  private synchronized void row(
      String name, String measured, String target, String verdict, String detail) {
    table.row(name, measured, target, verdict, detail);
  }
}
