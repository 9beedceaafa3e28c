package io.halcyon.sql.session;

import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.statement.Cursor;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The execution of a portal of the extended protocol, whose rows the client may fetch in several
/// requests. Each request is a step of the transaction, so a replay opens the rows again and
/// returns to the same position. Owned by the session's thread.
public final class PortalExecution {
  private final SqlSession session;
  private final TransactionReplay replay;
  private final Invocation invocation;
  private final @Nullable StatementText text;
  private final Supplier<@Nullable Rows> batched;
  private @Nullable Cursor cursor;

  /// @param batched returns the result if a batch has already run the statement
  PortalExecution(
      SqlSession session,
      TransactionReplay replay,
      Invocation invocation,
      @Nullable StatementText text,
      Supplier<@Nullable Rows> batched) {
    this.session = session;
    this.replay = replay;
    this.invocation = invocation;
    this.text = text;
    this.batched = batched;
  }

  /// Runs the statement without fetching a row, unless it has started.
  public void start() {
    if (cursor == null) {
      replay.run(TransactionReplay.Kind.STATEMENT, text, begin(), this::open);
    }
  }

  /// Returns the size of the parameters.
  private long begin() {
    session.beginStatement();
    session.requireNotAborted();
    return SizeEstimator.of(invocation.parameters());
  }

  private void open() {
    Rows rows = batched.get();
    if (rows == null) {
      rows = session.openRows(invocation);
    } else if (invocation.described()) {
      rows = invocation.prepared().asDescribed(rows);
    }
    cursor = new Cursor(rows);
  }

  /// Sends the next rows, and after the last of them the command tag.
  ///
  /// @return whether the statement is complete
  public boolean fetch(long maxRows, Client client) {
    boolean first = cursor == null;
    try {
      replay.run(
          TransactionReplay.Kind.STATEMENT,
          text,
          first ? begin() : 0,
          client,
          to -> {
            if (first) {
              open();
              to.columns(cursor().columns());
            }
            send(maxRows, first, to);
          });
    } catch (SqlError e) {
      session.sendNotices(client);
      throw e;
    }
    return cursor == null;
  }

  private void send(long maxRows, boolean first, Client client) {
    Cursor rows = cursor();
    for (long count = 0; count < maxRows; ) {
      Batch batch = rows.next(maxRows - count);
      if (batch == null) {
        session.sendNotices(client);
        String tag = session.statistics().completed(rows.tag());
        // As in PostgreSQL, the tag of a resumed portal counts only the rows of this request.
        client.done(first ? tag : tag.replaceFirst("\\d+$", Long.toString(count)));
        closeRows();
        return;
      }
      client.rows(rows.columns(), batch);
      count += batch.size();
    }
    // The client may never ask for the rest.
    session.sendNotices(client);
    var _ = session.statistics().completed(rows.tag());
  }

  /// @throws ReplayClient.ResultChanged if a replay has reached the end of the rows too early
  private Cursor cursor() {
    if (cursor == null) {
      throw new ReplayClient.ResultChanged();
    }
    return cursor;
  }

  /// Returns the rows for `FETCH` and `MOVE`.
  public Cursor rowsForFetch() {
    session.inputs().preventReplay("FETCH has read from a portal");
    start();
    return Objects.requireNonNull(cursor);
  }

  /// Returns whether the statement has started and has rows left.
  public boolean isSuspended() {
    return cursor != null;
  }

  public void close() {
    if (cursor != null && session.state() != SessionState.IDLE) {
      replay.run(TransactionReplay.Kind.CONTROL, null, 0, this::closeRows);
    } else {
      closeRows();
    }
  }

  private void closeRows() {
    Cursor open = cursor;
    cursor = null;
    if (open != null) {
      open.close();
    }
  }
}
