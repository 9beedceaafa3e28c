package io.halcyon.sql.search;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Term;
import io.halcyon.sql.value.TsVector;
import io.halcyon.sql.value.TsVector.Lexeme;
import io.halcyon.sql.value.TsVector.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The shortest passages of a document that match a query (Clarke, Cormack and Tudhope, "Relevance
/// ranking for one to three term queries", 2000). Used for one call.
final class Covers {
  private static final Comparator<Occurrence> DOCUMENT_ORDER =
      Comparator.<Occurrence>comparingInt(each -> each.place().position())
          .thenComparingInt(each -> each.place().weight())
          .thenComparing(Occurrence::lexeme, Order::strings);

  private final List<Cover> covers = new ArrayList<>();

  private record Occurrence(Place place, String lexeme) {}

  /// @param places the occurrences of the query's terms in the passage
  private record Cover(List<Place> places) {
    double center() {
      return (places.getFirst().position() + places.getLast().position()) / 2.0;
    }

    /// Returns the harmonic mean of the weights, divided by one plus the number of other words.
    double density(RankWeights weights) {
      double inverses = places.stream().mapToDouble(place -> 1.0 / weights.of(place)).sum();
      return places.size() / inverses / (1 + otherWords());
    }

    /// Where terms share positions, half of the gaps between them count as a word.
    private int otherWords() {
      int length = places.getLast().position() - places.getFirst().position() + 1;
      return length >= places.size() ? length - places.size() : (places.size() - 1) / 2;
    }
  }

  Covers(TsVector vector, TsQuery query) {
    Hits hits = new Hits(query);
    List<Place> places = new ArrayList<>();
    occurrences(vector, query)
        .forEach((occurrence, terms) -> {
          hits.add(occurrence.place().position(), terms);
          places.add(occurrence.place());
        });
    for (int last = hits.earliestEnd(0); last >= 0; ) {
      int first = hits.latestStart(last);
      covers.add(new Cover(places.subList(first, last + 1)));
      last = hits.earliestEnd(first + 1);
    }
  }

  private static Map<Occurrence, List<Term>> occurrences(TsVector vector, TsQuery query) {
    Map<Occurrence, List<Term>> all = new TreeMap<>(DOCUMENT_ORDER);
    long count = 0;
    for (Term term : Set.copyOf(query.terms())) {
      for (Lexeme lexeme : vector.meantBy(term)) {
        count += lexeme.places().size();
        ValueLimit.requireParts(count);
        for (Place place : lexeme.places()) {
          if (term.takes(place)) {
            all.computeIfAbsent(new Occurrence(place, lexeme.text()), _ -> new ArrayList<>())
                .add(term);
          }
        }
      }
    }
    return all;
  }

  boolean isEmpty() {
    return covers.isEmpty();
  }

  /// Returns the sum of the covers' densities.
  double density(RankWeights weights) {
    return covers.stream().mapToDouble(cover -> cover.density(weights)).reduce(0, Double::sum);
  }

  /// Returns the number of covers divided by the sum of the inverse distances between neighbours; 1
  /// if all distances are zero.
  double harmonicDistance() {
    double inverses = 0;
    for (int i = 1; i < covers.size(); i++) {
      double distance = covers.get(i).center() - covers.get(i - 1).center();
      inverses += distance > 0 ? 1 / distance : 0;
    }
    return inverses > 0 ? covers.size() / inverses : 1;
  }
}
