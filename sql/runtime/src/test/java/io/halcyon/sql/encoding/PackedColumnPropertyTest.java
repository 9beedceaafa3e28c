package io.halcyon.sql.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

class PackedColumnPropertyTest {
  @SeededTest(runs = 3)
  void valuesComeBackUnchanged(RandomGenerator random) {
    for (int bits = 0; bits < Long.SIZE; bits++) {
      int shift = bits;
      roundTrip(random, PhysicalType.LONG, () -> random.nextLong() >> shift);
      roundTrip(random, PhysicalType.INT, () -> random.nextInt() >> shift);
      roundTrip(random, PhysicalType.OBJECT, () -> "t" + (random.nextLong() >> shift));
      roundTrip(
          random,
          PhysicalType.OBJECT,
          () -> Numeric.of(random.nextLong() >> shift, random.nextInt(500) == 0 ? 3 : 2));
      roundTrip(
          random, PhysicalType.OBJECT, () -> random.nextInt(500) == 0 ? Numeric.NAN : Numeric.ZERO);
    }
  }

  private static void roundTrip(
      RandomGenerator random, PhysicalType physicalType, Supplier<Object> values) {
    int size = random.nextInt(random.nextBoolean() ? 4 : Batch.ROWS);
    int nullsInFour = random.nextInt(5);
    VectorBuilder builder = new VectorBuilder(physicalType, Batch.ROWS);
    for (int row = 0; row < size; row++) {
      builder.add(random.nextInt(4) < nullsInFour ? null : values.get());
    }
    Vector column = builder.build();
    assertThat(texts(PackedColumn.of(column).vector().get())).isEqualTo(texts(column));
  }

  private static List<String> texts(Vector column) {
    return IntStream.range(0, column.size())
        .mapToObj(row -> String.valueOf(column.get(row)))
        .toList();
  }
}
