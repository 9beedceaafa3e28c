package io.halcyon.sql.search;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.TsVector;
import java.util.List;

/// The weight of an occurrence in a rank, by its label from D to A. Immutable.
final class RankWeights {
  private final float[] byLabel = {0.1f, 0.2f, 0.4f, 1f};

  /// @param given replace the defaults, unless they are negative
  RankWeights(List<Double> given) {
    for (int label = 0; label < Math.min(given.size(), byLabel.length); label++) {
      float weight = given.get(label).floatValue();
      if (weight > 1) {
        throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "weight out of range");
      }
      byLabel[label] = weight < 0 ? byLabel[label] : weight;
    }
  }

  float of(TsVector.Place place) {
    return byLabel[place.weight()];
  }
}
