package io.halcyon.sql.table;

import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.VectorDistance;
import java.util.Arrays;
import java.util.List;

/// The centroids of the lists of a vector index. Immutable.
///
/// @param centres empty for an untrained index, whose only list is number 0
/// @param trainedOn how many vectors the index had when the centroids were computed
public record Centroids(List<DenseVector> centres, long trainedOn) {
  public static final Centroids UNTRAINED = new Centroids(List.of(), 0);

  public Centroids {
    centres = List.copyOf(centres);
  }

  public int lists() {
    return Math.max(1, centres.size());
  }

  /// Returns the list whose centroid is nearest by Euclidean distance; ties go to the lowest
  /// number. Updates locate existing entries by this computation, so it is part of the stored
  /// format.
  public int listOf(DenseVector point) {
    int best = 0;
    float least = Float.POSITIVE_INFINITY;
    for (int list = 0; list < centres.size(); list++) {
      float distance = VectorDistance.squaredL2(centres.get(list).elements(), point.elements());
      if (distance < least) {
        least = distance;
        best = list;
      }
    }
    return best;
  }

  /// Returns the numbers of all lists, the nearest first.
  int[] ranked(DenseVector point, VectorDistance distance) {
    // Each element is `distance, as an order-preserving int | list`.
    long[] order = new long[lists()];
    for (int list = 0; list < centres.size(); list++) {
      int bits =
          Float.floatToIntBits(
              (float) distance.between(centres.get(list).elements(), point.elements()));
      order[list] = ((long) (bits < 0 ? bits ^ Integer.MAX_VALUE : bits) << Integer.SIZE) | list;
    }
    return Arrays.stream(order).sorted().mapToInt(each -> (int) each).toArray();
  }
}
