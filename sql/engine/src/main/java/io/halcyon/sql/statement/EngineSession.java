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

/// Runs the statements of one connection: what they mean is decided here, when they are said by the
/// session above, which also handles transaction control, settings, cursors and prepared statements
/// by name.
///
/// Every call blocks until it is done and throws {@link SqlError} if it fails. After a failure
/// inside a transaction, only {@link #rollback} and {@link #rollbackTo} are allowed. Owned by the
/// connection's (virtual) thread; only {@link #cancel} may be called by any thread.
public interface EngineSession extends AutoCloseable {
  /// Decides what a query, a change of data or of the schema, or an `EXPLAIN` means.
  ///
  /// @param declared types of the first parameters; `unknown` where they are to be found
  Prepared prepare(Statement statement, List<SqlType> declared, SessionContext context);

  /// Returns the types of the parameters of a statement that is not run yet, whether or not the
  /// user may run it.
  default List<SqlType> parametersOf(
      Statement statement, List<SqlType> declared, SessionContext context) {
    return prepare(statement, declared, context).parameters();
  }

  /// Binds a prepared statement again if the catalog has changed, without running it.
  ///
  /// @throws io.halcyon.sql.error.SqlError if it means nothing any more
  void revalidate(Prepared prepared, SessionContext context);

  /// Answers a question about names or rights, by the catalog that {@link #prepare} would go by.
  <T> T consult(SessionContext context, Function<SessionContext, T> question);

  /// Runs a prepared statement; a transaction is under way. What was prepared for an older version
  /// of the catalog is prepared anew.
  ///
  /// @param parameters values in the carriers of their types
  Rows execute(Prepared prepared, @Nullable Object[] parameters, SessionContext context);

  /// Runs a statement several times more in the transaction in which it has just been run, and asks
  /// the shards once for all (docs/internals/sql-execution.md#batches).
  ///
  /// @param parameters of each run
  /// @return the outcome of each; empty if nothing was written, and they are to be run one by one:
  ///   then the one that fails tells why
  List<Rows> executeEach(
      Prepared prepared, List<@Nullable Object[]> parameters, SessionContext context);

  /// Returns whether a prepared statement means in the transaction under way what it did when it
  /// was prepared.
  boolean isCurrent(Prepared prepared, SessionContext context);

  /// Opens a table for rows that come from outside (`COPY FROM`); a transaction is under way.
  ///
  /// @param table its name, of one to three parts
  /// @param columns their names; empty for all that are not generated
  RowSink insertInto(List<String> table, List<String> columns, SessionContext context);

  /// Does work of several statements during which the client says nothing: a `DO`, say.
  <T> T asOne(Supplier<T> work);

  /// Begins a transaction, or gives the one under way another mode.
  ///
  /// @param implicit around a single statement or the statements of one message
  void begin(TransactionMode mode, boolean implicit);

  /// Returns whether the transaction under way is bound to its snapshot by now.
  boolean hasRead();

  /// The transaction under way will have one statement, and commit if that succeeds.
  void standsAlone();

  /// Says that the transaction ends with the next statement that is executed. It changes no result.
  default void endsWithNext() {}

  /// The next transaction does again what has lost to another.
  void runsAgain();

  /// Takes note of the session's advisory locks, which no rollback changes.
  void markLocks();

  /// Releases those taken since; does nothing and returns false if one of then has been released.
  boolean revertLocks();

  /// Reads what is left of the rows of {@link #execute}, so that they outlast the transaction
  /// however it ends.
  void detach(Rows rows);

  /// Commits. Whatever it throws, the transaction is over.
  ///
  /// @param context is asked for if constraints have waited
  void commit(Supplier<SessionContext> context);

  /// Ends the transaction without effect.
  void rollback();

  /// Returns memory for what a statement keeps that the session runs itself, until it is closed; it
  /// also tells whether that is cancelled.
  MemoryBudget memory();

  /// Drops all temporary tables; no transaction is under way.
  void dropTemporary();

  /// Says whether constraints are checked after each statement or at the commit; those that are not
  /// to wait any more are checked now. A transaction is under way.
  ///
  /// @param names of one to three parts; empty for all
  void setConstraints(List<List<String>> names, boolean deferred, SessionContext context);

  void savepoint(String name);

  void rollbackTo(String name);

  /// A statement of an explicit transaction has failed: releases the locks that it has taken since
  /// its last savepoint, without waiting for the client to roll back.
  default void abort() {}

  void release(String name);

  /// Returns what the session notifies and listens to, which its commits put into effect.
  SessionNotifications notifications();

  /// Returns what knows the names of objects as the last statement saw them, for values like those
  /// of type `regclass`.
  SessionServices names();

  /// Makes the statement under way fail with 57014, soon, and all until {@link #resume}. Any
  /// thread.
  void cancel();

  /// Another request begins, which nobody has cancelled.
  void resume();

  @Override
  void close();
}
