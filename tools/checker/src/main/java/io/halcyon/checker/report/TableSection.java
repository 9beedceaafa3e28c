package io.halcyon.checker.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A section with a table of figures that come from no checker, below an optional latency chart.
record TableSection(
    String name,
    State state,
    String headline,
    List<String> columns,
    List<List<String>> rows,
    @Nullable Latencies latencies)
    implements Section {
  TableSection {
    columns = List.copyOf(columns);
    rows = rows.stream().map(List::copyOf).toList();
  }

  @Override
  public boolean isCheck() {
    return false;
  }

  @Override
  public void write(Markup out, List<Fault> faults) {
    if (latencies != null) {
      new LatencyChart(latencies, faults).draw(out);
    }
    out.raw("<table class=\"costs\">\n<tr>");
    columns.forEach(column -> out.raw("<th>").text(column).raw("</th>"));
    out.raw("</tr>\n");
    for (List<String> row : rows) {
      out.raw("<tr>");
      row.forEach(cell -> out.raw("<td>").text(cell).raw("</td>"));
      out.raw("</tr>\n");
    }
    out.raw("</table>\n");
  }
}
