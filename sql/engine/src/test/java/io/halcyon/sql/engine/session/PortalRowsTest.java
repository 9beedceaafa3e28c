package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Settled rows that are more than their statement's memory.
class PortalRowsTest {
  private static final int BATCHES = 200;
  private static final long MEMORY_BYTES = 64 << 10;

  @TempDir Path directory;

  /// Each batch has its number in all its rows.
  private static final class Numbered implements BatchSource {
    private long number;

    @Override
    public @Nullable Batch next() {
      return number == BATCHES
          ? null
          : new Batch(
              Batch.ROWS, List.of(Vector.repeat(Types.INT8.physicalType(), number++, Batch.ROWS)));
    }

    @Override
    public void close() {}
  }

  private PortalRows settled(long diskBytes) {
    ProcessMemory memory =
        new ProcessMemory(MEMORY_BYTES, MEMORY_BYTES, new SpillSpace(directory, diskBytes));
    List<OutputColumn> columns = List.of(new OutputColumn("n", Types.INT8, -1));
    PortalRows rows =
        new PortalRows(
            new QueryRows(columns, Executor.withoutTables(), new Numbered(), false),
            memory.statement(() -> false),
            _ -> {});
    rows.materialize();
    return rows;
  }

  private static long takeInOrder(PortalRows rows) {
    long count = 0;
    for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
      for (int row = 0; row < batch.size(); row++) {
        assertThat(batch.columns().getFirst().get(row)).isEqualTo(count++ / Batch.ROWS);
      }
    }
    return count;
  }

  @Test
  void theyComeBackFromDiskInTheirOrder() {
    try (PortalRows rows = settled(1L << 30)) {
      assertThat(takeInOrder(rows)).isEqualTo((long) BATCHES * Batch.ROWS);
    }
  }

  @Test
  void withoutRoomOnDiskTheyEndInAnErrorNotEarly() {
    try (PortalRows rows = settled(MEMORY_BYTES)) {
      assertThatThrownBy(() -> takeInOrder(rows))
          .isInstanceOfSatisfying(
              SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(SqlState.DISK_FULL));
    }
  }
}
