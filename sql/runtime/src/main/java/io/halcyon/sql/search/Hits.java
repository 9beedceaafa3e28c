package io.halcyon.sql.search;

import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Term;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The occurrences of a query's terms in a document, in order. Any range of them can be matched
/// like a document. Used for one function call.
final class Hits {
  private final TsQuery query;
  private final Matching matching = new Matching();
  private final List<Integer> positions = new ArrayList<>();
  // For each term, the indexes of its occurrences.
  private final Map<Term, BitSet> places = new HashMap<>();

  Hits(TsQuery query) {
    this.query = query;
  }

  /// Adds the next occurrence.
  void add(int position, Collection<Term> terms) {
    matching.spend(terms.size());
    terms.forEach(term -> places.computeIfAbsent(term, _ -> new BitSet()).set(positions.size()));
    positions.add(position);
  }

  /// Returns the lowest index at which a matching range that starts at `first` ends; -1 if there is
  /// none.
  int earliestEnd(int first) {
    for (int last = first; last < positions.size(); last++) {
      if (cover(first, last)) {
        return last;
      }
    }
    return -1;
  }

  /// Returns the highest index at which a matching range that ends at an {@link #earliestEnd}
  /// starts.
  int latestStart(int last) {
    int first = last;
    while (!cover(first, last)) {
      first--;
    }
    return first;
  }

  /// Returns whether the query matches an inclusive range of occurrences.
  boolean cover(int first, int last) {
    return matching.holds(
        query,
        term -> {
          BitSet all = places.get(term);
          int next = all == null ? -1 : all.nextSetBit(first);
          if (all == null || next < 0 || next > last) {
            return null;
          }
          IntStream.Builder within = IntStream.builder();
          for (int i = next; i >= 0 && i <= last; i = all.nextSetBit(i + 1)) {
            within.add(positions.get(i));
          }
          int[] found = within.build().toArray();
          matching.spend(found.length + (last - first) / Long.SIZE);
          return found;
        });
  }
}
