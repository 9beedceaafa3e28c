package io.halcyon.bench.raw;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.util.List;

/// Formats raw results as a table or as JSON.
public final class RawReport {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<Column> COLUMNS =
      List.of(
          Column.text("limit"),
          Column.number("per s", "%,.0f"),
          Column.number("writes/s", "%,.0f"),
          Column.number("p50 us", "%,.0f"),
          Column.number("p99 us", "%,.0f"),
          Column.number("CPU us each", "%,.0f"));

  private RawReport() {}

  public static String table(List<RawResult> results) {
    return Table.text(
        COLUMNS,
        table -> {
          for (RawResult result : results) {
            table.row(
                result.name(),
                result.perSecond(),
                result.writesPerSecond(),
                result.p50Micros(),
                result.p99Micros(),
                result.cpuMicrosEach());
          }
        });
  }

  /// Returns one JSON object on a line for each result.
  public static String json(List<RawResult> results) {
    StringBuilder out = new StringBuilder();
    for (RawResult result : results) {
      ObjectNode node = JSON.createObjectNode();
      node.put("limit", result.name());
      node.put("per_s", Math.round(result.perSecond()));
      node.put("writes_per_s", Math.round(result.writesPerSecond()));
      node.put("p50_us", Math.round(result.p50Micros()));
      node.put("p99_us", Math.round(result.p99Micros()));
      node.put("cpu_us_each", Math.round(result.cpuMicrosEach()));
      out.append(node).append('\n');
    }
    return out.toString();
  }
}
