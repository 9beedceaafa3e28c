package io.halcyon.router.sql;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SqlSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the statements of gRPC requests in one session, for streams and unary calls alike. Owned by
/// the thread that serves the session.
final class RequestExecutor {
  private static final Logger log = LoggerFactory.getLogger(RequestExecutor.class);

  private final SqlServices services;
  private final SqlSession session;
  private final StatementCache statements = new StatementCache();

  RequestExecutor(SqlServices services, SqlSession session) {
    this.services = services;
    this.session = session;
  }

  /// Runs a text, a statement with parameters, or a batch.
  void execute(SqlExecute execute, Client client) {
    if (execute.getBegin()) {
      session.query("BEGIN", client);
    }
    if (execute.getMoreExecutionsCount() > 0) {
      BatchRequest.run(execute, session, statements, client);
    } else if (execute.getParametersCount() == 0) {
      session.query(execute.getSql(), client);
    } else {
      Parameters parameters = new Parameters(execute.getParametersList());
      statements
          .get(execute.getSql(), parameters.declared(session))
          .run(
              session,
              types -> parameters.values(types, session),
              2L * execute.getSerializedSize(),
              client);
    }
  }

  /// Runs a request's work. If that fails, tells the session, and returns the error for the client.
  @Nullable SqlError errorOf(Runnable work) {
    try {
      work.run();
      return null;
    } catch (SqlError e) {
      session.onStatementFailed();
      return services.forClient(session, e);
    } catch (ClientGone | MessageClient.OutOfOrder e) {
      throw e;
    } catch (RuntimeException | StackOverflowError | LinkageError | InvariantViolation e) {
      log.atError().setCause(e).log("a statement broke");
      session.onStatementFailed();
      return SqlError.unexpected(e);
    }
  }
}
