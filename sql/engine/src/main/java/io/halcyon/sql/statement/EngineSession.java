package io.halcyon.sql.statement;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The engine's side of one connection, which binds and executes statements. Its caller, the SQL
/// session, handles transaction control, settings, cursors and named prepared statements. Each part
/// of that session takes only the role that it uses.
///
/// Every call blocks until it is done, and throws {@link SqlError} if it fails. Owned by the
/// connection's (virtual) thread; only {@link #cancel} may be called by any thread.
public interface EngineSession extends StatementExecutor, AutoCloseable {
  TransactionControl transactions();

  CommitActions commitActions();

  RetryControl retries();

  SessionLimits limits();

  /// Binds a prepared statement again if the catalog has changed, without running it.
  ///
  /// @throws io.halcyon.sql.error.SqlError if it can no longer be bound
  void revalidate(Prepared prepared, SessionContext context);

  /// Runs a statement several more times in the transaction in which it has just run, with one
  /// round of shard requests for all executions (docs/internals/sql-execution.md#batches).
  ///
  /// @param parameters the parameter values of each execution
  /// @return the result of each execution; empty if nothing was written, in which case the caller
  ///   runs them one by one and the failing one reports its error
  List<Rows> executeEach(
      Prepared prepared, List<@Nullable Object[]> parameters, SessionContext context);

  /// Opens a table for `COPY FROM` in the current transaction.
  ///
  /// @param table its name, of one to three parts
  /// @param columns their names; empty for all that are not generated
  RowSink insertInto(List<String> table, List<String> columns, SessionContext context);

  /// Bounds the timestamps of all later commits, for a session that works under a lease. Its DDL
  /// then never becomes a job, which could outlast that lease.
  ///
  /// @param notAfter called at each commit; may refuse it with a {@link SqlError}
  void fenceCommits(LongSupplier notAfter);

  /// Drops all temporary objects, as part of the transaction if one is in progress.
  void dropTemporary();

  /// Makes the current statement fail soon with 57014, and all later ones until {@link #resume}.
  /// Any thread may call it.
  void cancel();

  /// Clears the cancellation at the start of a new request.
  void resume();

  @Override
  void close();
}
