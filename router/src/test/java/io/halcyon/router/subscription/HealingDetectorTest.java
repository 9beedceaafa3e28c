package io.halcyon.router.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HealingDetectorTest {
  private long received;
  private boolean reachable = true;
  private int attempts;

  private final HealingDetector detector =
      new HealingDetector(
          () -> received,
          () -> {
            attempts++;
            return reachable;
          });

  @Test
  void aSourceThatSendsIsNotDialledAndABusyOneKeepsItsConnection() {
    received++;
    assertThat(detector.check()).isFalse();
    assertThat(attempts).isZero();

    assertThat(detector.check()).isFalse();
    assertThat(detector.check()).isFalse();
    assertThat(attempts).isEqualTo(2);
  }

  @Test
  void aSilentConnectionIsResetOnlyOnceThePartitionHasHealed() {
    reachable = false;
    assertThat(detector.check()).isFalse();
    assertThat(detector.check()).isFalse();

    reachable = true;
    assertThat(detector.check()).isTrue();
  }

  @Test
  void aConnectionThatRecoversByItselfIsKept() {
    reachable = false;
    assertThat(detector.check()).isFalse();

    reachable = true;
    received++;
    assertThat(detector.check()).isFalse();
    assertThat(detector.check()).isFalse();
  }
}
