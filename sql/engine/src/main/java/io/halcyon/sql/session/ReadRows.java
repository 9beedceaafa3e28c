package io.halcyon.sql.session;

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

/// The rows that a cursor has read so far, by number from 0: in memory while there is room, then in
/// a temporary file. Owned by the session's thread.
final class ReadRows {
  private final List<OutputColumn> columns;
  private final List<SqlType> types;
  private final OperatorMemory memory;
  // By the number of the first row.
  private final NavigableMap<Long, Supplier<Batch>> batches = new TreeMap<>();
  private @Nullable SpillFile file;
  private long size;

  // Who goes row by row must not read a batch from the file for each.
  private @Nullable Stretch last;

  /// Rows that follow each other.
  ///
  /// @param first the number of the first
  record Stretch(long first, Batch rows) {}

  ReadRows(List<OutputColumn> columns, OperatorMemory memory) {
    this.columns = columns;
    this.types = columns.stream().map(OutputColumn::type).toList();
    this.memory = memory;
  }

  long size() {
    return size;
  }

  /// @throws io.halcyon.sql.error.SqlError 53100 or 53200 if there is no room
  void add(Batch rows) {
    boolean inMemory = file == null && memory.offer(rows, 0);
    if (!inMemory && !memory.canSpill(types)) {
      memory.keep(rows);
      inMemory = true;
    }
    batches.put(size, inMemory ? () -> rows : written(rows));
    last = new Stretch(size, rows);
    size += rows.size();
  }

  private Supplier<Batch> written(Batch rows) {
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

  /// Returns rows of which one has a number below {@link #size}.
  Stretch around(long row) {
    Map.Entry<Long, Supplier<Batch>> entry = Objects.requireNonNull(batches.floorEntry(row));
    if (last == null || last.first() != entry.getKey()) {
      last = new Stretch(entry.getKey(), entry.getValue().get());
    }
    return last;
  }
}
