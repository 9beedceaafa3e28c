package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillFile;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The open result of a statement, with the statement's memory budget. Rows are read from the
/// tables on demand until the result is *materialized*: then all remaining rows are read at once,
/// and buffered in memory or in a spill file.
///
/// Owned by the session's thread.
final class PortalRows implements Rows {
  private final Rows rows;
  private final MemoryBudget budget;
  private final Consumer<PortalRows> onClose;
  private final Queue<Batch> buffered = new ArrayDeque<>();
  private @Nullable BatchSource spilled;
  // Thrown once the rows before it have been consumed, and on every later call, because continuing
  // would skip rows.
  private @Nullable SqlError failure;
  private Runnable beforeReads = () -> {};
  private boolean materialized;
  // Whether a read is in progress, which may re-enter through a function that the query calls.
  private boolean reading;
  private boolean held;
  private boolean closed;

  /// @param budget closed together with the rows
  PortalRows(Rows rows, MemoryBudget budget, Consumer<PortalRows> onClose) {
    this.rows = rows;
    this.budget = budget;
    this.onClose = onClose;
  }

  /// Sets a check that runs whenever more rows are read from the tables.
  void checkBeforeReads(Runnable check) {
    if (!reading) {
      beforeReads = check;
    }
  }

  /// Like {@link #materialize}, but the rows of a locking query are still locked only when they are
  /// fetched. Returns false if there was nothing to do.
  boolean materializeReads() {
    if (materialized || reading || closed) {
      return false;
    }
    boolean detached;
    reading = true;
    try {
      beforeReads.run();
      detached = rows.detachFromTables();
    } catch (SqlError e) {
      failure = e;
      materialized = true;
      return true;
    } finally {
      reading = false;
    }
    if (!detached) {
      materialize();
    }
    return true;
  }

  /// Reads and buffers all remaining rows. An error is saved and thrown when the reader reaches it.
  void materialize() {
    if (materialized || reading) {
      return;
    }
    materialized = true;
    OperatorMemory memory = bufferMemory();
    List<SqlType> types = columns().stream().map(OutputColumn::type).toList();
    SpillFile file = null;
    try {
      beforeReads.run();
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        if (file == null && memory.offer(batch, 0)) {
          buffered.add(batch);
        } else if (memory.canSpill(types)) {
          file = file == null ? memory.file(types) : file;
          file.write(batch);
        } else {
          memory.keep(batch);
          buffered.add(batch);
        }
      }
      spilled = file == null ? null : file.read();
    } catch (SqlError e) {
      failure = e;
    }
  }

  /// @throws SqlError if not all rows could be read
  void requireComplete() {
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public List<OutputColumn> columns() {
    return rows.columns();
  }

  @Override
  public @Nullable Batch next() {
    return next(Long.MAX_VALUE);
  }

  @Override
  public @Nullable Batch next(long wanted) {
    if (closed) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_NAME, "the portal has ended with its transaction or savepoint");
    }
    if (!buffered.isEmpty()) {
      return buffered.remove();
    }
    requireComplete();
    reading = true;
    try {
      if (!materialized) {
        beforeReads.run();
        return rows.next(wanted);
      }
      return spilled == null ? null : spilled.next();
    } catch (SqlError e) {
      failure = e;
      materialized = true;
      throw e;
    } finally {
      reading = false;
    }
  }

  @Override
  public @Nullable Batch afterCommit() {
    return rows.afterCommit();
  }

  @Override
  public String tag(long returned) {
    return rows.tag(returned);
  }

  @Override
  public void hold() {
    held = true;
  }

  @Override
  public OperatorMemory bufferMemory() {
    return budget.operator(_ -> {});
  }

  boolean isHeld() {
    return held;
  }

  @Override
  public boolean isOpen() {
    return !closed;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    buffered.clear();
    onClose.accept(this);
    try {
      rows.close();
    } finally {
      budget.close();
    }
  }

  @Override
  public void takeSnapshot() {
    rows.takeSnapshot();
  }
}
