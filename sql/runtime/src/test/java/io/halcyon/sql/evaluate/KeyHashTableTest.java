package io.halcyon.sql.evaluate;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Vector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyHashTableTest {
  private final KeyHashTable numbers = new KeyHashTable();

  private static GroupKey key(@Nullable Object value) {
    return GroupKey.of(List.of(Types.INT8), new @Nullable Object[] {value});
  }

  @Test
  void keysKeepTheirNumbersWhileItGrows() {
    RandomGenerator random = Randomness.seeded(1);
    Map<GroupKey, Integer> expected = new HashMap<>();
    for (int step = 0; step < 50_000; step++) {
      long integer = random.nextLong(-300, 300) << random.nextInt(Long.SIZE);
      GroupKey key = key(step % 7 == 0 ? "text " + integer : (Object) integer);

      int found = numbers.find(key);

      assertThat(found).isEqualTo(expected.getOrDefault(key, KeyHashTable.NONE));
      if (found == KeyHashTable.NONE) {
        assertThat(numbers.add(key)).isEqualTo(expected.size());
        expected.put(key, expected.size());
      }
    }
  }

  @Test
  void aColumnIsFoundWhateverTheSizeOfItsIntegersAndNullIsNotZero() {
    var _ = numbers.add(key(-1L));
    var _ = numbers.add(key(0));
    long[] lastIsNull = {1 << 3};
    Vector ints = new IntVector(new int[] {0, -1, 5, 0}, 4, lastIsNull);
    Vector longs = new LongVector(new long[] {0, -1, 0xffff_ffffL, 0}, 4, lastIsNull);

    for (Vector column : List.of(ints, longs)) {
      assertThat(numbers.findIntegers(List.of(column), 4))
          .containsExactly(1, 0, KeyHashTable.NONE, KeyHashTable.NONE);
    }
    assertThat(numbers.findIntegers(List.of(ints, longs), 4)).isNull();
  }
}
