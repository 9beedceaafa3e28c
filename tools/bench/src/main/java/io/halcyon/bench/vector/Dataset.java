package io.halcyon.bench.vector;

import io.halcyon.core.runtime.Randomness;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Seeded vectors, and queries from the same distribution with their true neighbours.
///
/// Embeddings have far fewer degrees of freedom than dimensions. So these are overlapping Gaussian
/// clusters in 16 dimensions, mapped linearly to all, with noise.
final class Dataset {
  static final int NEIGHBOURS = 10;

  private static final int LATENT_DIMENSIONS = 16;
  private static final int CLUSTERS = 100;
  private static final double NOISE = 0.5;

  /// @param nearest indexes of rows
  record Query(String text, Set<Integer> nearest) {}

  private final RandomGenerator random = Randomness.seeded(1);
  private final List<double[]> centres;
  private final List<double[]> projection;
  private final List<float[]> rows;

  Dataset(int count, int dimensions) {
    centres = Stream.generate(this::gaussian).limit(CLUSTERS).toList();
    projection = Stream.generate(this::gaussian).limit(dimensions).toList();
    rows = Stream.generate(this::draw).limit(count).toList();
  }

  List<float[]> rows() {
    return rows;
  }

  /// Draws a query and finds its neighbours by brute force.
  Query query() {
    float[] query = draw();
    double[] distances = rows.stream().mapToDouble(row -> squaredDistance(row, query)).toArray();
    double bound = Arrays.stream(distances).sorted().toArray()[NEIGHBOURS - 1];
    return new Query(
        Arrays.toString(query),
        IntStream.range(0, distances.length)
            .filter(row -> distances[row] <= bound)
            .boxed()
            .collect(Collectors.toSet()));
  }

  private double[] gaussian() {
    return IntStream.range(0, LATENT_DIMENSIONS).mapToDouble(_ -> random.nextGaussian()).toArray();
  }

  private float[] draw() {
    double[] centre = centres.get(random.nextInt(CLUSTERS));
    double[] offset = gaussian();
    float[] vector = new float[projection.size()];
    for (int i = 0; i < vector.length; i++) {
      double sum = NOISE * random.nextGaussian();
      for (int j = 0; j < LATENT_DIMENSIONS; j++) {
        sum += projection.get(i)[j] * (centre[j] + offset[j]);
      }
      vector[i] = (float) sum;
    }
    return vector;
  }

  private static double squaredDistance(float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += (a[i] - b[i]) * (a[i] - b[i]);
    }
    return sum;
  }
}
