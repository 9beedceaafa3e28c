package io.halcyon.sql.search;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.search.TsQuery.Joint;
import io.halcyon.sql.search.TsQuery.Pair;
import io.halcyon.sql.search.TsQuery.Term;
import io.halcyon.sql.search.TsVector.Lexeme;
import io.halcyon.sql.search.TsVector.Place;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.ValueLimit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// How well a document matches a query, with the figures of PostgreSQL's `ts_rank` and `ts_rank_cd`
/// (its manual, section 12.3.3). Serves one call.
public final class Relevance {
  private static final List<Float> USUAL_WEIGHTS = List.of(0.1f, 0.2f, 0.4f, 1f);

  /// The sum of the inverse squares of all numbers.
  private static final double SQUARES = 1.64493406685;

  /// Stands for the places of a lexeme that has none.
  private static final Place UNKNOWN = new Place(TsVector.POSITION_MAX, 0);

  // What a rank is divided by: bits of `normalization`.
  private static final int LOG_LENGTH = 1;
  private static final int LENGTH = 2;
  private static final int COVER_DISTANCE = 4;
  private static final int UNIQUE = 8;
  private static final int LOG_UNIQUE = 16;
  private static final int ITSELF = 32;

  private final float[] weights = new float[USUAL_WEIGHTS.size()];
  private final TsVector vector;
  private final TsQuery query;
  private final int normalization;
  private final Matching work = new Matching();

  /// @param given the weights of D to A; a negative one, or none at all, for the usual
  /// @throws SqlError 22023 if one is above 1
  public Relevance(List<Double> given, TsVector vector, TsQuery query, int normalization) {
    for (int i = 0; i < weights.length; i++) {
      weights[i] =
          given.isEmpty() || given.get(i) < 0 ? USUAL_WEIGHTS.get(i) : given.get(i).floatValue();
      if (weights[i] > 1) {
        throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "weight out of range");
      }
    }
    this.vector = vector;
    this.query = query;
    this.normalization = normalization;
  }

  /// Returns the rank by how often terms occur or, if all are asked for, how near to each other.
  public float byFrequency() {
    if (vector.lexemes().isEmpty() || query.nodes() == 0) {
      return 0;
    }
    Map<String, Term> unique = new TreeMap<>(Order::strings);
    query.terms().reversed().forEach(term -> unique.putIfAbsent(term.lexeme(), term));
    boolean all = query instanceof Pair pair && pair.joint() != Joint.OR && unique.size() > 1;
    float rank = all ? nearness(unique.values()) : frequency(unique.values());
    rank = rank < 0 ? 1e-20f : rank;
    return (float) normalized(rank, Math.log(2));
  }

  private static List<Place> places(Lexeme lexeme) {
    return lexeme.places().isEmpty() ? List.of(UNKNOWN) : lexeme.places();
  }

  /// Each further occurrence counts less; the weightiest one counts whole.
  private float frequency(Collection<Term> terms) {
    float rank = 0;
    for (Term term : terms) {
      for (Lexeme lexeme : vector.meantBy(term)) {
        List<Place> places = places(lexeme);
        work.spend(places.size());
        float sum = 0;
        float best = -1;
        int bestAt = 0;
        for (int i = 1; i <= places.size(); i++) {
          float weight = weights[places.get(i - 1).weight()];
          sum += weight / (i * i);
          bestAt = weight > best ? i : bestAt;
          best = Math.max(best, weight);
        }
        rank = (float) (rank + (best + sum - best / (bestAt * bestAt)) / SQUARES);
      }
    }
    return rank / terms.size();
  }

  /// Returns -1 if no two terms are there.
  private float nearness(Collection<Term> terms) {
    float rank = -1;
    List<Lexeme> earlier = new ArrayList<>();
    for (Term term : terms) {
      List<Lexeme> meant = vector.meantBy(term);
      for (Lexeme lexeme : meant) {
        for (Lexeme other : earlier) {
          rank = withPairs(rank, lexeme, other);
        }
      }
      if (!meant.isEmpty()) {
        earlier.add(meant.getLast());
      }
    }
    return rank;
  }

  private float withPairs(float before, Lexeme one, Lexeme other) {
    boolean known = !one.places().isEmpty() && !other.places().isEmpty();
    work.spend((long) places(one).size() * places(other).size());
    float rank = before;
    for (Place a : places(one)) {
      for (Place b : places(other)) {
        int distance = Math.abs(a.position() - b.position());
        if (distance > 0 || !known) {
          float near =
              distance == 0 || distance > 100
                  ? 1e-30f
                  : (float) (1 / (1.005 + 0.05 * Math.exp(distance / 1.5 - 2)));
          float pair = (float) Math.sqrt(weights[a.weight()] * weights[b.weight()] * near);
          rank = rank < 0 ? pair : (float) (1 - (1.0 - rank) * (1.0 - pair));
        }
      }
    }
    return rank;
  }

  /// Returns the rank by the shortest stretches that match (Clarke, Cormack and Tudhope, "Relevance
  /// ranking for one to three term queries", 2000).
  public float byCoverDensity() {
    Hits hits = new Hits(query);
    List<Place> places = new ArrayList<>();
    occurrences()
        .forEach((hit, terms) -> {
          hits.add(hit.place().position(), terms);
          places.add(hit.place());
        });
    double rank = 0;
    double inverseDistances = 0;
    double lastMiddle = 0;
    int covers = 0;
    for (int from = 0, last = 0; last < hits.size(); last++) {
      if (hits.cover(from, last)) {
        int first = last;
        while (!hits.cover(first, last)) {
          first--;
        }
        rank += density(places.subList(first, last + 1));
        double middle = (hits.position(first) + hits.position(last)) / 2.0;
        inverseDistances += covers++ > 0 && middle > lastMiddle ? 1 / (middle - lastMiddle) : 0;
        lastMiddle = middle;
        from = first + 1;
        last = first;
      }
    }
    if (has(COVER_DISTANCE) && inverseDistances > 0) {
      rank /= covers / inverseDistances;
    }
    return covers == 0 ? 0 : (float) normalized(rank, 1);
  }

  private record Hit(Place place, String lexeme) {}

  private Map<Hit, List<Term>> occurrences() {
    Map<Hit, List<Term>> all =
        new TreeMap<>(
            Comparator.<Hit>comparingInt(hit -> hit.place().position())
                .thenComparingInt(hit -> hit.place().weight())
                .thenComparing(Hit::lexeme, Order::strings));
    long count = 0;
    for (Term term : Set.copyOf(query.terms())) {
      for (Lexeme lexeme : vector.meantBy(term)) {
        count += lexeme.places().size();
        ValueLimit.requireParts(count);
        for (Place place : Lists.filter(lexeme.places(), term::takes)) {
          all.computeIfAbsent(new Hit(place, lexeme.text()), _ -> new ArrayList<>()).add(term);
        }
      }
    }
    return all;
  }

  /// The harmonic mean of the weights, less for each other word between them.
  private double density(List<Place> cover) {
    double inverses = cover.stream().mapToDouble(place -> 1.0 / weights[place.weight()]).sum();
    int steps = cover.size() - 1;
    int noise = cover.getLast().position() - cover.getFirst().position() - steps;
    return cover.size() / inverses / (1 + (noise < 0 ? steps / 2 : noise));
  }

  private boolean has(int bit) {
    return (normalization & bit) != 0;
  }

  /// @param unit of the logarithm of the length
  private double normalized(double rank, double unit) {
    int unique = vector.lexemes().size();
    double scaled = rank;
    scaled /= has(LOG_LENGTH) ? Math.log(vector.words() + 1.0) / unit : 1;
    scaled /= has(LENGTH) ? vector.words() : 1;
    scaled /= has(UNIQUE) ? unique : 1;
    scaled /= has(LOG_UNIQUE) ? Math.log(unique + 1.0) / Math.log(2) : 1;
    return has(ITSELF) ? scaled / (scaled + 1) : scaled;
  }
}
