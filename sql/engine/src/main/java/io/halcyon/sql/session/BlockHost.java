package io.halcyon.sql.session;

import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.procedural.Step;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.TransactionMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the body of a `DO`, a procedure or a function runs within, and the procedures that it
/// calls: who hears its notices, and whether it may end the transaction
/// (docs/internals/sql-execution.md#functions). Owned by the session's thread.
final class BlockHost {
  private final SqlSession session;
  private final @Nullable Client client;
  private final BiConsumer<String, SqlError> notices;
  private final List<Rows> loops = new ArrayList<>();
  // How many of what is around forbid ending the transaction, and how many have a savepoint in it.
  private int atomic;
  private int guarded;
  private boolean ended;

  private BlockHost(
      SqlSession session,
      @Nullable Client client,
      BiConsumer<String, SqlError> notices,
      boolean mayEnd) {
    this.session = session;
    this.client = client;
    this.notices = notices;
    this.atomic = mayEnd ? 0 : 1;
  }

  /// Of a client's own statement, which is about to begin; it is told of notices at once.
  static BlockHost of(SqlSession session, Client client) {
    return new BlockHost(
        session,
        client,
        (level, notice) -> session.settings().notice(client, level, notice),
        session.state() == SqlSession.State.IDLE);
  }

  /// Of a function, whose notices are those of the statement that calls it.
  static BlockHost of(SqlSession session, Notices notices) {
    return new BlockHost(session, null, notices::add, false);
  }

  SqlSession session() {
    return session;
  }

  /// Returns who is told of notices after each statement; null if the one around is left to.
  @Nullable Client client() {
    return client;
  }

  void notice(String level, SqlError notice) {
    notices.accept(level, notice);
  }

  /// Does what must not end the transaction.
  <R extends @Nullable Object> R atomically(Supplier<R> work) {
    atomic++;
    try {
      return work.get();
    } finally {
      atomic--;
    }
  }

  /// Does what is undone by a savepoint if it fails.
  <R extends @Nullable Object> R guarded(Supplier<R> work) {
    guarded++;
    try {
      return work.get();
    } finally {
      guarded--;
    }
  }

  /// A loop goes through rows, in whichever transactions, until the result is run.
  Runnable loopsOver(Rows rows) {
    loops.add(rows);
    return () -> loops.remove(rows);
  }

  /// Ends the transaction, and begins another.
  ///
  /// @throws SqlError 2D000 if it is not the body's to end
  void end(Step.End end) {
    if (atomic > 0) {
      throw new SqlError(
              SqlState.INVALID_TRANSACTION_TERMINATION, "invalid transaction termination")
          .withHint(
              "Transaction control is allowed only in DO blocks and procedures, outside "
                  + "explicit transactions, functions, and procedures with SET or SECURITY DEFINER.");
    }
    if (guarded > 0) {
      throw new SqlError(
          SqlState.INVALID_TRANSACTION_TERMINATION,
          "cannot %s while a subtransaction is active"
              .formatted(end.commit() ? "commit" : "roll back"));
    }
    loops.forEach(session.engine()::detach);
    TransactionMode was = session.mode();
    if (end.commit()) {
      session.commit();
    } else {
      session.rollback();
    }
    ended = true;
    session.beginAnother(end.chain() ? was : session.defaultMode());
  }

  /// Returns whether a transaction was ended, so that there is no beginning again.
  boolean hasEnded() {
    return ended;
  }
}
