package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whichever side of a hash join ends first, the pairs are the same.
class UnevenJoinTest {
  private static final int MANY = 30_000;

  @ParameterizedTest
  @ValueSource(ints = {2, 1_024, 3_000, 20_000})
  void eachPairIsFoundOnce(int few) {
    long pairs = 0;
    long sum = 0;
    for (int b = 1; b <= MANY; b++) {
      int key = b % 5_000;
      for (int a = 2 * key; key != 0 && a <= Math.min(few, 2 * key + 1) && a < b; a++) {
        pairs++;
        sum += b - a;
      }
    }
    String query =
        "select count(*), sum(b - a) from generate_series(1, %d) a join generate_series(1, %d) b on nullif(a / 2, 0) = nullif(b %% 5000, 0) and a < b"
            .formatted(few, MANY);
    assertThat(new EngineRunner().run(query)).containsExactly(pairs + "," + sum);
  }
}
