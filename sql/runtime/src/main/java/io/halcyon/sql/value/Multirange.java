package io.halcyon.sql.value;

import java.util.ArrayList;
import java.util.List;

/// Any number of ranges. Immutable.
public record Multirange(List<Range> parts) implements Ranges {

  public Multirange {
    parts = List.copyOf(parts);
  }

  /// Returns the union of some ranges.
  public static Multirange of(List<Range> ranges) {
    List<Range> merged = new ArrayList<>();
    for (Range next : ranges.stream().filter(each -> !each.isEmpty()).sorted().toList()) {
      if (merged.isEmpty() || merged.getLast().upper().isBelow(next.lower())) {
        merged.add(next);
      } else if (merged.getLast().upper().isBelow(next.upper())) {
        merged.add(new Range(merged.removeLast().lower(), next.upper()));
      }
    }
    return new Multirange(merged);
  }

  @Override
  public Range hull() {
    return parts.isEmpty()
        ? Range.EMPTY
        : new Range(parts.getFirst().lower(), parts.getLast().upper());
  }
}
