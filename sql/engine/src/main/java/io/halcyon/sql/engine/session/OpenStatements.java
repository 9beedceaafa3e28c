package io.halcyon.sql.engine.session;

import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.Savepoints;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's statements with open results: cursors and portals.
///
/// As in PostgreSQL, they show the data as of their opening, and end with the transaction or
/// savepoint in which they were opened. They keep their command and their snapshot, but not their
/// catalog, so they are materialized before that changes ({@link PortalRows}).
///
/// Owned by the session's thread.
final class OpenStatements {
  /// @param number the statement's sequence number in the session
  private record Open(
      PortalRows rows, long number, boolean readsTables, @Nullable UnchangedTables ofWriter) {}

  // The open results of the current transaction. `WITH HOLD` cursors own their results after the
  // commit.
  private final List<Open> open = new ArrayList<>();
  private final Savepoints<Long> savepoints = new Savepoints<>();
  private long opened;

  /// Runs a statement with its own memory budget, which is held until its rows are closed.
  ///
  /// @param ofWriter see {@link UnchangedTables#ofWriter}
  Rows open(
      MemoryBudget budget,
      boolean readsTables,
      @Nullable UnchangedTables ofWriter,
      Supplier<Rows> statement) {
    if (!open.isEmpty()) {
      budget.countPages();
    }
    PortalRows rows = null;
    try {
      rows = new PortalRows(statement.get(), budget, this::onClosed);
      open.add(new Open(rows, opened++, readsTables, ofWriter));
      return rows;
    } finally {
      if (rows == null) {
        budget.close();
      }
    }
  }

  private void onClosed(PortalRows rows) {
    open.removeIf(each -> each.rows() == rows);
  }

  /// Materializes the results that read tables, and returns whether it has read any. One whose
  /// functions write stays as it is within a later savepoint, whose rollback would undo the writes
  /// of rows that are yet to be fetched.
  ///
  /// @throws io.halcyon.sql.error.SqlError if one that writes fails, and so leaves partial writes
  boolean materializeAll() {
    boolean any = false;
    for (Open each : List.copyOf(open)) {
      UnchangedTables ofWriter = each.ofWriter();
      if (ofWriter != null && savepoints.states().anyMatch(next -> next > each.number())) {
        each.rows().checkBeforeReads(ofWriter);
      } else if (each.readsTables() && each.rows().materializeReads()) {
        any = true;
        if (ofWriter != null) {
          each.rows().requireComplete();
        }
      }
    }
    return any;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  void savepoint(String name) {
    savepoints.add(name, opened);
  }

  @Nullable String innermostSavepoint() {
    return savepoints.innermost();
  }

  void rollbackTo(String name) {
    closeFrom(savepoints.backTo(name));
  }

  void release(String name) {
    savepoints.release(name);
  }

  /// Materializes the results that must outlast the commit.
  ///
  /// @throws io.halcyon.sql.error.SqlError if reading one fails
  void beforeCommit() {
    for (Open each : List.copyOf(open)) {
      if (each.rows().isHeld()) {
        each.rows().materialize();
        each.rows().requireComplete();
      }
    }
  }

  /// Materializes a result and detaches it from the transaction.
  ///
  /// @throws io.halcyon.sql.error.SqlError if reading it fails
  void detach(PortalRows rows) {
    rows.materialize();
    rows.requireComplete();
    onClosed(rows);
  }

  void afterCommit() {
    open.removeIf(each -> each.rows().isHeld());
  }

  /// Closes the remaining results after a commit or rollback.
  void onTransactionEnd() {
    savepoints.clear();
    closeFrom(0);
  }

  private void closeFrom(long number) {
    while (!open.isEmpty() && open.getLast().number() >= number) {
      open.getLast().rows().close();
    }
  }
}
