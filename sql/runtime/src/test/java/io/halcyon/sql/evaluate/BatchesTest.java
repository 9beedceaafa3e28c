package io.halcyon.sql.evaluate;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

class BatchesTest {
  private static final List<OutputColumn> COLUMNS =
      List.of(new OutputColumn("n", Types.INT8, -1), new OutputColumn("t", Types.TEXT, -1));
  private static final int[] SIZES = {0, 1, 63, 64, 65, 128, 700, Batch.ROWS + 1};

  /// Columns have no NULLs, some, all but one, or only NULLs, and may be prefixes of longer ones.
  @SeededTest(runs = 200)
  void copiesAndSelectionsKeepValuesAndNulls(RandomGenerator random) {
    List<@Nullable Object[]> expected = new ArrayList<>();
    List<Batch> batches = new ArrayList<>();
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      int size = SIZES[random.nextInt(SIZES.length)];
      int kind = random.nextInt(4);
      List<@Nullable Object[]> rows = new ArrayList<>();
      for (long row = 0; row < size + 3; row++) {
        boolean isNull =
            switch (kind) {
              case 0 -> false;
              case 1 -> random.nextBoolean();
              case 2 -> row != size - 1;
              default -> row < size;
            };
        rows.add(isNull ? new Object[2] : new Object[] {row, "t" + row});
      }
      List<Vector> longer = Batches.of(rows, COLUMNS).columns();
      batches.add(new Batch(size, longer.stream().map(column -> column.first(size)).toList()));
      expected.addAll(rows.subList(0, size));
    }

    Batch all = Batches.copy(batches, COLUMNS);
    int[] order = random.ints(all.size(), 0, Math.max(1, all.size())).toArray();
    Batch selected = all.select(order, order.length);

    assertThat(all.size()).isEqualTo(expected.size());
    for (int row = 0; row < order.length; row++) {
      assertThat(Arrays.equals(all.row(row), expected.get(row))).isTrue();
      assertThat(Arrays.equals(selected.row(row), expected.get(order[row]))).isTrue();
    }
  }
}
