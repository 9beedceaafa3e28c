package io.halcyon.router.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdmissionTest {
  private final Admission admission =
      new Admission(new AdmissionConfig(16, 1 << 20, Duration.ZERO, 256L << 20));

  private long inFlightWhenRefused(Supplier<@Nullable Failure> admit) {
    Failure refused = admit.get();
    while (refused == null) {
      refused = admit.get();
    }
    assertThat(refused).isInstanceOf(Failure.Overloaded.class);
    return admission.operations();
  }

  @ParameterizedTest
  @CsvSource({"1, 8, 14, 16", "131072, 4, 7, 8"})
  void bulkIsShedFirstAndTransactionsUnderWayLast(int bytes, int bulk, int fresh, int underWay) {
    assertThat(inFlightWhenRefused(() -> admission.admitBulk(bytes))).isEqualTo(bulk);
    assertThat(inFlightWhenRefused(() -> admission.admit(bytes))).isEqualTo(fresh);
    assertThat(inFlightWhenRefused(() -> admission.admitInProgress(bytes))).isEqualTo(underWay);
  }
}
