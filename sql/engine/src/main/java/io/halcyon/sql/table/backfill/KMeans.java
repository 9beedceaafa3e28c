package io.halcyon.sql.table.backfill;

import io.halcyon.sql.table.Centroids;
import io.halcyon.sql.value.DenseVector;
import java.util.List;
import java.util.stream.IntStream;

/// Clusters vectors by Lloyd's algorithm. Stateless.
final class KMeans {
  private static final int ITERATIONS = 8;

  private KMeans() {}

  /// Returns at most `count` centroids.
  ///
  /// @param sample points in random order; the first distinct points are the initial centroids
  /// @param heartbeat called for each point; may throw
  static List<DenseVector> centres(List<DenseVector> sample, int count, Runnable heartbeat) {
    List<DenseVector> centres = sample.stream().distinct().limit(count).toList();
    for (int i = 0; i < ITERATIONS; i++) {
      centres = means(sample, new Centroids(centres, sample.size()), heartbeat);
    }
    return centres;
  }

  /// Returns the mean of each cluster that has points.
  private static List<DenseVector> means(
      List<DenseVector> sample, Centroids clusters, Runnable heartbeat) {
    double[][] sums = new double[clusters.lists()][sample.getFirst().dimensions()];
    int[] sizes = new int[sums.length];
    for (DenseVector point : sample) {
      heartbeat.run();
      int list = clusters.listOf(point);
      sizes[list]++;
      for (int i = 0; i < point.dimensions(); i++) {
        sums[list][i] += point.elements()[i];
      }
    }
    return IntStream.range(0, sums.length)
        .filter(list -> sizes[list] > 0)
        .mapToObj(list -> DenseVector.mean(sums[list], sizes[list]))
        .toList();
  }
}
