package io.halcyon.sql.table.dml;

import io.halcyon.sql.table.dml.ForeignKeys.Check;
import io.halcyon.sql.table.write.RetainedRows;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The foreign key checks that are pending until the end of a statement or transaction. Large
/// numbers of checks are stored and processed in chunks. Owned by the session's thread.
final class PendingChecks {
  private static final int CHUNK_CHECKS = 10_000;

  /// @param first the template for all checks of the chunk, which differ only in their values
  private record Chunk(Check first, Supplier<Batch> values) {}

  private final TableModifier tableModifier;
  private final List<Chunk> chunks = new ArrayList<>();
  private final List<Check> recent = new ArrayList<>();
  private @Nullable RetainedRows rows;

  PendingChecks(TableModifier tableModifier) {
    this.tableModifier = tableModifier;
  }

  void add(Check check) {
    recent.add(check);
    if (recent.size() > CHUNK_CHECKS) {
      Map<List<Object>, List<Check>> alike = new LinkedHashMap<>();
      for (Check each : recent) {
        alike
            .computeIfAbsent(
                List.of(each.key().id(), each.parentSide(), each.types()), _ -> new ArrayList<>())
            .add(each);
      }
      alike.values().forEach(this::addChunk);
      recent.clear();
    }
  }

  private void addChunk(List<Check> checks) {
    Check first = checks.getFirst();
    List<Vector> columns = new ArrayList<>();
    for (SqlType type : first.types()) {
      VectorBuilder column = new VectorBuilder(type.physicalType(), checks.size());
      checks.forEach(check -> column.add(check.values()[columns.size()]));
      columns.add(column.build());
    }
    rows =
        rows == null
            ? new RetainedRows(tableModifier.transaction(), tableModifier.deferredConstraints())
            : rows;
    chunks.add(new Chunk(first, rows.retain(new Batch(checks.size(), columns), first::types)));
  }

  boolean isEmpty() {
    return chunks.isEmpty() && recent.isEmpty();
  }

  void forEachChunk(Consumer<List<Check>> taker) {
    for (Chunk chunk : chunks) {
      Batch values = chunk.values.get();
      Check first = chunk.first;
      List<Check> checks = new ArrayList<>(values.size());
      for (int row = 0; row < values.size(); row++) {
        checks.add(
            new Check(
                first.child(),
                first.key(),
                Arrays.stream(values.row(row)).toArray(),
                first.types(),
                first.parentSide()));
      }
      taker.accept(checks);
    }
    taker.accept(List.copyOf(recent));
  }

  /// Passes all checks to the consumer and then clears them, even if the consumer throws.
  void drain(Consumer<List<Check>> taker) {
    try {
      forEachChunk(taker);
    } finally {
      clear();
    }
  }

  void clear() {
    chunks.clear();
    recent.clear();
    if (rows != null) {
      rows.close();
    }
  }
}
