package io.halcyon.client;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.proto.v1.SqlRows;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// The results of a SQL string, one statement at a time. Each statement returns its rows, which are
/// streamed during iteration, and then a command tag.
///
/// ```java
/// try (SqlResult result = session.execute("SELECT name FROM users WHERE id < $1", 100)) {
///   for (SqlRow row : result) {
///     System.out.println(row.getString("name"));
///   }
/// }
/// ```
///
/// Every method may throw {@link SqlException} if the statement fails, and {@link HalcyonException}
/// if the session breaks. Only the session's thread may use a result. Closing it early loses
/// nothing but its rows.
public final class SqlResult implements Iterable<SqlRow>, AutoCloseable {
  private final SqlAnswer answer;
  private @Nullable List<SqlColumn> columns;
  private SqlRows batch = SqlRows.getDefaultInstance();
  private int taken;
  private @Nullable String tag;

  SqlResult(SqlAnswer answer) {
    this.answer = answer;
  }

  /// Returns whether the current statement returns a result set, which may have no columns.
  public boolean returnsRows() {
    start();
    return columns != null;
  }

  /// Returns the columns of the current statement; empty if it returns no result set.
  public List<SqlColumn> columns() {
    start();
    return columns == null ? List.of() : columns;
  }

  /// Returns the next row of the statement; null after the last.
  public @Nullable SqlRow next() {
    start();
    while (taken == batch.getCount() && tag == null) {
      step();
    }
    return taken == batch.getCount() ? null : new SqlRow(columns(), batch, taken++);
  }

  /// Returns the current statement's command tag, for example `INSERT 0 3`. Discards unread rows.
  public String tag() {
    while (tag == null) {
      step();
    }
    return tag;
  }

  /// Returns the number of rows that the current statement returned or changed; 0 if its command
  /// tag has no count. Discards unread rows.
  public long rowCount() {
    String said = tag();
    String last = said.substring(said.lastIndexOf(' ') + 1);
    return !last.isEmpty() && last.chars().allMatch(Character::isDigit) ? Long.parseLong(last) : 0;
  }

  /// Advances to the next statement. Discards unread rows.
  ///
  /// @return false if all statements have completed
  public boolean nextStatement() {
    String ignored = tag();
    SqlResponse response = answer.next();
    if (response == null) {
      return false;
    }
    tag = null;
    columns = null;
    batch = SqlRows.getDefaultInstance();
    taken = 0;
    take(response);
    return true;
  }

  /// Returns an iterator over the remaining rows of the current statement.
  @Override
  public Iterator<SqlRow> iterator() {
    return new Iterator<>() {
      private @Nullable SqlRow ahead = SqlResult.this.next();

      @Override
      public boolean hasNext() {
        return ahead != null;
      }

      @Override
      public SqlRow next() {
        SqlRow row = ahead;
        if (row == null) {
          throw new NoSuchElementException("no more rows");
        }
        ahead = SqlResult.this.next();
        return row;
      }
    };
  }

  /// Reads the remaining rows of the current statement into a list.
  public List<SqlRow> toList() {
    List<SqlRow> rows = new ArrayList<>();
    forEach(rows::add);
    return rows;
  }

  private void start() {
    while (columns == null && tag == null) {
      step();
    }
  }

  private void step() {
    SqlResponse response = answer.next();
    if (response == null) {
      tag = ""; // an empty SQL string
    } else {
      take(response);
    }
  }

  private void take(SqlResponse response) {
    switch (response.getKindCase()) {
      case COLUMNS ->
          columns = response.getColumns().getColumnsList().stream().map(SqlColumn::of).toList();
      case ROWS -> {
        batch = response.getRows();
        taken = 0;
      }
      case DONE -> tag = response.getDone().getTag();
      case COPY_IN, COPY_OUT -> {
        answer.abandon();
        throw new IllegalStateException("this is a COPY: use copyIn or copyOut of the session");
      }
      default ->
          throw new IllegalStateException(
              "unknown response from the router: " + response.getKindCase());
    }
  }

  /// Waits for the remaining statements, and discards their results.
  void finish() {
    while (nextStatement()) {
      batch = SqlRows.getDefaultInstance();
    }
  }

  /// See [SqlAnswer#markUnread].
  void markUnread() {
    answer.markUnread();
  }

  /// Discards the unread rows. A query that has no other effect ends early. Whatever may write or
  /// lock runs to its end, including a query that calls a user-defined function.
  ///
  /// @throws SqlException if a statement fails, unless nothing but its rows is lost
  @Override
  public void close() {
    answer.close();
  }
}
