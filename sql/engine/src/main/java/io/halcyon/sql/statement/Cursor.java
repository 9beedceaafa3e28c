package io.halcyon.sql.statement;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a query, fetched a limited number at a time. Owned by the session's thread.
public final class Cursor implements AutoCloseable {
  private final Rows rows;
  private @Nullable Batch rest;
  private long returned;
  private boolean over;

  public Cursor(Rows rows) {
    this.rows = rows;
  }

  public List<OutputColumn> columns() {
    return rows.columns();
  }

  /// Returns the next rows.
  ///
  /// @param most the maximum number of rows
  /// @return null if there are no more
  public @Nullable Batch next(long most) {
    Batch batch = rest;
    rest = null;
    if (batch == null) {
      batch = over ? null : rows.next(most);
    }
    if (batch == null) {
      over = true;
      return null;
    }
    if (batch.size() > most) {
      int size = (int) most;
      rest = part(batch, size, batch.size());
      batch = part(batch, 0, size);
    }
    returned += batch.size();
    return batch;
  }

  public static Batch part(Batch batch, int from, int to) {
    int[] kept = new int[to - from];
    for (int i = 0; i < kept.length; i++) {
      kept[i] = from + i;
    }
    return batch.select(kept, kept.length);
  }

  /// Returns the number of rows fetched so far.
  long returned() {
    return returned;
  }

  Rows rows() {
    return rows;
  }

  boolean isOpen() {
    return rows.isOpen();
  }

  /// Returns the command tag for the rows fetched so far.
  public String tag() {
    return rows.tag(returned);
  }

  @Override
  public void close() {
    over = true;
    rest = null;
    rows.close();
  }
}
