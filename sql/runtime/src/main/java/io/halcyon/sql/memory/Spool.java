package io.halcyon.sql.memory;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A write-once row buffer that can be read repeatedly, in insertion order. Rows stay in memory
/// while a reservation succeeds; after that all of them spill to a file. Owned by the statement's
/// thread.
public final class Spool implements AutoCloseable {
  private final List<SqlType> types;
  private final OperatorMemory memory;
  private List<Batch> kept = new ArrayList<>();
  private @Nullable SpillFile file;

  /// @param memory used only by this spool, and closed with it
  public Spool(List<SqlType> types, OperatorMemory memory) {
    this.types = types;
    this.memory = memory;
  }

  /// Adds all rows of a source, and closes the source.
  ///
  /// @return this
  /// @throws io.halcyon.sql.error.SqlError 53100 if the disk is full, 53200 if the rows neither fit
  ///   in memory nor can spill
  public Spool fill(BatchSource input) {
    try (input) {
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        add(rows);
      }
    }
    return this;
  }

  /// Adds a non-empty batch. Fails like {@link #fill}.
  public void add(Batch rows) {
    if (file == null && !memory.offer(rows, 0) && !spill()) {
      memory.keep(rows);
    }
    if (file == null) {
      kept.add(rows);
    } else {
      file.write(rows);
    }
  }

  /// Moves the current and all future rows to a file. Returns false if they cannot spill.
  public boolean spill() {
    if (file == null && memory.canSpill(types)) {
      file = memory.file(types);
      kept.forEach(file::write);
      kept = new ArrayList<>();
      memory.release();
    }
    return file != null;
  }

  public boolean isEmpty() {
    return file == null && kept.isEmpty();
  }

  /// Returns all rows. No more may be added afterwards.
  public BatchSource read() {
    List<Batch> all = kept;
    return file == null ? BatchSource.ofAll(() -> all) : file.read();
  }

  /// Discards the rows. The spool can be reused afterwards.
  @Override
  public void close() {
    kept = new ArrayList<>();
    file = null;
    memory.close();
  }
}
