package io.halcyon.sql.statement;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CursorRowBufferTest {
  private static final int BATCHES = 50;

  @Test
  void rowsThatHaveNoRoomInMemoryAreFoundAgainInAnyOrder(@TempDir Path directory) {
    ProcessMemory process =
        new ProcessMemory(64 << 10, 64 << 10, new SpillSpace(directory, 1 << 30));
    try (MemoryBudget budget = process.statement(() -> false)) {
      long[] spilled = {0};
      CursorRowBuffer buffer =
          new CursorRowBuffer(
              List.of(new OutputColumn("n", Types.INT8, -1)),
              budget.operator(bytes -> spilled[0] += bytes));
      for (long number = 0; number < BATCHES; number++) {
        buffer.add(
            new Batch(Batch.ROWS, List.of(Vector.repeat(PhysicalType.LONG, number, Batch.ROWS))));
        assertThat(batchOf(buffer, number / 2 * Batch.ROWS)).isEqualTo(number / 2);
      }
      for (long number = BATCHES - 1; number >= 0; number--) {
        assertThat(batchOf(buffer, (number + 1) * Batch.ROWS - 1)).isEqualTo(number);
      }
      assertThat(spilled[0]).isPositive();
    }
  }

  private static @Nullable Object batchOf(CursorRowBuffer buffer, long row) {
    CursorRowBuffer.NumberedBatch numbered = buffer.batchContaining(row);
    return numbered.rows().columns().getFirst().get((int) (row - numbered.first()));
  }
}
