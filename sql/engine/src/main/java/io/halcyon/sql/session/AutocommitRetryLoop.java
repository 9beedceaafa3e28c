package io.halcyon.sql.session;

import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlEnvironment;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlInterpreter;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlSqlExecutor;
import io.halcyon.sql.plpgsql.interpreter.ProcedureCall;
import io.halcyon.sql.plpgsql.interpreter.RoutineHost;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.RetryControl;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Supplier;

/// Runs statements to completion. Retries an autocommit statement after a serialization failure or
/// deadlock, provided that nothing has been sent to the client. Owned by the session's thread.
final class AutocommitRetryLoop {
  private final RetryControl engine;
  private final SessionTransaction transaction;
  private final SessionExecutor executor;
  private final RoutineHost routines;
  private final Notices notices;
  private final SessionStatistics statistics;
  private final RetryPolicy policy;

  AutocommitRetryLoop(
      RetryControl engine,
      SessionTransaction transaction,
      SessionExecutor executor,
      RoutineHost routines,
      Notices notices,
      SessionStatistics statistics,
      RetryPolicy policy) {
    this.engine = engine;
    this.transaction = transaction;
    this.executor = executor;
    this.routines = routines;
    this.notices = notices;
    this.statistics = statistics;
    this.policy = policy;
  }

  /// One run of a statement, from the beginning of its transaction to its command tag.
  private interface Attempt {
    void run();

    /// Returns whether the client or other transactions may have seen effects of the failed run.
    boolean isVisible();
  }

  /// Runs a statement.
  ///
  /// @param autocommit whether it is an autocommit statement, which may be retried
  /// @param last whether the implicit transaction ends with it
  void execute(Supplier<Invocation> statement, Client client, boolean autocommit, boolean last) {
    run(() -> new StatementAttempt(statement, client, autocommit, last), client, autocommit);
  }

  /// Runs a `DO` or a `CALL`. It is retried only if it has not ended a transaction itself.
  ///
  /// @param parameters the parameters of a `CALL`
  void executeRoutine(
      RoutineStatement statement,
      List<TypedValue> parameters,
      Client client,
      boolean autocommit,
      boolean last) {
    run(() -> new RoutineAttempt(statement, parameters, client, last), client, autocommit);
  }

  private void run(Supplier<Attempt> attempts, Client client, boolean autocommit) {
    RetryPolicy.Retries retries = policy.beginStatement();
    while (true) {
      Attempt attempt = attempts.get();
      try {
        attempt.run();
        return;
      } catch (SqlError e) {
        boolean retryable = autocommit && !attempt.isVisible() && retries.isRepeatable();
        if (retryable && retries.tryRetry(e, transaction::rollBackForRetry)) {
          continue;
        }
        // The replay of a transaction would raise the notices again.
        if (retryable || RetryPolicy.causeOf(e, true) != RetryPolicy.Cause.CONFLICT) {
          notices.sendTo(client);
        }
        throw e;
      }
    }
  }

  private final class StatementAttempt implements Attempt {
    private final Supplier<Invocation> statement;
    private final Client client;
    private final boolean autocommit;
    private final boolean last;
    private final RetryableResultBuffer buffer;

    StatementAttempt(
        Supplier<Invocation> statement, Client client, boolean autocommit, boolean last) {
      this.statement = statement;
      this.client = client;
      this.autocommit = autocommit;
      this.last = last;
      this.buffer = new RetryableResultBuffer(client, autocommit);
    }

    @Override
    public void run() {
      try (buffer) {
        if (autocommit) {
          transaction.beginAutocommit();
        } else {
          transaction.beginImplicit();
        }
        Invocation invocation = statement.get();
        if (!invocation.prepared().onlyReads()) {
          client.mayWrite();
        }
        try (Rows rows = executor.open(invocation)) {
          long count = invocation.prepared().returnsRows() ? read(rows, invocation.prepared()) : 0;
          if (last) {
            transaction.commitImplicit();
            Batch committed = rows.afterCommit();
            if (committed != null) {
              buffer.add(committed);
            }
          }
          notices.sendTo(client);
          buffer.flush();
          client.done(statistics.completed(rows.tag(count)));
        }
      }
    }

    /// Reads all rows into the buffer, and returns their number.
    private long read(Rows rows, Prepared prepared) {
      buffer.overflowTo(() -> {
        if (prepared.mayConflict()) {
          return engine.resultMemory();
        }
        // A later snapshot could meet another catalog, when the statement cannot be retried.
        rows.takeSnapshot();
        return null;
      });
      long count = 0;
      Batch batch = rows.next();
      buffer.columns(rows.columns());
      while (batch != null) {
        buffer.add(batch);
        count += batch.size();
        batch = rows.next();
      }
      return count;
    }

    @Override
    public boolean isVisible() {
      return buffer.isStreaming();
    }
  }

  private final class RoutineAttempt implements Attempt {
    private final RoutineStatement statement;
    private final List<TypedValue> parameters;
    private final Client client;
    private final boolean last;
    private final PlpgsqlEnvironment environment;

    RoutineAttempt(
        RoutineStatement statement, List<TypedValue> parameters, Client client, boolean last) {
      this.statement = statement;
      this.parameters = parameters;
      this.client = client;
      this.last = last;
      this.environment =
          PlpgsqlEnvironment.ofClient(
              routines,
              client,
              transaction.state() == SessionState.IDLE ? transaction::endInRoutine : null);
    }

    @Override
    public void run() {
      transaction.beginImplicit();
      PlpgsqlSqlExecutor.Result result = engine.runAsUnit(this::interpret);
      if (last) {
        transaction.commitImplicit();
      }
      notices.sendTo(client);
      Batch row = result.first();
      if (row != null) {
        client.columns(result.columns());
        client.rows(result.columns(), row);
      }
      client.done(statement instanceof RoutineStatement.Do ? "DO" : "CALL");
    }

    private PlpgsqlSqlExecutor.Result interpret() {
      if (statement instanceof RoutineStatement.Do block) {
        PlpgsqlInterpreter.run(block, environment);
        return PlpgsqlSqlExecutor.Result.NONE;
      }
      return ProcedureCall.of(
              (RoutineStatement.CallProcedure) statement, environment, parameters, null)
          .run();
    }

    @Override
    public boolean isVisible() {
      return environment.hasEndedTransaction();
    }
  }
}
