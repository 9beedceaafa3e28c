package io.halcyon.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class QuartilesTest {
  @Test
  void anOutlierMovesNoQuartile() {
    assertThat(Quartiles.of(DoubleStream.of(4, 900, 1, 3, 2))).isEqualTo(new Quartiles(2, 3, 4));
  }

  @Test
  void quartilesBetweenTwoValuesAreInterpolated() {
    assertThat(Quartiles.of(DoubleStream.of(1, 2, 3, 4))).isEqualTo(new Quartiles(1.75, 2.5, 3.25));
  }

  @Test
  void oneValueIsEnough() {
    assertThat(Quartiles.of(DoubleStream.of(7))).isEqualTo(new Quartiles(7, 7, 7));
    assertThatIllegalArgumentException().isThrownBy(() -> Quartiles.of(DoubleStream.empty()));
  }
}
