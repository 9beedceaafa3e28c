package io.halcyon.sql.table.backfill;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.value.DenseVector;
import java.util.List;
import org.junit.jupiter.api.Test;

class KMeansTest {

  @Test
  void equalVectorsMakeOneList() {
    DenseVector one = new DenseVector(new float[] {1});

    assertThat(KMeans.centres(List.of(one, one, one), 2, () -> {})).containsExactly(one);
  }
}
