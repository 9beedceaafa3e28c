package io.halcyon.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {
  private final MemoryPool pool = new MemoryPool(100);

  @Test
  void grantsUpToItsLimitAndKeepsNothingOfARefusedRequest() {
    assertThat(pool.tryReserve(60)).isTrue();
    assertThat(pool.fits(41)).isFalse();
    assertThat(pool.tryReserve(41)).isFalse();
    assertThat(pool.bytes()).isEqualTo(60);

    assertThat(pool.fits(40)).isTrue();
    assertThat(pool.tryReserve(40)).isTrue();
    assertThat(pool.isExceeded()).isFalse();
  }

  @Test
  void forcedBytesExceedTheLimitAndBlockOthersUntilTheyAreReleased() {
    assertThat(pool.forceReserve(150)).isEqualTo(150);
    assertThat(pool.isExceeded()).isTrue();
    assertThat(pool.tryReserve(1)).isFalse();

    assertThat(pool.release(51)).isEqualTo(99);
    assertThat(pool.tryReserve(1)).isTrue();
  }

  @Test
  void aSubpoolCountsInItsParentButOnlyItsOwnLimitRefuses() {
    MemoryPool subpool = pool.newSubpool(50);
    pool.forceReserve(90);

    assertThat(subpool.tryReserve(50)).isTrue();
    assertThat(subpool.tryReserve(1)).isFalse();
    assertThat(pool.bytes()).isEqualTo(140);

    assertThat(subpool.release(50)).isZero();
    assertThat(pool.bytes()).isEqualTo(90);
  }

  @Test
  void aPoolOfTheHeapTakesTheSmallerLimit() {
    assertThat(MemoryPool.ofHeap(4).bytesMax()).isEqualTo(Runtime.getRuntime().maxMemory() / 4);
    assertThat(MemoryPool.ofHeap(4, 1000).bytesMax()).isEqualTo(1000);
  }

  @Test
  void concurrentRequestsGetExactlyTheLimit() {
    MemoryPool shared = new MemoryPool(50_000);

    long granted = IntStream.range(0, 200_000).parallel().filter(i -> shared.tryReserve(1)).count();

    assertThat(granted).isEqualTo(50_000);
    assertThat(shared.bytes()).isEqualTo(50_000);
  }
}
