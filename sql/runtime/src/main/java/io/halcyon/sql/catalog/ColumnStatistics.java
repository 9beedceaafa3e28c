package io.halcyon.sql.catalog;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Order;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// The value distribution of a column, as in PostgreSQL's `pg_statistic`.
///
/// @param nullFraction the fraction of rows that are NULL
/// @param distinct the estimated number of distinct values; 0 if unknown, because the type has no
///   equality
/// @param mostCommon the most common values, most frequent first
/// @param frequencies their frequencies, as fractions of all rows
/// @param histogram the bounds of an equi-depth histogram of the other values; empty if there are
///   too few
public record ColumnStatistics(
    SqlType type,
    double nullFraction,
    double distinct,
    List<Object> mostCommon,
    List<Double> frequencies,
    List<Object> histogram) {
  public ColumnStatistics {
    mostCommon = List.copyOf(mostCommon);
    frequencies = List.copyOf(frequencies);
    histogram = List.copyOf(histogram);
    if (mostCommon.size() != frequencies.size()) {
      throw new IllegalArgumentException("each common value has a frequency");
    }
  }

  /// Returns the selectivity of equality with an unknown value.
  public double equalToAny() {
    return distinct < 1 ? 0 : (1 - nullFraction) / distinct;
  }

  /// Returns the selectivity of equality with a value.
  public double equalTo(Object value) {
    Comparator<Object> order = Order.of(type.collated(null));
    for (int i = 0; i < mostCommon.size(); i++) {
      if (order.compare(mostCommon.get(i), value) == 0) {
        return frequencies.get(i);
      }
    }
    return Math.max(0, others()) / Math.max(1, distinct - mostCommon.size());
  }

  /// Returns the fraction of rows that are less than a value.
  public double lessThan(Object value) {
    Comparator<Object> order = Order.of(type.collated(null));
    double share = 0;
    for (int i = 0; i < mostCommon.size(); i++) {
      if (order.compare(mostCommon.get(i), value) < 0) {
        share += frequencies.get(i);
      }
    }
    return share + Math.max(0, others()) * histogramBelow(value, order);
  }

  /// Returns the selectivity of a predicate, with the histogram's bounds as a sample.
  public double matching(Predicate<Object> predicate) {
    double common = 0;
    for (int i = 0; i < mostCommon.size(); i++) {
      common += predicate.test(mostCommon.get(i)) ? frequencies.get(i) : 0;
    }
    double matches = Math.max(0.3, (double) histogram.stream().filter(predicate).count());
    return common + Math.max(0, others()) * matches / Math.max(1, histogram.size());
  }

  /// Returns the fraction of rows that are neither NULL nor a most common value.
  private double others() {
    double others = 1 - nullFraction;
    for (double frequency : frequencies) {
      others -= frequency;
    }
    return others;
  }

  private double histogramBelow(Object value, Comparator<Object> order) {
    if (histogram.size() < 2) {
      return 0.5;
    }
    int below = 0;
    while (below < histogram.size() && order.compare(histogram.get(below), value) < 0) {
      below++;
    }
    if (below == 0 || below == histogram.size()) {
      return below == 0 ? 0 : 1;
    }
    double within = position(histogram.get(below - 1), histogram.get(below), value);
    return (below - 1 + within) / (histogram.size() - 1);
  }

  /// Interpolates a value between two bounds, from 0 to 1. Returns 0.5 for non-numeric values.
  private static double position(Object low, Object high, Object value) {
    if (low instanceof Numeric from && high instanceof Numeric to && value instanceof Numeric at) {
      return position(from.doubleValue(), to.doubleValue(), at.doubleValue());
    }
    if (low instanceof Number from && high instanceof Number to && value instanceof Number at) {
      double width = to.doubleValue() - from.doubleValue();
      double within = (at.doubleValue() - from.doubleValue()) / width;
      return within >= 0 && within <= 1 ? within : 0.5;
    }
    return 0.5;
  }
}
