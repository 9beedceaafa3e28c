package io.halcyon.sql.engine;

import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.Savepoints;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The statements of a session whose rows are not closed yet: cursors and portals.
///
/// As in PostgreSQL they show what there was when they were opened, and end with the transaction or
/// savepoint in which that happened. But a transaction's reads see all its writes, and under READ
/// COMMITTED its latest snapshot; so before either changes, those that read tables are settled
/// ({@link OpenRows}).
///
/// Owned by the session's thread.
final class OpenStatements {
  /// @param number counts the session's statements
  private record Open(OpenRows rows, long number, boolean readsTables) {}

  // Of the transaction under way; those that were held beyond theirs are their cursors' business.
  private final List<Open> open = new ArrayList<>();
  private final Savepoints<Long> savepoints = new Savepoints<>();
  private long opened;

  /// Runs a statement with memory of its own, which it holds until its rows are closed.
  Rows open(MemoryBudget budget, boolean readsTables, Supplier<Rows> statement) {
    if (!open.isEmpty()) {
      budget.countPages();
    }
    OpenRows rows = null;
    try {
      rows = new OpenRows(statement.get(), budget, this::closed);
      open.add(new Open(rows, opened++, readsTables));
      return rows;
    } finally {
      if (rows == null) {
        budget.close();
      }
    }
  }

  private void closed(OpenRows rows) {
    open.removeIf(each -> each.rows() == rows);
  }

  /// What the transaction sees is about to change.
  void settle() {
    for (Open each : List.copyOf(open)) {
      if (each.readsTables()) {
        each.rows().settleReads();
      }
    }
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

  /// Settles those that are to outlast the commit.
  ///
  /// @throws io.halcyon.sql.error.SqlError if one fails
  void committing() {
    for (Open each : List.copyOf(open)) {
      if (each.rows().isHeld()) {
        each.rows().settle();
        each.rows().requireWhole();
      }
    }
  }

  /// Settles rows, which have nothing to do with the transaction from then on.
  ///
  /// @throws io.halcyon.sql.error.SqlError if they fail
  void detach(OpenRows rows) {
    rows.settle();
    rows.requireWhole();
    closed(rows);
  }

  void committed() {
    open.removeIf(each -> each.rows().isHeld());
  }

  /// The transaction is over, one way or the other.
  void ended() {
    savepoints.clear();
    closeFrom(0);
  }

  private void closeFrom(long number) {
    while (!open.isEmpty() && open.getLast().number() >= number) {
      open.getLast().rows().close();
    }
  }
}
