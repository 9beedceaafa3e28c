package io.halcyon.sql.session;

import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.BlockQueries.Typed;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs statements to completion. Retries an autocommit statement after a serialization failure or
/// deadlock, provided that nothing has been sent to the client. Owned by the session's thread.
final class Runs {
  private static final int RETRIES = 10;

  /// Deadlocks are retried too: shards are prepared in parallel, so statements that would queue in
  /// PostgreSQL can deadlock here.
  private static final Set<String> LOST =
      Set.of(SqlState.SERIALIZATION_FAILURE, SqlState.DEADLOCK_DETECTED);

  private final SqlSession session;
  private final Timeouts timeouts;

  Runs(SqlSession session, Timeouts timeouts) {
    this.session = session;
    this.timeouts = timeouts;
  }

  /// A prepared statement with its parameter values.
  ///
  /// @param described whether the client has received the result's description and relies on it
  record Filled(Prepared prepared, @Nullable Object[] parameters, boolean described) {}

  /// Runs a statement.
  ///
  /// @param repeatable whether it is an autocommit statement, which may be retried
  /// @param last whether the implicit transaction ends with it
  void execute(Supplier<Filled> statement, Client client, boolean repeatable, boolean last) {
    session.engine().markLocks();
    for (int attempt = 0; ; attempt++) {
      WithheldRows rows = new WithheldRows(client, repeatable);
      try {
        session.beginImplicit();
        if (repeatable) {
          session.engine().standsAlone();
        }
        Filled filled = statement.get();
        // The arguments of EXECUTE and the time of AS OF are evaluated by statements of the same
        // transaction.
        if (repeatable && last && filled.prepared().asOf() == null) {
          session.engine().endsWithNext();
        }
        runOnce(filled, client, rows, last);
        return;
      } catch (SqlError e) {
        beginAgainOrThrow(e, repeatable && !rows.isSending(), attempt, client);
      }
    }
  }

  /// Runs a `DO` or a `CALL`. It is retried only if it has not ended a transaction itself.
  ///
  /// @param parameters the parameters of a `CALL`
  void routine(
      RoutineStatement statement,
      List<Typed> parameters,
      Client client,
      boolean repeatable,
      boolean last) {
    session.engine().markLocks();
    for (int attempt = 0; ; attempt++) {
      BlockHost host = BlockHost.of(session, client);
      try {
        session.beginImplicit();
        BlockQueries.Result result = session.engine().asOne(() -> run(statement, parameters, host));
        if (last) {
          session.endImplicit();
        }
        session.tellNotices(client);
        Batch row = result.first();
        if (row != null) {
          client.columns(result.columns());
          client.rows(result.columns(), row);
        }
        client.done(statement instanceof RoutineStatement.Do ? "DO" : "CALL");
        return;
      } catch (SqlError e) {
        beginAgainOrThrow(e, repeatable && !host.hasEnded(), attempt, client);
      }
    }
  }

  private static BlockQueries.Result run(
      RoutineStatement statement, List<Typed> parameters, BlockHost host) {
    if (statement instanceof RoutineStatement.Do block) {
      BlockRunner.run(block, host);
      return BlockQueries.Result.NONE;
    }
    return ProcedureCall.of((RoutineStatement.CallProcedure) statement, host, parameters, null)
        .run();
  }

  private void beginAgainOrThrow(SqlError e, boolean repeatable, int attempt, Client client) {
    if (!repeatable
        || attempt == RETRIES
        || !LOST.contains(e.sqlState())
        || !session.engine().revertLocks()) {
      session.tellNotices(client);
      throw e;
    }
    session.statistics().retried(e);
    session.startsAgain();
    timeouts.pause(attempt);
  }

  private void runOnce(Filled statement, Client client, WithheldRows returned, boolean last) {
    if (!statement.prepared().onlyReads()) {
      client.mayWrite();
    }
    try (Rows rows = session.open(statement)) {
      long count = 0;
      if (statement.prepared().returnsRows()) {
        Batch batch = rows.next();
        returned.columns(rows.columns());
        while (batch != null) {
          returned.add(batch);
          count += batch.size();
          batch = rows.next();
        }
      }
      if (last) {
        session.endImplicit();
        Batch committed = rows.afterCommit();
        if (committed != null) {
          returned.add(committed);
        }
      }
      session.tellNotices(client);
      returned.send();
      client.done(session.statistics().completed(rows.tag(count)));
    }
  }
}
