package io.halcyon.sql.execute.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.IntVector;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortSourceTest {
  private static final int BATCHES = 100;

  @TempDir private static Path directory;

  private final SpillSpace space = new SpillSpace(directory, 1L << 30);
  private boolean cancelled;

  /// Gives batches of falling numbers, and cancels the statement with its last one.
  private BatchSource falling(boolean cancels) {
    return new BatchSource() {
      private int left = BATCHES;

      @Override
      public @Nullable Batch next() {
        if (left == 0) {
          return null;
        }
        left--;
        cancelled = cancels && left == 0;
        int[] values = new int[Batch.ROWS];
        for (int row = 0; row < values.length; row++) {
          values[row] = left * Batch.ROWS + Batch.ROWS - 1 - row;
        }
        return new Batch(Batch.ROWS, List.of(new IntVector(values, values.length, null)));
      }

      @Override
      public void close() {}
    };
  }

  private SortSource sorted(boolean cancels, MemoryBudget budget) {
    BoundExpression key = new BoundExpression.Column(new Position(0), Types.INT4, -1, 0, 0, "", "");
    return new SortSource(
        falling(cancels),
        List.of(new OutputColumn("n", Types.INT4, -1)),
        List.of(new SortKey(key, false, false)),
        1,
        Long.MAX_VALUE,
        budget.operator(_ -> {}));
  }

  private MemoryBudget budget() {
    return new ProcessMemory(1 << 20, 64 << 10, space).statement(() -> cancelled);
  }

  @Test
  void moreRunsThanAreMergedAtATime() {
    try (MemoryBudget budget = budget();
        SortSource source = sorted(false, budget)) {
      int next = 0;
      for (Batch rows = source.next(); rows != null; rows = source.next()) {
        for (int row = 0; row < rows.size(); row++) {
          assertThat(rows.columns().getFirst().get(row)).isEqualTo(next++);
        }
      }
      assertThat(next).isEqualTo(BATCHES * Batch.ROWS);
      assertThat(space.bytes()).as("files after the last row").isZero();
      assertThat(space.written()).as("written more than once").isGreaterThan(2L * 4 * next);
    }
  }

  @Test
  void aCancelledStatementStopsBeforeItMerges() {
    try (MemoryBudget budget = budget()) {
      SortSource source = sorted(true, budget);
      assertThatThrownBy(source::next)
          .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("57014"));
    }
    assertThat(space.bytes()).isZero();
  }
}
