package io.halcyon.sql.evaluate;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  /// Each type, with values of which some are equal in SQL but not in Java.
  private static final Map<SqlType, List<Object>> VALUES =
      Map.of(
          Types.INT4,
          List.of(0, -1, 7),
          Types.INT8,
          List.of(0L, -1L, 1L << 32),
          Types.BOOL,
          List.of(true, false),
          Types.FLOAT8,
          List.of(0.0, -0.0, Double.NaN),
          Types.TEXT,
          List.of("Aa", "BB", "Aa "),
          Types.BPCHAR,
          List.of("a", "a ", "b"),
          Types.CITEXT,
          List.of("a", "A", "b"),
          Types.byOid(Types.NUMERIC_OID),
          List.of(Numeric.ONE, Numeric.of(10, 1), Numeric.NAN));

  @SeededTest(runs = 400)
  void theKeysOfABatchAreThoseOfItsRows(RandomGenerator random) {
    List<SqlType> all =
        VALUES.keySet().stream().sorted(Comparator.comparingInt(SqlType::oid)).toList();
    List<SqlType> types = random.ints(random.nextInt(4), 0, all.size()).mapToObj(all::get).toList();
    Map<GroupKey, Integer> expected = new HashMap<>();
    for (int batch = 0; batch < 6; batch++) {
      if (batch == 3) {
        numbers.clear();
        expected.clear();
      }
      int rows = random.nextInt(100);
      List<Vector> columns = types.stream().map(type -> column(type, rows, random)).toList();
      GroupKeys keys = new GroupKeys(types, columns, rows);
      Map<GroupKey, Integer> before = new HashMap<>(expected);

      int[] found = numbers.findAll(keys);
      int[] added = numbers.addAll(keys);

      for (int row = 0; row < rows; row++) {
        GroupKey key = GroupKey.of(types, columns, row);
        int number =
            key.hasNull() ? KeyHashTable.NONE : expected.computeIfAbsent(key, _ -> expected.size());
        assertThat(keys.key(row)).isEqualTo(key);
        assertThat(found[row]).isEqualTo(before.getOrDefault(key, KeyHashTable.NONE));
        assertThat(List.of(added[row], numbers.find(key), numbers.find(keys, row)))
            .containsOnly(number);
      }
    }
  }

  private static Vector column(SqlType type, int rows, RandomGenerator random) {
    List<Object> values = Objects.requireNonNull(VALUES.get(type));
    boolean hasNulls = random.nextBoolean();
    VectorBuilder column = new VectorBuilder(type.physicalType(), rows);
    for (int row = 0; row < rows; row++) {
      column.add(
          hasNulls && random.nextInt(4) == 0 ? null : values.get(random.nextInt(values.size())));
    }
    return column.build();
  }
}
