package io.halcyon.node.replica.txn;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ParticipantCachesTest {
  private static final long BYTES_MAX = 64 << 20;

  private static ParticipantCaches.Sizes sizes(int replicas) {
    return new ParticipantCaches(BYTES_MAX, () -> replicas).sizes();
  }

  @Test
  void theCachesOfManyLeadersFitAndThoseOfFewHaveTheirFullSize() {
    assertThat(sizes(9)).isEqualTo(new ParticipantCaches.Sizes(1 << 16, 2 << 20));
    for (int replicas = 1; replicas <= 128; replicas++) {
      assertThat(replicas * sizes(replicas).heapBytes()).isLessThanOrEqualTo(BYTES_MAX);
    }
  }
}
