package io.halcyon.sql.session;

import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlEnvironment;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlInterpreter;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlSqlExecutor;
import io.halcyon.sql.plpgsql.interpreter.ProcedureCall;
import io.halcyon.sql.plpgsql.interpreter.RoutineHost;
import io.halcyon.sql.retry.RetryPolicy;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.RetryControl;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Runs one attempt of a statement to completion, from the beginning of its implicit transaction to
/// its command tag. Owned by the session's thread.
record StatementRunner(
    RetryControl engine,
    SessionTransaction transaction,
    SessionExecutor executor,
    RoutineHost routines,
    Notices notices,
    SessionStatistics statistics,
    RecordedInputs inputs) {

  /// Runs a statement.
  ///
  /// @param autocommit whether it is an autocommit statement, whose result is held back until its
  ///   commit
  /// @param last whether the implicit transaction ends with it
  void execute(Supplier<Invocation> statement, Client client, boolean autocommit, boolean last) {
    try (var buffer = new RetryableResultBuffer(client, routines.settings(), autocommit)) {
      if (autocommit) {
        transaction.beginAutocommit();
      } else {
        transaction.beginImplicit();
      }
      Invocation invocation = statement.get();
      Prepared prepared = invocation.prepared();
      if (!prepared.onlyReads()) {
        client.mayWrite();
      }
      client.cancellable(false);
      try (Rows rows = executor.open(invocation)) {
        // Opening may have bound the statement again. A later statement may rely on its errors.
        boolean optional = last && prepared.hasNoEffects();
        client.cancellable(optional && autocommit);
        long count =
            prepared.returnsRows()
                ? read(
                    rows,
                    prepared,
                    buffer,
                    client.rowLimit(),
                    () -> !optional || client.wantsRows())
                : 0;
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
    } catch (SqlError e) {
      sendNoticesBefore(e, client);
      throw e;
    }
  }

  /// Reads rows into the buffer for as long as they are wanted, and returns their number.
  private long read(
      Rows rows,
      Prepared prepared,
      RetryableResultBuffer buffer,
      long limit,
      BooleanSupplier wanted) {
    buffer.overflowTo(() -> {
      if (prepared.mayConflict()) {
        return engine.resultMemory();
      }
      // A later snapshot could meet another catalog, when the statement cannot be retried.
      rows.takeSnapshot();
      inputs.preventRetry("it has sent rows");
      return null;
    });
    long count = 0;
    Batch batch = rows.next(limit);
    buffer.columns(rows.columns());
    while (batch != null) {
      buffer.add(batch);
      count += batch.size();
      if (!wanted.getAsBoolean()) {
        inputs.preventReplay("it has closed a result early");
        break;
      }
      batch = count < limit ? rows.next(limit - count) : null;
    }
    return count;
  }

  /// Runs a `DO` or a `CALL`.
  ///
  /// @param parameters the parameters of a `CALL`
  /// @param mayCommit whether it may end the transaction, if it begins one
  void executeRoutine(
      RoutineStatement statement,
      List<TypedValue> parameters,
      Client client,
      boolean mayCommit,
      boolean last) {
    PlpgsqlEnvironment environment =
        PlpgsqlEnvironment.ofClient(
            routines,
            client,
            mayCommit && transaction.state() == SessionState.IDLE
                ? transaction::endInRoutine
                : null);
    try {
      transaction.beginImplicit();
      PlpgsqlSqlExecutor.Result result =
          engine.runAsUnit(() -> interpret(statement, parameters, environment));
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
    } catch (SqlError e) {
      sendNoticesBefore(e, client);
      throw e;
    }
  }

  private static PlpgsqlSqlExecutor.Result interpret(
      RoutineStatement statement, List<TypedValue> parameters, PlpgsqlEnvironment environment) {
    if (statement instanceof RoutineStatement.Do block) {
      PlpgsqlInterpreter.run(block, environment);
      return PlpgsqlSqlExecutor.Result.NONE;
    }
    return ProcedureCall.of(
            (RoutineStatement.CallProcedure) statement, environment, parameters, null)
        .run();
  }

  /// After a conflict the notices stay, because another attempt would raise them again.
  private void sendNoticesBefore(SqlError error, Client client) {
    if (!RetryPolicy.mayBeConflict(error)) {
      notices.sendTo(client);
    }
  }
}
