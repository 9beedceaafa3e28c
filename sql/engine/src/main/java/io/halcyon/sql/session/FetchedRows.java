package io.halcyon.sql.session;

import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A cursor with its position, as `FETCH` and `MOVE` navigate it. A scrollable cursor buffers the
/// rows that it has read. Owned by the session's thread.
final class FetchedRows {
  private final Cursor cursor;
  private final @Nullable ReadRows read;

  /// The current row, counted from 1; the last row if the cursor is past the end.
  private long position;

  private boolean behind;

  // Guards against reentrant use: functions that the query calls, and the body of a loop over the
  // cursor, can name it.
  private boolean fetching;
  private boolean pinned;

  /// @param read an empty buffer for a scrollable cursor; otherwise null
  FetchedRows(Cursor cursor, @Nullable ReadRows read) {
    this.cursor = cursor;
    this.read = read;
    this.position = cursor.returned();
  }

  List<OutputColumn> columns() {
    return cursor.columns();
  }

  /// Runs a `FETCH` or `MOVE`, and returns the number of rows found.
  ///
  /// @throws SqlError 55000 if the cursor would have to move backward and is not scrollable
  long fetch(SessionStatement.Fetch fetch, Consumer<Batch> taker) {
    if (fetching) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "portal \"%s\" cannot be run".formatted(fetch.cursor()));
    }
    fetching = true;
    try {
      return go(fetch, taker);
    } finally {
      fetching = false;
    }
  }

  /// Pins the cursor for a loop, which alone may close it.
  Rows pin() {
    pinned = true;
    return cursor.rows();
  }

  /// @throws SqlError 24000 if the cursor is pinned or active, and so must not be closed
  void requireUnused(String name) {
    if (pinned || fetching) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_STATE,
          "cannot drop %s portal \"%s\"".formatted(pinned ? "pinned" : "active", name));
    }
  }

  boolean isOpen() {
    return cursor.isOpen();
  }

  void close() {
    cursor.close();
  }

  private long go(SessionStatement.Fetch fetch, Consumer<Batch> taker) {
    long count = Objects.requireNonNullElse(fetch.count(), 1);
    return switch (fetch.direction()) {
      case FORWARD_ALL -> forward(Long.MAX_VALUE, taker);
      case BACKWARD_ALL -> backward(Long.MAX_VALUE, taker);
      case ABSOLUTE -> absolute(count, taker);
      case FORWARD -> count == 0 ? again(fetch.move(), taker) : by(count, taker);
      case BACKWARD -> count == 0 ? again(fetch.move(), taker) : by(-count, taker);
      case RELATIVE -> count == 0 ? again(fetch.move(), taker) : relative(count, taker);
    };
  }

  private long by(long count, Consumer<Batch> taker) {
    return count < 0 ? backward(-count, taker) : forward(count, taker);
  }

  private long relative(long count, Consumer<Batch> taker) {
    int step = Long.signum(count);
    var _ = by(count - step, _ -> {});
    return by(step, taker);
  }

  private long again(boolean move, Consumer<Batch> taker) {
    if (position == 0 || behind) {
      return 0;
    }
    if (move) {
      return 1;
    }
    var _ = backward(1, _ -> {});
    return forward(1, taker);
  }

  private long absolute(long row, Consumer<Batch> taker) {
    if (row < 0) {
      var _ = scrolled();
      var _ = forward(Long.MAX_VALUE, _ -> {});
      return relative(row, taker);
    }
    if (row <= position && (position > 0 || behind)) {
      var _ = scrolled();
      position = Math.max(0, row - 1);
      behind = false;
    }
    return row == 0 ? 0 : relative(row - position, taker);
  }

  private long forward(long most, Consumer<Batch> taker) {
    long count = 0;
    while (count < most && !behind) {
      Batch rows = read == null ? cursor.next(most - count) : next(read, most - count);
      behind = rows == null;
      if (rows != null) {
        position += rows.size();
        count += rows.size();
        taker.accept(rows);
      }
    }
    return count;
  }

  private @Nullable Batch next(ReadRows kept, long most) {
    if (position == kept.size()) {
      Batch more = cursor.next(Long.MAX_VALUE);
      if (more == null) {
        return null;
      }
      kept.add(more);
    }
    ReadRows.Stretch stretch = kept.around(position);
    int from = (int) (position - stretch.first());
    int size = (int) Math.min(most, stretch.rows().size() - from);
    return Cursor.part(stretch.rows(), from, from + size);
  }

  private long backward(long most, Consumer<Batch> taker) {
    ReadRows kept = scrolled();
    // The number of rows before the current position.
    long before = behind ? position : Math.max(0, position - 1);
    long count = 0;
    while (count < most && before > 0) {
      ReadRows.Stretch stretch = kept.around(before - 1);
      int last = (int) (before - 1 - stretch.first());
      int[] chosen = new int[(int) Math.min(most - count, last + 1L)];
      Arrays.setAll(chosen, i -> last - i);
      taker.accept(stretch.rows().select(chosen, chosen.length));
      before -= chosen.length;
      count += chosen.length;
    }
    behind = false;
    position = count == most ? before + 1 : 0;
    return count;
  }

  private ReadRows scrolled() {
    if (read == null) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor can only scan forward")
          .withHint("Declare it with SCROLL option to enable backward scan.");
    }
    return read;
  }
}
