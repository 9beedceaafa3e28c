package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.statement.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The environment in which the body of a `DO`, procedure or function runs, shared with the
/// procedures that it calls. Decides where notices go, and whether the body may end the transaction
/// (docs/internals/sql-execution.md#functions). Owned by the session's thread.
public final class PlpgsqlEnvironment {
  /// Ends a routine's transaction, and begins the next one.
  public interface TransactionBoundary {
    /// @param loops the rows that must outlast the transaction
    void endAndBegin(Step.End end, List<Rows> loops);
  }

  private final RoutineHost session;
  private final @Nullable TransactionBoundary boundary;
  private final @Nullable Client client;
  private final BiConsumer<String, SqlError> notices;
  private final List<Rows> loops = new ArrayList<>();
  // The number of enclosing scopes that forbid transaction control, and the number that hold a
  // savepoint.
  private int atomic;
  private int guarded;

  private PlpgsqlEnvironment(
      RoutineHost session,
      @Nullable Client client,
      BiConsumer<String, SqlError> notices,
      @Nullable TransactionBoundary boundary) {
    this.session = session;
    this.client = client;
    this.notices = notices;
    this.boundary = boundary;
  }

  /// Returns the environment of a client's top-level statement, which is about to begin. Notices go
  /// to the client immediately.
  ///
  /// @param boundary null if the body must not end the transaction
  public static PlpgsqlEnvironment ofClient(
      RoutineHost session, Client client, @Nullable TransactionBoundary boundary) {
    return new PlpgsqlEnvironment(
        session,
        client,
        (level, notice) -> session.settings().notice(client, level, notice),
        boundary);
  }

  /// Returns the environment of a function, whose notices are added to those of the calling
  /// statement.
  public static PlpgsqlEnvironment ofFunction(
      RoutineHost session, BiConsumer<String, SqlError> notices) {
    return new PlpgsqlEnvironment(session, null, notices, null);
  }

  RoutineHost session() {
    return session;
  }

  /// Returns the client that gets the notices after each statement; null if the enclosing statement
  /// sends them.
  @Nullable Client client() {
    return client;
  }

  void notice(String level, SqlError notice) {
    session.engine().flushInserts();
    notices.accept(level, notice);
  }

  /// Runs work that must not end the transaction.
  <R extends @Nullable Object> R atomically(Supplier<R> work) {
    atomic++;
    try {
      return work.get();
    } finally {
      atomic--;
    }
  }

  /// Runs work inside a subtransaction, which the caller rolls back to a savepoint on failure.
  <R extends @Nullable Object> R inSubtransaction(Supplier<R> work) {
    guarded++;
    try {
      return session.callStack().<R>withHandlers(work);
    } finally {
      guarded--;
    }
  }

  /// Registers the rows of a loop, so that they survive the end of the transaction. Running the
  /// result unregisters them.
  Runnable registerLoop(Rows rows) {
    loops.add(rows);
    return () -> loops.remove(rows);
  }

  /// Ends the transaction, and begins another.
  ///
  /// @throws SqlError 2D000 if transaction control is not allowed here
  void endTransaction(Step.End end) {
    if (boundary == null || atomic > 0) {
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
    session.engine().flushInserts();
    boundary.endAndBegin(end, loops);
  }
}
