package io.halcyon.rpc.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class ContentionProbeTest {
  private static final long READING_NANOS = 100_000;
  private static final long SLICE_READINGS = 30;

  /// @param waitNanos how long the thread waits for a core after each of its time slices
  private static ContentionProbe probe(LongUnaryOperator waitNanos) {
    long[] readings = {0};
    long[] now = {0};
    return ContentionProbe.run(() -> {
      long count = ++readings[0];
      now[0] +=
          count % SLICE_READINGS == 0
              ? waitNanos.applyAsLong(count / SLICE_READINGS)
              : READING_NANOS;
      return now[0];
    });
  }

  @Test
  void aThreadThatSharesItsCoreWithNineteenTakesAboutTwentyTimesAsLong() {
    assertThat(probe(_ -> 19 * SLICE_READINGS * READING_NANOS).contention()).isBetween(15.0, 20.0);
  }

  @Test
  void onePauseIsNoContention() {
    ContentionProbe probe = probe(slice -> slice == 2 ? 3_000_000_000L : READING_NANOS);

    assertThat(probe.contention()).isEqualTo(1);
    assertThat(probe.longestGapNanos()).isEqualTo(3_000_000_000L);
  }
}
