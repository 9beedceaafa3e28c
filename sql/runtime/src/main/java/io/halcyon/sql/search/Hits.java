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

/// The places of a document at which a query's terms stand, in order: a stretch of them is a
/// document, too. Serves one call of a function.
final class Hits {
  private final TsQuery query;
  private final Matching matching = new Matching();
  private final List<Integer> positions = new ArrayList<>();
  // For each term, which of the places have it.
  private final Map<Term, BitSet> places = new HashMap<>();

  Hits(TsQuery query) {
    this.query = query;
  }

  /// Adds the next place.
  void add(int position, Collection<Term> terms) {
    matching.spend(terms.size());
    terms.forEach(term -> places.computeIfAbsent(term, _ -> new BitSet()).set(positions.size()));
    positions.add(position);
  }

  /// Returns the first place up to which those from `first` on match the query; -1 if none.
  int earliestEnd(int first) {
    for (int last = first; last < positions.size(); last++) {
      if (cover(first, last)) {
        return last;
      }
    }
    return -1;
  }

  /// Returns the last place from which those up to an {@link #earliestEnd} match the query.
  int latestStart(int last) {
    int first = last;
    while (!cover(first, last)) {
      first--;
    }
    return first;
  }

  /// Returns whether the query matches the places from one to another, both included.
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
