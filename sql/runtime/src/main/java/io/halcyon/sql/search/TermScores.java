package io.halcyon.sql.search;

import io.halcyon.sql.value.TsVector;
import io.halcyon.sql.value.TsVector.Lexeme;
import io.halcyon.sql.value.TsVector.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The two scores of `ts_rank`, over the lexemes that each term of a query matches. The constants
/// and the single precision reproduce PostgreSQL's results. Used for one call.
final class TermScores {
  /// The sum of 1/n², which scales a lexeme's score to at most about 1.
  private static final double SERIES_LIMIT = 1.64493406685;

  private static final float NO_PAIRS = 1e-20f;
  private static final float FAR = 1e-30f;

  /// A logistic curve that falls from about 1 to about 0 within 20 words, by distance.
  private static final double[] CLOSENESS =
      IntStream.rangeClosed(0, 100)
          .mapToDouble(words -> 1 / (1.005 + 0.05 * Math.exp(words / 1.5 - 2)))
          .toArray();

  /// A stripped lexeme counts as one occurrence of the lowest weight at the last position.
  private static final List<Place> STRIPPED = List.of(new Place(TsVector.POSITION_MAX, 0));

  private final RankWeights weights;
  private final Matching work = new Matching();

  /// The probability that any of some independent events holds.
  private static final class Evidence {
    private float probability = NO_PAIRS;
    private boolean empty = true;

    void add(float event) {
      probability = empty ? event : (float) (1 - (1.0 - probability) * (1.0 - event));
      empty = false;
    }
  }

  TermScores(RankWeights weights) {
    this.weights = weights;
  }

  /// Returns the mean over the terms of the score of their occurrences.
  float frequency(List<List<Lexeme>> matches) {
    float total = 0;
    for (List<Lexeme> ofTerm : matches) {
      for (Lexeme lexeme : ofTerm) {
        total = (float) (total + diminishing(places(lexeme)) / SERIES_LIMIT);
      }
    }
    return total / matches.size();
  }

  /// The n-th occurrence counts its weight divided by n², but the heaviest counts in full.
  private float diminishing(List<Place> places) {
    work.spend(places.size());
    float series = 0;
    for (int i = 0; i < places.size(); i++) {
      series += discounted(places, i);
    }
    int heaviest = heaviest(places);
    return weights.of(places.get(heaviest)) + series - discounted(places, heaviest);
  }

  private float discounted(List<Place> places, int index) {
    return weights.of(places.get(index)) / ((index + 1) * (index + 1));
  }

  private int heaviest(List<Place> places) {
    int heaviest = 0;
    for (int i = 1; i < places.size(); i++) {
      heaviest = weights.of(places.get(i)) > weights.of(places.get(heaviest)) ? i : heaviest;
    }
    return heaviest;
  }

  /// Treats each pair of occurrences of two terms as independent evidence, and returns the
  /// probability that any holds.
  float proximity(List<List<Lexeme>> matches) {
    Evidence evidence = new Evidence();
    // In pairs with later terms, a prefix term is represented by the last lexeme that it matches.
    List<Lexeme> representatives = new ArrayList<>();
    for (List<Lexeme> ofTerm : matches) {
      for (Lexeme lexeme : ofTerm) {
        for (Lexeme other : representatives) {
          addPairs(lexeme, other, evidence);
        }
      }
      if (!ofTerm.isEmpty()) {
        representatives.add(ofTerm.getLast());
      }
    }
    return evidence.probability;
  }

  private void addPairs(Lexeme one, Lexeme other, Evidence evidence) {
    boolean stripped = one.places().isEmpty() || other.places().isEmpty();
    work.spend((long) places(one).size() * places(other).size());
    for (Place a : places(one)) {
      for (Place b : places(other)) {
        int distance = Math.abs(a.position() - b.position());
        if (distance > 0 || stripped) {
          evidence.add((float) Math.sqrt(weights.of(a) * weights.of(b) * closeness(distance)));
        }
      }
    }
  }

  private static float closeness(int distance) {
    return distance > 0 && distance < CLOSENESS.length ? (float) CLOSENESS[distance] : FAR;
  }

  private static List<Place> places(Lexeme lexeme) {
    return lexeme.places().isEmpty() ? STRIPPED : lexeme.places();
  }
}
