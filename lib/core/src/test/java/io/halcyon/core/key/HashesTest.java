package io.halcyon.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HashesTest {
  private static final int SLOTS = 1 << 16;

  @Test
  void keysThatFollowEachOtherSpreadOverATable() {
    spread(i -> Hashes.of(ByteBuffer.allocate(19).putLong(7, i).array()));
    spread(i -> Hashes.of((long) i));
    spread(i -> Hashes.of((long) i << Integer.SIZE));
  }

  @Test
  void pairsOfSmallNumbersSpreadOverATable() {
    spread(i -> Hashes.of(new Object[] {i / 256, i % 256}));
  }

  /// As many keys as slots, thrown at random, hit 63 % of them.
  private static void spread(IntUnaryOperator hash) {
    long hit =
        IntStream.range(0, SLOTS).map(hash).map(code -> code & (SLOTS - 1)).distinct().count();
    assertThat(hit).isGreaterThan(SLOTS / 2);
  }
}
