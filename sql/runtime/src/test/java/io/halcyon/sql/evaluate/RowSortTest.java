package io.halcyon.sql.evaluate;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

class RowSortTest {
  private static final List<SqlType> TYPES =
      List.of(
          Types.BOOL,
          Types.INT4,
          Types.INT8,
          Types.FLOAT8,
          Types.TEXT,
          Types.BPCHAR,
          Types.NUMERIC,
          Types.UUID);

  private static final List<String> PIECES =
      List.of("", "a", "b", " ", "abcd", "ä", "\ud7ff", "\ue000", "\uffff", "😀", "x".repeat(70));

  private static final double[] DOUBLES = {
    0.0,
    -0.0,
    1,
    -1,
    -2.5,
    Double.MIN_VALUE,
    Double.NaN,
    -Double.NaN,
    Double.POSITIVE_INFINITY,
    Double.NEGATIVE_INFINITY
  };

  private static final List<String> NUMBERS =
      List.of(
          "0",
          "1.0",
          "1.00",
          "1.00000000000000000001",
          "-1",
          "1e400",
          "2e400",
          "-1e400",
          "1e-400",
          "-1e-400");

  private static Object value(SqlType type, RandomGenerator random) {
    long few = random.nextInt(-2, 3);
    return switch (type.name()) {
      case "bool" -> random.nextBoolean();
      case "int4" -> random.nextBoolean() ? (int) few : random.nextInt();
      case "int8" -> random.nextBoolean() ? few : random.nextLong();
      case "float8" -> DOUBLES[random.nextInt(DOUBLES.length)];
      case "numeric" ->
          few == 0
              ? Numeric.NAN
              : Numeric.of(new BigDecimal(NUMBERS.get(random.nextInt(NUMBERS.size()))));
      case "uuid" -> new UUID(few, random.nextInt(-2, 3));
      default ->
          random.ints(3, 0, PIECES.size()).mapToObj(PIECES::get).collect(Collectors.joining());
    };
  }

  @SeededTest
  void rowsAreInTheOrderOfTheirValuesAndEqualOnesInTheirOwn(RandomGenerator random) {
    for (int round = 0; round < 60; round++) {
      int count = random.nextInt(random.nextBoolean() ? 20 : 2_000);
      List<Vector> columns = new ArrayList<>();
      List<SortKey> keys = new ArrayList<>();
      Comparator<Integer> order = (_, _) -> 0;
      for (int left = random.nextInt(4); left >= 0; left--) {
        SqlType type = TYPES.get(random.nextInt(TYPES.size()));
        VectorBuilder values = new VectorBuilder(type.physicalType(), count);
        int nulls = random.nextInt(3);
        for (int row = 0; row < count; row++) {
          values.add(random.nextInt(5) < nulls ? null : value(type, random));
        }
        Vector column = values.build();
        SortKey key =
            new SortKey(
                new BoundExpression.Column(new Position(0), type, -1, 0, keys.size(), "", ""),
                random.nextBoolean(),
                random.nextBoolean());
        columns.add(column);
        keys.add(key);
        Comparator<@Nullable Object> byValues = RowOrder.values(key);
        order = order.thenComparing((a, b) -> byValues.compare(column.get(a), column.get(b)));
      }

      assertThat(RowSort.of(columns, keys, count))
          .isEqualTo(
              IntStream.range(0, count).boxed().sorted(order).mapToInt(row -> row).toArray());
    }
  }
}
