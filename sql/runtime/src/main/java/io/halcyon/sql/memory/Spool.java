package io.halcyon.sql.memory;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows that are written once and then read as often as one likes, in their order: in memory as
/// long as there is room, else all of them in a file. Owned by the statement's thread.
public final class Spool implements AutoCloseable {
  private final List<SqlType> types;
  private final OperatorMemory memory;
  private List<Batch> kept = new ArrayList<>();
  private @Nullable SpillFile file;

  /// @param memory for this alone; closed with it
  public Spool(List<SqlType> types, OperatorMemory memory) {
    this.types = types;
    this.memory = memory;
  }

  /// Takes all that a source gives, and closes it.
  ///
  /// @return this
  /// @throws io.halcyon.sql.error.SqlError 53100 if the disk has no room, 53200 if the rows have
  ///   none in memory and cannot go to disk
  public Spool fill(BatchSource input) {
    try (input) {
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        add(rows);
      }
    }
    return this;
  }

  /// Adds at least one row; fails as {@link #fill}.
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

  /// Keeps the rows in a file from now on; returns false if they cannot go there.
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

  /// Returns all rows; no more are added.
  public BatchSource read() {
    List<Batch> all = kept;
    return file == null ? BatchSource.ofAll(() -> all) : file.read();
  }

  /// Drops the rows; others may be added then.
  @Override
  public void close() {
    kept = new ArrayList<>();
    file = null;
    memory.close();
  }
}
