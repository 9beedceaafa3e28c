package io.halcyon.sql.search;

import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Joint;
import io.halcyon.sql.value.TsQuery.Pair;
import io.halcyon.sql.value.TsQuery.Term;
import io.halcyon.sql.value.TsVector;
import io.halcyon.sql.value.TsVector.Lexeme;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Ranks a document for a query: `ts_rank` and `ts_rank_cd` (PostgreSQL manual, 12.3.3).
///
/// A rank is a score divided by measures of the document. Ranks may be stored, so their rounding
/// must not change. Used for one call.
public final class Relevance {
  private final RankWeights weights;
  private final TsVector vector;
  private final TsQuery query;
  private final int normalization;

  /// The possible divisors of a score, in the order of the bits of `normalization`.
  private enum Divisor {
    LOG_LENGTH,
    LENGTH,
    COVER_DISTANCE,
    UNIQUE_WORDS,
    LOG_UNIQUE_WORDS,
    ITSELF_PLUS_ONE
  }

  /// @param given the weights of D to A; negative or missing ones take the default
  /// @throws io.halcyon.sql.error.SqlError 22023 if a weight is above 1
  public Relevance(List<Double> given, TsVector vector, TsQuery query, int normalization) {
    this.weights = new RankWeights(given);
    this.vector = vector;
    this.query = query;
    this.normalization = normalization;
  }

  /// Returns the rank by term frequency or, if all terms are required, by their proximity.
  public float byFrequency() {
    if (vector.lexemes().isEmpty() || query.nodes() == 0) {
      return 0;
    }
    Map<String, Term> distinct = new TreeMap<>(Order::strings);
    query.terms().forEach(term -> distinct.put(term.lexeme(), term));
    List<List<Lexeme>> matches = new ArrayList<>(distinct.size());
    distinct.values().forEach(term -> matches.add(vector.meantBy(term)));
    boolean conjunction = query instanceof Pair pair && pair.joint() != Joint.OR;
    TermScores scores = new TermScores(weights);
    float score =
        conjunction && matches.size() > 1 ? scores.proximity(matches) : scores.frequency(matches);
    return normalized(score, Math.log(2));
  }

  /// Returns the rank by the shortest passages that match.
  public float byCoverDensity() {
    Covers covers = new Covers(vector, query);
    if (covers.isEmpty()) {
      return 0;
    }
    double distance = uses(Divisor.COVER_DISTANCE) ? covers.harmonicDistance() : 1;
    return normalized(covers.density(weights) / distance, 1);
  }

  private boolean uses(Divisor divisor) {
    return (normalization >> bit(divisor) & 1) != 0;
  }

  @SuppressWarnings("EnumOrdinal") // declared in that order
  private static int bit(Divisor divisor) {
    return divisor.ordinal();
  }

  /// @param logUnit the natural logarithm of the base used for the logarithm of the length
  private float normalized(double score, double logUnit) {
    double rank = score;
    for (Divisor divisor : Divisor.values()) {
      if (uses(divisor)) {
        rank /=
            switch (divisor) {
              case LOG_LENGTH -> Math.log(vector.words() + 1.0) / logUnit;
              case LENGTH -> vector.words();
              case COVER_DISTANCE -> 1; // already included in the cover density score
              case UNIQUE_WORDS -> vector.lexemes().size();
              case LOG_UNIQUE_WORDS -> Math.log(vector.lexemes().size() + 1.0) / Math.log(2);
              case ITSELF_PLUS_ONE -> rank + 1;
            };
      }
    }
    return (float) rank;
  }
}
