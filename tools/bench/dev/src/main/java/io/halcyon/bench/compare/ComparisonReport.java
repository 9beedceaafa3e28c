package io.halcyon.bench.compare;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.halcyon.bench.compare.WorkloadResult.Summary;
import io.halcyon.bench.report.OutputFormat;
import io.halcyon.bench.report.Quartiles;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Prints each workload's result as a row of a table or as a line of JSON.
final class ComparisonReport {
  private static final List<Column> COLUMNS =
      List.of(
          Column.text("workload").padded(9),
          Column.number("CPU us/op", "%s").padded(17),
          Column.number("ratio", "%.3f"),
          Column.number("quartiles", "%s").padded(11),
          Column.number("JIT %", "%s").padded(7),
          Column.number("ops/s", "%s").padded(15),
          Column.number("peak ops/s", "%s").padded(15),
          Column.text("verdict"));

  private final PrintWriter out;
  private final OutputFormat format;
  private final double ratioMax;

  /// Null until the first row, so that no progress comes between the header and the rows.
  private @Nullable Table table;

  private boolean exceeded;

  ComparisonReport(PrintWriter out, OutputFormat format, double ratioMax) {
    this.out = out;
    this.format = format;
    this.ratioMax = ratioMax;
  }

  void add(WorkloadResult result) {
    exceeded |= result.exceeds(ratioMax);
    switch (format) {
      case TABLE -> printRow(result);
      case JSON -> out.println(json(result));
    }
    out.flush();
  }

  /// Returns whether any workload's ratio is above the limit.
  boolean exceeded() {
    return exceeded;
  }

  private void printRow(WorkloadResult result) {
    if (table == null) {
      out.printf(
          "Pairs are baseline / candidate. Idle CPU, in percent of a core: %s; the lower is subtracted.%n%n",
          both("%.1f", result.idleCores().map(cores -> 100 * cores)));
      table = new Table(out, COLUMNS);
    }
    Pair<Summary> builds = result.summaries();
    Quartiles ratio = result.ratio();
    table.row(
        result.workload(),
        both("%,.1f", builds.map(Summary::cpuMicrosEach)),
        ratio.median(),
        String.format(Locale.ROOT, "%.3f-%.3f", ratio.lower(), ratio.upper()),
        both("%.0f", builds.map(build -> 100 * build.jitShare())),
        both("%,.0f", builds.map(Summary::perSecond)),
        both("%,.0f", result.peak()),
        (result.exceeds(ratioMax) ? "SLOWER" : "ok")
            + (result.isLoadTooLight() ? ", but mostly idle" : ""));
  }

  private static String both(String format, Pair<Double> values) {
    Pair<String> text = values.map(value -> String.format(Locale.ROOT, format, value));
    return text.baseline() + " / " + text.candidate();
  }

  private ObjectNode json(WorkloadResult result) {
    ObjectNode node = JsonNodeFactory.instance.objectNode();
    Quartiles ratio = result.ratio();
    node.put("workload", result.workload());
    node.put("ratio", ratio.median());
    node.put("ratio_lower_quartile", ratio.lower());
    node.put("ratio_upper_quartile", ratio.upper());
    result.roundRatios().forEach(node.putArray("round_ratios")::add);
    node.put("exceeded", result.exceeds(ratioMax));
    node.put("mostly_idle", result.isLoadTooLight());
    node.put("offered_ops_per_s", result.offeredRate());
    Pair<Summary> builds = result.summaries();
    Pair<ObjectNode> nodes = new Pair<>("baseline", "candidate").map(node::putObject);
    put(nodes, "cpu_us_per_op", builds.map(Summary::cpuMicrosEach));
    put(nodes, "jit_share", builds.map(Summary::jitShare));
    put(nodes, "ops_per_s", builds.map(Summary::perSecond));
    put(nodes, "peak_ops_per_s", result.peak());
    put(nodes, "idle_cores", result.idleCores());
    return node;
  }

  private static void put(Pair<ObjectNode> nodes, String field, Pair<Double> values) {
    nodes.baseline().put(field, values.baseline());
    nodes.candidate().put(field, values.candidate());
  }
}
