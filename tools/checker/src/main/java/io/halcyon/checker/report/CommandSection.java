package io.halcyon.checker.report;

import java.util.List;

/// A section about a command that judges the run by its exit code.
///
/// @param output its last lines
record CommandSection(
    String name, State state, String headline, String command, List<String> output)
    implements Section {
  CommandSection {
    output = List.copyOf(output);
  }

  @Override
  public void write(Markup out, List<Fault> faults) {
    out.raw("<div class=\"card\">").element("pre", "$ " + command);
    if (!output.isEmpty()) {
      out.raw(state == State.VALID ? "<details>" : "<details open>");
      out.element("summary", "The end of its output");
      out.element("pre", String.join("\n", output)).raw("</details>");
    }
    out.raw("</div>\n");
  }
}
