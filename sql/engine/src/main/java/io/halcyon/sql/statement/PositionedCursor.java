package io.halcyon.sql.statement;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A cursor with its position, as `FETCH` and `MOVE` navigate it. A scrollable cursor buffers the
/// rows that it has read. Owned by the session's thread.
public final class PositionedCursor {
  private final Cursor cursor;
  private final @Nullable CursorRowBuffer buffer;

  /// The current row, counted from 1; the last row if the cursor is past the end.
  private long position;

  private boolean afterLast;

  // Guards against reentrant use: functions that the query calls, and the body of a loop over the
  // cursor, can name it.
  private boolean fetching;
  private boolean pinned;

  /// @param buffer an empty buffer for a scrollable cursor; otherwise null
  public PositionedCursor(Cursor cursor, @Nullable CursorRowBuffer buffer) {
    this.cursor = cursor;
    this.buffer = buffer;
    this.position = cursor.returned();
  }

  public List<OutputColumn> columns() {
    return cursor.columns();
  }

  /// Runs a `FETCH` or `MOVE`, and returns the number of rows found.
  ///
  /// @throws SqlError 55000 if the cursor would have to move backward and is not scrollable
  public long fetch(SessionStatement.Fetch fetch, Consumer<Batch> consumer) {
    if (fetching) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "portal \"%s\" cannot be run".formatted(fetch.cursor()));
    }
    fetching = true;
    try {
      return move(fetch, consumer);
    } finally {
      fetching = false;
    }
  }

  /// Pins the cursor for a loop, which alone may close it.
  public Rows pin() {
    pinned = true;
    return cursor.rows();
  }

  /// @throws SqlError 24000 if the cursor is pinned or active, and so must not be closed
  public void requireUnused(String name) {
    if (pinned || fetching) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_STATE,
          "cannot drop %s portal \"%s\"".formatted(pinned ? "pinned" : "active", name));
    }
  }

  public boolean isOpen() {
    return cursor.isOpen();
  }

  public void close() {
    cursor.close();
  }

  private long move(SessionStatement.Fetch fetch, Consumer<Batch> consumer) {
    long count = Objects.requireNonNullElse(fetch.count(), 1);
    return switch (fetch.direction()) {
      case FORWARD_ALL -> forward(Long.MAX_VALUE, consumer);
      case BACKWARD_ALL -> backward(Long.MAX_VALUE, consumer);
      case ABSOLUTE -> absolute(count, consumer);
      case FORWARD -> count == 0 ? refetch(fetch.move(), consumer) : by(count, consumer);
      case BACKWARD -> count == 0 ? refetch(fetch.move(), consumer) : by(-count, consumer);
      case RELATIVE -> count == 0 ? refetch(fetch.move(), consumer) : relative(count, consumer);
    };
  }

  private long by(long count, Consumer<Batch> consumer) {
    return count < 0 ? backward(-count, consumer) : forward(count, consumer);
  }

  private long relative(long count, Consumer<Batch> consumer) {
    int step = Long.signum(count);
    var _ = by(count - step, _ -> {});
    return by(step, consumer);
  }

  private long refetch(boolean move, Consumer<Batch> consumer) {
    if (position == 0 || afterLast) {
      return 0;
    }
    if (move) {
      return 1;
    }
    var _ = backward(1, _ -> {});
    return forward(1, consumer);
  }

  private long absolute(long row, Consumer<Batch> consumer) {
    if (row < 0) {
      var _ = requireScrollable();
      var _ = forward(Long.MAX_VALUE, _ -> {});
      return relative(row, consumer);
    }
    if (row <= position && (position > 0 || afterLast)) {
      var _ = requireScrollable();
      position = Math.max(0, row - 1);
      afterLast = false;
    }
    return row == 0 ? 0 : relative(row - position, consumer);
  }

  private long forward(long most, Consumer<Batch> consumer) {
    long count = 0;
    while (count < most && !afterLast) {
      Batch rows = buffer == null ? cursor.next(most - count) : next(buffer, most - count);
      afterLast = rows == null;
      if (rows != null) {
        position += rows.size();
        count += rows.size();
        consumer.accept(rows);
      }
    }
    return count;
  }

  private @Nullable Batch next(CursorRowBuffer buffer, long most) {
    if (position == buffer.size()) {
      Batch more = cursor.next(Long.MAX_VALUE);
      if (more == null) {
        return null;
      }
      buffer.add(more);
    }
    CursorRowBuffer.NumberedBatch numbered = buffer.batchContaining(position);
    int from = (int) (position - numbered.first());
    int size = (int) Math.min(most, numbered.rows().size() - from);
    return Cursor.part(numbered.rows(), from, from + size);
  }

  private long backward(long most, Consumer<Batch> consumer) {
    CursorRowBuffer buffer = requireScrollable();
    // The number of rows before the current position.
    long before = afterLast ? position : Math.max(0, position - 1);
    long count = 0;
    while (count < most && before > 0) {
      CursorRowBuffer.NumberedBatch numbered = buffer.batchContaining(before - 1);
      int last = (int) (before - 1 - numbered.first());
      int[] chosen = new int[(int) Math.min(most - count, last + 1L)];
      Arrays.setAll(chosen, i -> last - i);
      consumer.accept(numbered.rows().select(chosen, chosen.length));
      before -= chosen.length;
      count += chosen.length;
    }
    afterLast = false;
    position = count == most ? before + 1 : 0;
    return count;
  }

  private CursorRowBuffer requireScrollable() {
    if (buffer == null) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor can only scan forward")
          .withHint("Declare it with SCROLL option to enable backward scan.");
    }
    return buffer;
  }
}
