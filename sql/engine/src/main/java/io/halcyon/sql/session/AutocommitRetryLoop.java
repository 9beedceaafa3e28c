package io.halcyon.sql.session;

import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlEnvironment;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlInterpreter;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlSqlExecutor;
import io.halcyon.sql.plpgsql.interpreter.ProcedureCall;
import io.halcyon.sql.plpgsql.interpreter.RoutineHost;
import io.halcyon.sql.statement.AutocommitControl;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Supplier;

/// Runs statements to completion. Retries an autocommit statement after a serialization failure or
/// deadlock, provided that nothing has been sent to the client. Owned by the session's thread.
final class AutocommitRetryLoop {
  private final AutocommitControl engine;
  private final SessionTransaction transaction;
  private final SessionExecutor executor;
  private final RoutineHost routines;
  private final Notices notices;
  private final SessionStatistics statistics;
  private final RetryPolicy policy;

  AutocommitRetryLoop(
      AutocommitControl engine,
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

  /// Runs a statement.
  ///
  /// @param retryable whether it is an autocommit statement, which may be retried
  /// @param last whether the implicit transaction ends with it
  void execute(Supplier<Invocation> statement, Client client, boolean retryable, boolean last) {
    RetryPolicy.Retries retries = policy.beginStatement();
    while (true) {
      RetryableResultBuffer rows = new RetryableResultBuffer(client, retryable);
      try (rows) {
        transaction.beginImplicit();
        if (retryable) {
          engine.markAutocommit();
        }
        Invocation invocation = statement.get();
        // The arguments of EXECUTE and the time of AS OF are evaluated by statements of the same
        // transaction.
        if (retryable && last && invocation.prepared().asOf() == null) {
          engine.commitAfterNextStatement();
        }
        runAttempt(invocation, client, rows, last);
        return;
      } catch (SqlError e) {
        prepareRetryOrThrow(e, retryable && !rows.isStreaming(), retries, client);
      }
    }
  }

  /// Runs a `DO` or a `CALL`. It is retried only if it has not ended a transaction itself.
  ///
  /// @param parameters the parameters of a `CALL`
  void executeRoutine(
      RoutineStatement statement,
      List<TypedValue> parameters,
      Client client,
      boolean retryable,
      boolean last) {
    RetryPolicy.Retries retries = policy.beginStatement();
    while (true) {
      PlpgsqlEnvironment environment =
          PlpgsqlEnvironment.ofClient(
              routines,
              client,
              transaction.state() == SessionState.IDLE ? transaction::endInRoutine : null);
      try {
        transaction.beginImplicit();
        PlpgsqlSqlExecutor.Result result =
            engine.runAsUnit(() -> run(statement, parameters, environment));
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
        return;
      } catch (SqlError e) {
        prepareRetryOrThrow(e, retryable && !environment.hasEndedTransaction(), retries, client);
      }
    }
  }

  private static PlpgsqlSqlExecutor.Result run(
      RoutineStatement statement, List<TypedValue> parameters, PlpgsqlEnvironment environment) {
    if (statement instanceof RoutineStatement.Do block) {
      PlpgsqlInterpreter.run(block, environment);
      return PlpgsqlSqlExecutor.Result.NONE;
    }
    return ProcedureCall.of(
            (RoutineStatement.CallProcedure) statement, environment, parameters, null)
        .run();
  }

  /// @param unseen whether it is an autocommit statement of which the client has seen nothing
  private void prepareRetryOrThrow(
      SqlError e, boolean unseen, RetryPolicy.Retries retries, Client client) {
    boolean retryable = unseen && retries.isRepeatable();
    if (retryable && retries.tryRetry(e, transaction::rollBackForRetry)) {
      return;
    }
    // The replay of a transaction would raise the notices again.
    if (retryable || RetryPolicy.causeOf(e, true) != RetryPolicy.Cause.CONFLICT) {
      notices.sendTo(client);
    }
    throw e;
  }

  private void runAttempt(
      Invocation statement, Client client, RetryableResultBuffer buffer, boolean last) {
    if (!statement.prepared().onlyReads()) {
      client.mayWrite();
    }
    try (Rows rows = executor.open(statement)) {
      long count = 0;
      if (statement.prepared().returnsRows()) {
        buffer.overflowTo(() -> statement.prepared().mayConflict() ? engine.resultMemory() : null);
        Batch batch = rows.next();
        buffer.columns(rows.columns());
        while (batch != null) {
          buffer.add(batch);
          count += batch.size();
          batch = rows.next();
        }
      }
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
