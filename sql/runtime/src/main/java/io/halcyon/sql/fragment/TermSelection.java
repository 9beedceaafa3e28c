package io.halcyon.sql.fragment;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Chooses the posting lists worth reading in a search for rows with all of some terms. The
/// trigrams of a word, for example, have nearly the same rows, so one of them does for all. Any
/// choice finds every match, because rows are rechecked. Stateless.
final class TermSelection {
  /// The leading rows of a term's list, all lists from the same key.
  ///
  /// @param rows their primary keys, ascending; at least one unless the list is `complete`
  /// @param complete whether the list has no further rows
  record Sample(long term, List<byte[]> rows, boolean complete) {
    /// Returns whether a row is known not to be in the list.
    boolean lacks(byte[] row) {
      int found = Collections.binarySearch(rows, row, Arrays::compareUnsigned);
      return found < 0 && (complete || -found - 1 < rows.size());
    }
  }

  private TermSelection() {}

  /// Starts with the sparsest list, and adds the one that eliminates most rows per entry for as
  /// long as that saves work.
  ///
  /// @param rowCost what it costs to fetch and recheck a row, relative to reading an entry
  static List<Long> of(List<Sample> samples, double rowCost) {
    List<Sample> others = new ArrayList<>(samples);
    Sample best = Collections.min(others, TermSelection::bySparseness);
    List<byte[]> candidates = best.rows;
    List<Long> chosen = new ArrayList<>();
    while (true) {
      Sample added = best;
      chosen.add(added.term);
      others.removeIf(other -> other.term == added.term);
      List<byte[]> left = Lists.filter(candidates, row -> !added.lacks(row));
      if (others.isEmpty()) {
        return chosen;
      }
      best = Collections.max(others, Comparator.comparingDouble(other -> eliminated(other, left)));
      if (eliminated(best, left) * rowCost < 1) {
        return chosen;
      }
      candidates = left;
    }
  }

  private static int bySparseness(Sample a, Sample b) {
    if (a.complete != b.complete) {
      return a.complete ? -1 : 1;
    }
    return a.complete
        ? Integer.compare(a.rows.size(), b.rows.size())
        : Arrays.compareUnsigned(b.rows.getLast(), a.rows.getLast());
  }

  /// Returns how many candidates a list eliminates per entry.
  private static double eliminated(Sample list, List<byte[]> candidates) {
    return (double) candidates.stream().filter(list::lacks).count() / Math.max(1, list.rows.size());
  }
}
