package io.halcyon.sql.value;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A set of values of an ordered type: a range or a multirange. The operations are those of section
/// 9.20 of PostgreSQL 15's documentation. Immutable.
public sealed interface Ranges extends Comparable<Ranges> permits Range, Multirange {

  /// Returns its ranges in order. None is empty or adjacent to another.
  List<Range> parts();

  /// Returns the smallest range that contains it.
  Range hull();

  default boolean isEmpty() {
    return hull().equals(Range.EMPTY);
  }

  default boolean overlaps(Ranges other) {
    return !intersection(other).isEmpty();
  }

  default boolean contains(Ranges other) {
    return other.without(this).isEmpty();
  }

  default boolean containsValue(Object value) {
    Cut below = new Cut(value, false);
    for (Range part : parts()) {
      if (below.isBelow(part.upper())) {
        return !below.isBelow(part.lower());
      }
    }
    return false;
  }

  /// `<<`.
  default boolean isBefore(Ranges other) {
    return !isEmpty() && !other.isEmpty() && !other.hull().lower().isBelow(hull().upper());
  }

  /// `&<`.
  default boolean endsNoLaterThan(Ranges other) {
    return !isEmpty() && !other.isEmpty() && !other.hull().upper().isBelow(hull().upper());
  }

  /// `&>`.
  default boolean beginsNoEarlierThan(Ranges other) {
    return !isEmpty() && !other.isEmpty() && !hull().lower().isBelow(other.hull().lower());
  }

  /// `-|-`: whether one begins where the other ends.
  default boolean isAdjacentTo(Ranges other) {
    return !isEmpty()
        && !other.isEmpty()
        && (hull().upper().equals(other.hull().lower())
            || other.hull().upper().equals(hull().lower()));
  }

  default Multirange union(Ranges other) {
    return Multirange.of(Stream.concat(parts().stream(), other.parts().stream()).toList());
  }

  default Multirange intersection(Ranges other) {
    List<Range> these = parts();
    List<Range> those = other.parts();
    List<Range> common = new ArrayList<>();
    for (int i = 0, j = 0; i < these.size() && j < those.size(); ) {
      Range both = these.get(i).commonWith(those.get(j));
      if (!both.isEmpty()) {
        common.add(both);
      }
      if (these.get(i).upper().isBelow(those.get(j).upper())) {
        i++;
      } else {
        j++;
      }
    }
    return new Multirange(common);
  }

  default Multirange without(Ranges other) {
    List<Range> gaps = new ArrayList<>();
    Cut from = Cut.BELOW_ALL;
    for (Range part : other.parts()) {
      gaps.addAll(Range.between(from, part.lower()).parts());
      from = part.upper();
    }
    gaps.addAll(Range.between(from, Cut.ABOVE_ALL).parts());
    return intersection(new Multirange(gaps));
  }

  /// Compares part by part, by lower and then by upper bound. A prefix sorts first.
  @Override
  default int compareTo(Ranges other) {
    List<Range> these = parts();
    List<Range> those = other.parts();
    for (int i = 0; i < Math.min(these.size(), those.size()); i++) {
      int compared = these.get(i).lower().compareTo(those.get(i).lower());
      compared = compared != 0 ? compared : these.get(i).upper().compareTo(those.get(i).upper());
      if (compared != 0) {
        return compared;
      }
    }
    return Integer.compare(these.size(), those.size());
  }
}
