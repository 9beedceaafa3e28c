package io.halcyon.router.sql;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.txn.sql.IdempotentRequest;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Tablespaces;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.retry.RetryPolicy;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.storage.TableUses;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the statements of one unary call in its session.
///
/// One statement is an autocommit statement. A transaction block encloses a batch, a write whose
/// rows might not fit into the response, and every request with an id. The engine refuses whatever
/// would commit inside a block. The client has seen nothing before the commit, so a block is run
/// again after a conflict. Owned by the call's thread.
final class CallExecution {
  private static final int RETRIES_MAX = 30;

  private final SqlExecuteRequest request;
  private final String traceparent;
  private final SqlServices services;
  private final CallSession pooled;
  private final SqlSession session;
  private final OpenSession open;
  private final BooleanSupplier cancelled;
  private final MessageClient client;
  private CallResults results;

  // What an error refers to: the text, and the statement of a batch, from 1.
  private String sql = "";
  private int statement;

  // Whether responses belong to the call's own BEGIN and COMMIT.
  private boolean controlling;
  private boolean queryWrites;
  private boolean commitsInSteps;

  CallExecution(
      SqlExecuteRequest request,
      String traceparent,
      SqlServices services,
      CallSession pooled,
      OpenSession open,
      BooleanSupplier cancelled) {
    this.request = request;
    this.traceparent = traceparent;
    this.services = services;
    this.pooled = pooled;
    this.session = pooled.session();
    this.open = open;
    this.cancelled = cancelled;
    this.client =
        new MessageClient(
            this::onResponse,
            () -> {
              throw new InvariantViolation("a unary call has no further request");
            },
            session::context,
            new UnreadResults(_ -> {}));
    this.results = newResults();
  }

  private CallResults newResults() {
    int bytesMax = request.hasRequestId() ? CallResults.STORED_BYTES_MAX : CallResults.BYTES_MAX;
    return new CallResults(bytesMax, open.memory());
  }

  private void onResponse(SqlResponse response) {
    if (response.hasMayWrite()) {
      queryWrites = true;
      throw new SqlError(SqlState.ACTIVE_SQL_TRANSACTION, "the query is run again in a block");
    }
    if (!controlling || response.hasNotice()) {
      results.add(response);
    }
  }

  /// Runs a request without an id.
  SqlCall.Outcome run() {
    List<SqlExecute> statements = validated();
    if (request.getBatchCount() > 0 || !runAutocommit(statements.getFirst())) {
      runInBlock(statements, null);
    }
    return new SqlCall.Outcome.Succeeded(results.response());
  }

  /// Runs a request with an id, unless the id has an outcome.
  SqlCall.Outcome run(IdempotentRequest once) {
    List<SqlExecute> statements = validated();
    byte[] stored = once.storedResponse();
    if (stored != null) {
      return StoredOutcomes.replayed(stored);
    }
    try {
      runInBlock(statements, once);
      return new SqlCall.Outcome.Succeeded(results.response());
    } catch (SqlError e) {
      return isTransient(e) ? storedInsteadOf(e, once) : store(e, once);
    }
  }

  /// Returns whether the same call may succeed later. A function cannot raise such an error.
  private static boolean isTransient(SqlError error) {
    return !error.isRaised()
        && !error.sqlState().equals(SqlState.PROTOCOL_VIOLATION)
        && RetryPolicy.interrupts(error.sqlState());
  }

  /// Makes an error the outcome of the id, so that a delayed call cannot commit after it. A
  /// concurrent call may have committed first, and so have caused a duplicate key, for example.
  private SqlCall.Outcome store(SqlError error, IdempotentRequest once) {
    SqlErrorDetail detail = detail(error).toBuilder().setStored(true).build();
    Tablespaces tablespaces = tablespaces();
    boolean mayQuotePinned = tablespaces != null && !tablespaces.all().isEmpty();
    try {
      once.commitAlone(StoredOutcomes.of(detail, mayQuotePinned));
      return new SqlCall.Outcome.Failed(detail);
    } catch (HalcyonException e) {
      return storedInsteadOf(
          new SqlError(
                  SqlState.CANNOT_CONNECT_NOW,
                  "the outcome of the request id cannot be stored: " + e.failure().message())
              .withHint("Retry with the same request id."),
          once);
    }
  }

  /// Returns the outcome of a concurrent call, or of a commit that got no answer. Throws the error
  /// if there is none.
  private SqlCall.Outcome storedInsteadOf(SqlError error, IdempotentRequest once) {
    if (cancelled.getAsBoolean() || error.sqlState().equals(SqlState.QUERY_CANCELED)) {
      throw error;
    }
    byte[] stored;
    try {
      stored = once.storedResponse();
    } catch (SqlError lookup) {
      // Any other error would claim that this call has committed nothing.
      throw error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN) ? error : lookup;
    }
    if (stored == null) {
      throw error;
    }
    return StoredOutcomes.replayed(stored);
  }

  /// Returns the statements, once it is known that the call can run all of them.
  private List<SqlExecute> validated() {
    List<SqlExecute> statements = CallRequests.statements(request);
    statement = 1;
    for (SqlExecute each : statements) {
      sql = each.getSql();
      StatementKind kind = kindOf(sql);
      if (kind == StatementKind.SESSION && request.getBatchCount() <= 1) {
        throw StatementKind.needsSession("a statement whose effect would end with the call");
      }
      if (kind == StatementKind.OTHER && request.hasRequestId()) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "a request id is not supported for a statement of this kind")
            .withHint("It applies to queries, DML, CALL, DO and NOTIFY. Send DDL without one.");
      }
      statement += 1 + each.getMoreExecutionsCount();
    }
    statement = 0;
    return statements;
  }

  private StatementKind kindOf(String text) {
    StatementKind kind = pooled.knownKind(text);
    if (kind == null) {
      open.memory().awaitParsing(text);
      kind = StatementKind.of(text);
      pooled.rememberKind(text, kind);
    }
    return kind;
  }

  /// Returns false, and runs nothing, if the statement needs a block.
  private boolean runAutocommit(SqlExecute execute) {
    StatementKind kind = kindOf(execute.getSql());
    if (kind == StatementKind.WRITE_WITH_ROWS) {
      return false;
    }
    setOptions(kind == StatementKind.QUERY);
    commitsInSteps = kind == StatementKind.ROUTINE || kind == StatementKind.OTHER;
    try {
      execute(execute);
      return true;
    } catch (SqlError e) {
      if (!queryWrites) {
        throw kind != StatementKind.QUERY && results.hasColumns() ? afterCommit(e) : e;
      }
      pooled.rememberKind(execute.getSql(), StatementKind.WRITE_WITH_ROWS);
      return false;
    }
  }

  /// The rows of a `CALL` or an `EXPLAIN ANALYZE` arrive after its commit.
  private static SqlError afterCommit(SqlError error) {
    return error.sqlState().equals(SqlState.PROGRAM_LIMIT_EXCEEDED)
            || error.sqlState().equals(SqlState.OUT_OF_MEMORY)
            || error.sqlState().equals(SqlState.QUERY_CANCELED)
        ? new SqlError(
                SqlState.STATEMENT_COMPLETION_UNKNOWN,
                "the statement may have committed, but its rows cannot be returned")
            .withDetail(error.message())
        : error;
  }

  private void setOptions(boolean askBeforeWriting) {
    SqlExecute.Builder options =
        SqlExecute.newBuilder()
            .setAsText(request.getAsText())
            .setAskBeforeWriting(askBeforeWriting);
    client.respondTo(SqlRequest.newBuilder().setExecute(options).build());
  }

  private void execute(SqlExecute execute) {
    sql = execute.getSql();
    open.memory().awaitParsing(sql);
    open.run(sql, traceparent, () -> pooled.executor().execute(execute, client));
  }

  private void runInBlock(List<SqlExecute> statements, @Nullable IdempotentRequest once) {
    setOptions(false);
    for (int attempt = 0; ; attempt++) {
      try {
        attempt(statements, once);
        return;
      } catch (SqlError e) {
        session.onStatementFailed();
        if (session.state() != SessionState.IDLE) {
          control("ROLLBACK");
        }
        if (!RetryPolicy.mayBeConflict(e) || e.isRaised() || attempt == RETRIES_MAX) {
          throw e;
        }
      }
      services.timeouts().backOff(attempt);
      if (cancelled.getAsBoolean()) {
        throw SqlError.cancelled();
      }
      // A sequence value or a lock of the failed attempt must not show in the next.
      session.reset();
    }
  }

  private void attempt(List<SqlExecute> statements, @Nullable IdempotentRequest once) {
    results = newResults();
    if (once != null) {
      once.clearResponse();
    }
    control("BEGIN");
    try {
      statements.forEach(this::execute);
    } catch (SqlError e) {
      statement = results.count() + 1;
      throw e;
    }
    statement = 0;
    sql = "";
    if (once != null) {
      // This begins the transaction in storage if no statement has needed it.
      control("SAVEPOINT response");
      requireUnpinned();
      once.setResponse(StoredOutcomes.of(results.withoutNotices()));
    }
    open.run("COMMIT", traceparent, () -> control("COMMIT"));
  }

  /// The anchor, which stores the response, is on a shard outside all tablespaces.
  private void requireUnpinned() {
    Tablespaces tablespaces = results.hasColumns() ? tablespaces() : null;
    if (tablespaces != null
        && !tablespaces
            .groupsBehind(OpenSession.tablesOfThread().tables(TableUses.Kind.USES))
            .isEmpty()) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "a call with a request id cannot return rows if it uses a table in a tablespace")
          .withDetail("Its response would be stored outside the tablespace.");
    }
  }

  /// Returns null if the session has not used the catalog.
  private @Nullable Tablespaces tablespaces() {
    CatalogView catalog = session.engine().lastStatementServices().lastCatalogView();
    return catalog == null ? null : catalog.snapshot().tablespaces();
  }

  private void control(String text) {
    controlling = true;
    try {
      session.query(text, client);
    } finally {
      controlling = false;
    }
  }

  /// Returns whether the call has run a statement that can fail after it has committed a part.
  boolean mayHaveCommittedInSteps() {
    return commitsInSteps;
  }

  /// Describes an error that {@link #run} has thrown.
  SqlErrorDetail detail(SqlError error) {
    return Errors.brief(error, sql).toBuilder()
        .setStatement(request.getBatchCount() > 0 ? statement : 0)
        .build();
  }
}
