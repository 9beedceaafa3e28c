package io.halcyon.sql.statement;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The engine's side of one connection, which binds and executes statements. Its caller, the SQL
/// session, handles transaction control, settings, cursors and named prepared statements.
///
/// Every call blocks until it is done, and throws {@link SqlError} if it fails. After a failure
/// inside a transaction, only {@link #rollback} and {@link #rollbackTo} are allowed. Owned by the
/// connection's (virtual) thread; only {@link #cancel} may be called by any thread.
public interface EngineSession extends AutoCloseable {
  /// Prepares a query, a DML or DDL statement, or an `EXPLAIN`.
  ///
  /// @param declared the types of the first parameters; `unknown` for those to infer
  Prepared prepare(Statement statement, List<SqlType> declared, SessionContext context);

  /// Returns the parameter types of a statement, without running it or checking privileges.
  default List<SqlType> parametersOf(
      Statement statement, List<SqlType> declared, SessionContext context) {
    return prepare(statement, declared, context).parameters();
  }

  /// Binds a prepared statement again if the catalog has changed, without running it.
  ///
  /// @throws io.halcyon.sql.error.SqlError if it can no longer be bound
  void revalidate(Prepared prepared, SessionContext context);

  /// Looks up names or privileges in the catalog that {@link #prepare} would use.
  <T> T lookUp(SessionContext context, Function<SessionContext, T> lookup);

  /// Runs a prepared statement in the current transaction. Rebinds a statement that was prepared
  /// for an older catalog version.
  ///
  /// @param parameters the values, in the physical representation of their types
  Rows execute(Prepared prepared, @Nullable Object[] parameters, SessionContext context);

  /// Runs a statement several more times in the transaction in which it has just run, with one
  /// round of shard requests for all executions (docs/internals/sql-execution.md#batches).
  ///
  /// @param parameters the parameter values of each execution
  /// @return the result of each execution; empty if nothing was written, in which case the caller
  ///   runs them one by one and the failing one reports its error
  List<Rows> executeEach(
      Prepared prepared, List<@Nullable Object[]> parameters, SessionContext context);

  /// Returns whether a prepared statement's original binding is still valid in the current
  /// transaction.
  boolean isCurrent(Prepared prepared, SessionContext context);

  /// Opens a table for `COPY FROM` in the current transaction.
  ///
  /// @param table its name, of one to three parts
  /// @param columns their names; empty for all that are not generated
  RowSink insertInto(List<String> table, List<String> columns, SessionContext context);

  /// Runs several statements as one unit without client interaction, such as a `DO`.
  <T> T runAsUnit(Supplier<T> work);

  /// Begins a transaction, or changes the mode of the current one.
  ///
  /// @param implicit whether it covers only one statement or the statements of one message
  void begin(TransactionMode mode, boolean implicit);

  /// Returns whether the current transaction's snapshot is already fixed.
  boolean hasRead();

  /// Declares that the current transaction is an autocommit statement: it has one statement, and
  /// commits if that succeeds.
  void markAutocommit();

  /// Hints that the transaction ends after the next executed statement. It changes no result.
  default void commitAfterNextStatement() {}

  /// Declares that the next transaction is a retry after a serialization failure or deadlock.
  void markRetry();

  /// Records the state of the session-level advisory locks, which a rollback does not change.
  void markAdvisoryLocks();

  /// Releases the advisory locks acquired since {@link #markAdvisoryLocks}. Does nothing and
  /// returns false if an earlier lock has been released since.
  boolean revertAdvisoryLocks();

  /// Materializes the remaining rows of {@link #execute}, so that they outlast the transaction
  /// however it ends.
  void detach(Rows rows);

  /// Commits. The transaction has ended even if this throws.
  ///
  /// @param context called if deferred constraints must be checked
  void commit(Supplier<SessionContext> context);

  /// Rolls back the transaction.
  void rollback();

  /// Opens a memory budget for a statement that the session runs itself. The budget also reports
  /// cancellation, and the caller closes it.
  MemoryBudget memory();

  /// Drops all temporary tables. No transaction may be in progress.
  void dropTemporary();

  /// Sets whether constraints are checked after each statement or at the commit. Constraints that
  /// become immediate are checked now. A transaction must be in progress.
  ///
  /// @param names of one to three parts; empty for all
  void setConstraints(List<List<String>> names, boolean deferred, SessionContext context);

  void savepoint(String name);

  void rollbackTo(String name);

  /// Handles a failed statement of an explicit transaction: releases the locks acquired since the
  /// last savepoint, without waiting for the client to roll back.
  default void abort() {}

  void release(String name);

  /// Returns the session's `NOTIFY` and `LISTEN` state, which its commits put into effect.
  SessionNotifications notifications();

  /// Returns services that resolve object names as the last statement saw them, for values of types
  /// such as `regclass`.
  SessionServices names();

  /// Makes the current statement fail soon with 57014, and all later ones until {@link #resume}.
  /// Any thread may call it.
  void cancel();

  /// Clears the cancellation at the start of a new request.
  void resume();

  @Override
  void close();
}
