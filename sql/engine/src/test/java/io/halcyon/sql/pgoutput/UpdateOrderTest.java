package io.halcyon.sql.pgoutput;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.memory.SpillSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UpdateOrderTest {
  private final SpillSpace space = new SpillSpace(SpillSpace.systemDirectory(), 1L << 30);

  /// Applies the updates to a unique index as a subscriber would, and returns how many of them were
  /// replaced.
  private int apply(long[] before, long[] after) {
    List<KeyUpdate> kept = new ArrayList<>();
    List<KeyUpdate> replaced = new ArrayList<>();
    try (MessageSpool spool = new MessageSpool(space)) {
      for (int row = 0; row < before.length; row++) {
        UniqueKeys.Moved keys =
            new UniqueKeys.Moved(new long[] {hash(before[row])}, new long[] {hash(after[row])});
        spool.add(new KeyUpdate(keys, new byte[8], new byte[1], new byte[1]).toBytes());
      }
      new UpdateOrder(kept::add, replaced::add, () -> {}).sort(spool);
    }
    Set<Long> index = new HashSet<>();
    Arrays.stream(before).forEach(key -> index.add(hash(key)));
    replaced.forEach(update -> index.remove(update.keys().released()[0]));
    for (KeyUpdate update : kept) {
      assertThat(index.remove(update.keys().released()[0])).isTrue();
      assertThat(index.add(update.keys().taken()[0])).isTrue();
    }
    replaced.forEach(update -> assertThat(index.add(update.keys().taken()[0])).isTrue());
    assertThat(kept.size() + replaced.size()).isEqualTo(before.length);
    assertThat(space.bytes()).isZero();
    return replaced.size();
  }

  private static long hash(long key) {
    return key * 0x9E3779B97F4A7C15L;
  }

  private static long[] range(long first, int count) {
    return LongStream.range(first, first + count).toArray();
  }

  @Test
  void aChainInEitherDirectionStaysUpdates() {
    assertThat(apply(range(1, 10_000), range(2, 10_000))).isZero();
    assertThat(space.written()).isPositive();
    assertThat(apply(range(2, 100), range(1, 100))).isZero();
  }

  @Test
  void eachCycleCostsOneReplacement() {
    assertThat(apply(new long[] {1, 2, 3, 4, 5}, new long[] {2, 1, 4, 5, 3})).isEqualTo(2);
  }

  @Test
  void aChainBeyondTheMemoryBoundStillApplies() {
    assertThat(apply(range(1, 51_000), range(2, 51_000))).isBetween(1, 1_000);
  }

  @Test
  void updatesWithUnknownConflictsAreReplacedUnlessAlone() {
    for (int count = 1; count <= 2; count++) {
      List<KeyUpdate> replaced = new ArrayList<>();
      try (MessageSpool spool = new MessageSpool(space)) {
        UniqueKeys.Moved keys = UniqueKeys.Moved.UNKNOWN;
        for (int i = 0; i < count; i++) {
          spool.add(new KeyUpdate(keys, new byte[1], new byte[1], new byte[1]).toBytes());
        }
        new UpdateOrder(_ -> {}, replaced::add, () -> {}).sort(spool);
      }
      assertThat(replaced).hasSize(count == 1 ? 0 : 2);
    }
  }

  @SeededTest(runs = 100)
  void anyReassignmentOfUniqueKeysApplies(RandomGenerator random) {
    int rows = random.nextInt(1, 40);
    List<Long> keys = new ArrayList<>(LongStream.range(0, rows + 5).boxed().toList());
    Collections.shuffle(keys, random);
    var _ = apply(range(0, rows), keys.stream().limit(rows).mapToLong(key -> key).toArray());
  }
}
