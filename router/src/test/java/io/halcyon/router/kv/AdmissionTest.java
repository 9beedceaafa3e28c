package io.halcyon.router.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.router.dispatch.AdmissionGate;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdmissionTest {
  private final Admission admission =
      new Admission(
          new AdmissionConfig(16, 1 << 20, Duration.ZERO, 256L << 20), new AdmissionGate());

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

  @ParameterizedTest
  @CsvSource({"1, 900, 969", "1048576, 90, 97"})
  void aModestRoleIsAdmittedWhileAnotherIsShed(int bytes, int fresh, int underWay) {
    Admission shared =
        new Admission(new AdmissionConfig(1_000, 100 << 20, Duration.ZERO, 0), new AdmissionGate());
    Tenant noisy = new Tenant(0, 1);
    Tenant modest = new Tenant(0, 2);

    assertThat(admitAll(() -> shared.admit(noisy, bytes))).isEqualTo(fresh);
    assertThat(admitAll(() -> shared.admitInProgress(noisy, bytes))).isEqualTo(underWay - fresh);
    assertThat(shared.admit(modest, bytes)).isNull();
    assertThat(shared.admit(noisy, bytes)).isInstanceOf(Failure.Overloaded.class);

    shared.release(modest, bytes);
    IntStream.range(0, underWay).forEach(_ -> shared.release(noisy, bytes));
    assertThat(admitAll(() -> shared.admit(noisy, bytes))).isEqualTo(fresh);
  }

  private static long admitAll(Supplier<@Nullable Failure> admit) {
    return IntStream.range(0, 2_000).takeWhile(_ -> admit.get() == null).count();
  }
}
