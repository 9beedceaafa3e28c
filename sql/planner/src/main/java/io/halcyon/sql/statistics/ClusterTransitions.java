package io.halcyon.sql.statistics;

import java.util.HashSet;
import java.util.Set;

/// Bounds the number of distinct values of a column by how often a new value appears from one row
/// of a cluster to the next. A column that follows the primary key has long runs of equal values,
/// so a cluster sample sees few values, each in one cluster. Estimators take that for a sign of
/// very many values. Owned by one thread.
final class ClusterTransitions {
  /// Values count as contiguous if at most one in this many changes returns to an earlier value.
  private static final int CHANGES_PER_RETURN_MIN = 10;

  private final Set<Integer> seen = new HashSet<>();
  private int cluster = -1;
  private int previous;
  private int returns;
  // Pairs of rows that are adjacent in the table, and how many of them end in a new value.
  private int adjacent;
  private int adjacentNew;
  // The same for pairs that have rows of other shards between them.
  private int apart;
  private int apartNew;
  private double strides;

  /// Adds the next value, in the order of the sample.
  ///
  /// @param value equal values have the same number
  void add(Sample.Place place, int value) {
    if (place.cluster() != cluster) {
      cluster = place.cluster();
      seen.clear();
    }
    boolean first = seen.isEmpty() || place.stride() == 0;
    int fresh = seen.add(value) ? 1 : 0;
    if (!first) {
      returns += fresh == 0 && value != previous ? 1 : 0;
      if (place.stride() > 1) {
        apart++;
        apartNew += fresh;
        strides += place.stride();
      } else {
        adjacent++;
        adjacentNew += fresh;
      }
    }
    previous = value;
  }

  /// Estimates an upper bound on the distinct values among this many rows.
  double distinctMax(double rows) {
    double fresh = apartNew;
    if (apart > 0 && CHANGES_PER_RETURN_MIN * returns <= adjacentNew + apartNew) {
      // All shards see the same end of a run. If it ends at each row with probability p, it ends
      // within a stride of geometric length and mean s with probability ps / (1 + p(s - 1)).
      double stride = strides / apart;
      fresh /= stride - (stride - 1) * apartNew / apart;
    }
    return rows * (adjacentNew + fresh + 1) / (adjacent + apart + 1);
  }
}
