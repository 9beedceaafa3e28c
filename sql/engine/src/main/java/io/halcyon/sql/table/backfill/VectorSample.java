package io.halcyon.sql.table.backfill;

import io.halcyon.core.ring.Tokens;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.table.Centroids;
import io.halcyon.sql.value.DenseVector;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// A uniform sample of the vectors of an index. It selects the rows whose keys have the smallest
/// hashes, so it does not depend on the order in which shards respond. Owned by one thread.
final class VectorSample {
  /// Limits the centroids that each router caches for an index to 16 MiB.
  private static final int CENTROID_ELEMENTS_MAX = 4 << 20;

  private static final int POINTS_PER_LIST_MIN = 8;
  private static final int OVERHEAD_BYTES = 32;

  private record SampledPoint(long hash, DenseVector point) {}

  private static final Comparator<SampledPoint> BY_HASH =
      Comparator.comparingLong(SampledPoint::hash);

  private final PriorityQueue<SampledPoint> kept = new PriorityQueue<>(BY_HASH.reversed());
  private final long bytesMax;
  private long seen;

  VectorSample(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  void add(byte[] rowKey, DenseVector point) {
    seen++;
    kept.add(new SampledPoint(Tokens.of(rowKey, 0, rowKey.length), point));
    if (kept.size() > POINTS_PER_LIST_MIN
        && kept.size() * (SizeEstimator.ofValue(point) + OVERHEAD_BYTES) > bytesMax) {
      kept.remove();
    }
  }

  /// @param heartbeat called often; may throw
  Centroids centroids(VectorIndexOptions options, Runnable heartbeat) {
    if (seen <= VectorTraining.UNTRAINED_VECTORS_MAX) {
      return Centroids.UNTRAINED;
    }
    int wanted =
        switch (options.method()) {
          case IVFFLAT -> options.valueOf(VectorIndexOptions.LISTS);
          case HNSW -> (int) Math.sqrt((double) seen);
        };
    int affordable = CENTROID_ELEMENTS_MAX / kept.element().point().dimensions();
    int lists = Math.min(wanted, Math.min(affordable, kept.size() / POINTS_PER_LIST_MIN));
    List<DenseVector> points =
        kept.stream()
            .sorted(BY_HASH)
            .limit((long) lists * options.valueOf(VectorIndexOptions.EF_CONSTRUCTION))
            .map(SampledPoint::point)
            .toList();
    return new Centroids(KMeans.centres(points, lists, heartbeat), seen);
  }
}
