package io.halcyon.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.VectorDistance;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Pins what the keys of stored vector indexes depend on.
class CentroidsTest {
  private static DenseVector vector(float... elements) {
    return new DenseVector(elements);
  }

  @Test
  void tiesAndOverflowsGoToTheFirstList() {
    Centroids centroids = new Centroids(List.of(vector(9), vector(1), vector(3)), 3);
    assertThat(centroids.listOf(vector(2))).isEqualTo(1);
    assertThat(centroids.listOf(vector(-3e38f))).isZero();
  }

  @Test
  void squaresAreAddedInPairsWithSinglePrecision() {
    assertThat(VectorDistance.squaredL2(new float[] {4096, 1, 1, 1}, new float[4]))
        .isEqualTo(16_777_218f);
  }
}
