package io.halcyon.sql.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.statement.Cursor;
import io.halcyon.sql.statement.CursorRowBuffer;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Buffers the rows that one of the {@link UtilityStatements} returns beyond its portal's row
/// limit. As in PostgreSQL, the statement runs once and to completion, so a `FETCH` moves its
/// cursor all the way. Owned by the session's thread.
public final class SuspendedPortalRows implements AutoCloseable {
  private final SqlSession session;
  private @Nullable List<OutputColumn> columns;
  private @Nullable String tag;
  private @Nullable MemoryBudget memory;
  private @Nullable CursorRowBuffer rows;
  private long sent;

  public SuspendedPortalRows(SqlSession session) {
    this.session = session;
  }

  /// Records that the statement returns rows, which may all be within the limit.
  public void columns(List<OutputColumn> announced) {
    columns = announced;
  }

  /// Buffers the rows of a batch, starting at an index.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53100 or 53200 if disk space or memory is exhausted
  public void add(Batch batch, int from) {
    if (rows == null) {
      memory = session.engine().memory();
      rows = new CursorRowBuffer(Objects.requireNonNull(columns), memory.operator(_ -> {}));
    }
    rows.add(Cursor.part(batch, from, batch.size()));
  }

  /// Records that the statement has succeeded.
  public void done(String commandTag) {
    tag = commandTag;
  }

  /// Returns whether the portal can be executed again: the statement returns rows, and has not
  /// failed.
  public boolean isResumable() {
    return columns != null && tag != null;
  }

  /// Sends the next rows. If there are fewer than `most`, also sends a command tag that counts only
  /// those rows.
  ///
  /// @return whether the tag was sent
  public boolean send(long most, Client client) {
    long count = 0;
    while (count < most && rows != null && sent < rows.size()) {
      CursorRowBuffer.NumberedBatch numbered = rows.batchContaining(sent);
      int from = (int) (sent - numbered.first());
      int size = (int) Math.min(most - count, numbered.rows().size() - from);
      client.rows(Objects.requireNonNull(columns), Cursor.part(numbered.rows(), from, from + size));
      sent += size;
      count += size;
    }
    if (count == most) {
      return false;
    }
    close();
    client.done(Objects.requireNonNull(tag).replaceFirst("\\d+$", Long.toString(count)));
    return true;
  }

  @Override
  public void close() {
    rows = null;
    if (memory != null) {
      memory.close();
    }
  }
}
