package io.halcyon.sql.engine.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.retry.Contention;
import io.halcyon.sql.retry.RetryPolicy;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a `READ COMMITTED` statement again at a new snapshot if it cannot follow a row to its new
/// primary key. That is possible until the statement has written or returned a row. It keeps its
/// locks, so the rows that it has reached cannot move again. Owned by the session's thread.
final class StatementRestarts {
  private final StatementScope scope;
  private final EngineTransaction transaction;
  private final Supplier<Rows> start;
  private final RetryPolicy policy;
  private final long rowsWritten;

  private StatementRestarts(
      StatementScope scope,
      EngineTransaction transaction,
      RecordedInputs inputs,
      Supplier<Rows> start) {
    this.scope = scope;
    this.transaction = transaction;
    this.start = start;
    this.policy = new RetryPolicy(RetryPolicy.Unit.STATEMENT, inputs);
    this.rowsWritten = transaction.tableModifier().rowsWritten();
  }

  /// @param start starts the statement
  static Rows run(
      StatementScope scope,
      EngineTransaction transaction,
      PreparedStatement statement,
      RecordedInputs inputs,
      Supplier<Rows> start) {
    if (statement.modifiesRows()) {
      return new StatementRestarts(scope, transaction, inputs, start).open();
    }
    return statement.isQuery() && (statement.locksRows() || statement.usesCachedTables())
        ? new StatementRestarts(scope, transaction, inputs, start).new RestartableQuery()
        : start.get();
  }

  private Rows open() {
    while (true) {
      try {
        return start.get();
      } catch (SqlError e) {
        restartOrThrow(e);
      }
    }
  }

  private void restartOrThrow(SqlError error) {
    RetryPolicy.Cause cause = policy.causeOf(error, Contention.NONE, false);
    if (transaction.tableModifier().rowsWritten() != rowsWritten
        || policy.decide(cause, Contention.NONE, 0) == null) {
      throw error;
    }
    transaction.storage().newSnapshot();
  }

  /// The rows of a query that can restart until it has returned one.
  private final class RestartableQuery implements Rows {
    private Rows rows = open();
    private boolean mayRestart = true;

    @Override
    public List<OutputColumn> columns() {
      return rows.columns();
    }

    @Override
    public @Nullable Batch next() {
      return next(Long.MAX_VALUE);
    }

    @Override
    public @Nullable Batch next(long wanted) {
      while (mayRestart) {
        try {
          Batch first = rows.next(wanted);
          mayRestart = false;
          return first;
        } catch (SqlError e) {
          rows =
              scope.call(() -> {
                restartOrThrow(e);
                rows.close();
                return open();
              });
        }
      }
      return rows.next(wanted);
    }

    @Override
    public boolean detachFromTables() {
      mayRestart = false;
      return rows.detachFromTables();
    }

    @Override
    public String tag(long returned) {
      return rows.tag(returned);
    }

    @Override
    public void takeSnapshot() {
      mayRestart = false;
      rows.takeSnapshot();
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
