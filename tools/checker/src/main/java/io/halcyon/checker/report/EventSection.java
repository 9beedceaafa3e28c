package io.halcyon.checker.report;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// A section that lists events in the order of their times. Those during a fault are shaded.
record EventSection(String name, String headline, List<Event> events) implements Section {
  EventSection {
    events = events.stream().sorted(Comparator.comparingLong(Event::nanos)).toList();
  }

  @Override
  public State state() {
    return State.VALID;
  }

  @Override
  public boolean isCheck() {
    return false;
  }

  @Override
  public void write(Markup out, List<Fault> faults) {
    out.raw("<table class=\"events\">\n");
    for (Event event : events) {
      boolean during =
          faults.stream()
              .anyMatch(
                  fault -> fault.fromNanos() <= event.nanos() && event.nanos() <= fault.toNanos());
      out.raw(
          String.format(
              Locale.ROOT,
              "<tr class=\"%s%s\"><td>%.1f s</td><td>",
              event.kind().name().toLowerCase(Locale.ROOT),
              during ? " during" : "",
              event.nanos() / 1e9));
      out.text(event.source()).raw("</td><td>").text(event.text()).raw("</td></tr>\n");
    }
    out.raw("</table>\n");
  }
}
