package io.halcyon.sql.statement;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillFile;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Buffers the rows that a cursor has read so far, for access by row number from 0. Rows stay in
/// memory while the budget allows, and then go to a spill file. Owned by the session's thread.
public final class CursorRowBuffer {
  private final List<OutputColumn> columns;
  private final List<SqlType> types;
  private final OperatorMemory memory;
  // The batches, by the number of their first row.
  private final NavigableMap<Long, Supplier<Batch>> batches = new TreeMap<>();
  private @Nullable SpillFile file;
  private long size;

  // Caches the last batch, so that a row-by-row reader does not read the file for each row.
  private @Nullable NumberedBatch last;

  /// A batch of consecutive rows.
  ///
  /// @param first the number of its first row
  public record NumberedBatch(long first, Batch rows) {}

  public CursorRowBuffer(List<OutputColumn> columns, OperatorMemory memory) {
    this.columns = columns;
    this.types = columns.stream().map(OutputColumn::type).toList();
    this.memory = memory;
  }

  public long size() {
    return size;
  }

  /// @throws io.halcyon.sql.error.SqlError 53100 or 53200 if disk space or memory is exhausted
  public void add(Batch rows) {
    boolean inMemory = file == null && memory.offer(rows, 0);
    if (!inMemory && !memory.canSpill(types)) {
      memory.keep(rows);
      inMemory = true;
    }
    batches.put(size, inMemory ? () -> rows : spill(rows));
    last = new NumberedBatch(size, rows);
    size += rows.size();
  }

  private Supplier<Batch> spill(Batch rows) {
    SpillFile into = file == null ? memory.file(types) : file;
    file = into;
    long from = into.position();
    into.write(rows);
    long to = into.position();
    return () -> {
      List<Batch> parts = new ArrayList<>();
      try (BatchSource source = into.read(from, to)) {
        for (Batch part = source.next(); part != null; part = source.next()) {
          parts.add(part);
        }
      }
      return Batches.concat(parts, columns);
    };
  }

  /// Returns the batch that contains a row, whose number must be below {@link #size}.
  public NumberedBatch batchContaining(long row) {
    Map.Entry<Long, Supplier<Batch>> entry = Objects.requireNonNull(batches.floorEntry(row));
    if (last == null || last.first() != entry.getKey()) {
      last = new NumberedBatch(entry.getKey(), entry.getValue().get());
    }
    return last;
  }
}
