package io.halcyon.checker.report;

import java.util.List;

/// A free-text section of a report, which does not come from a checker.
record TextSection(String name, State state, String headline, List<String> lines)
    implements Section {
  TextSection {
    lines = List.copyOf(lines);
  }

  @Override
  public void write(Markup out, List<Fault> faults) {
    if (!lines.isEmpty()) {
      out.raw("<ul class=\"words\">\n");
      lines.forEach(line -> out.element("li", line));
      out.raw("</ul>\n");
    }
  }
}
