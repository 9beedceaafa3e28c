package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs SQL in PostgreSQL's dialect, over the client's connections.
///
/// ```java
/// SqlClient sql = client.sql();
/// sql.update("INSERT INTO users (id, name) VALUES ($1, $2)", 1, "Ada");
/// for (SqlRow row : sql.query("SELECT id, name FROM users ORDER BY id")) {
///   System.out.println(row.getLong("id") + " " + row.getString("name"));
/// }
/// long left = sql.transact(session -> {
///   session.update("UPDATE accounts SET balance = balance - 10 WHERE id = $1", 1);
///   return session.query("SELECT balance FROM accounts WHERE id = $1", 1).get(0).getLong(0);
/// });
/// ```
///
/// A failed statement throws {@link SqlException}. {@link HalcyonException} means that no router
/// was reachable in time, or that the connection broke and the statement may have been applied
/// (`Ambiguous`). If the statement cannot have been applied, the client retries it on another
/// router.
///
/// Each call borrows a pooled session, which is reset afterwards. The role, settings, temporary
/// tables, advisory locks and other session state therefore last only for that call. A transaction
/// cannot span calls either; use [#transact] or [#open]. If no session is free, calls wait in order
/// of arrival, and fail with `Overloaded` after the client's timeout; see [SqlPoolConfig].
///
/// A timeout that was set explicitly on the client is the deadline of each call. At the deadline,
/// the client cancels the statement. The call then fails with `DeadlineExceeded`, or with
/// `Ambiguous` if it may have written. The default timeout applies only to connecting and retrying.
///
/// Thread-safe.
public final class SqlClient {
  private static final String USE_INSTEAD =
      "; each call of SqlClient runs in a pooled session, so use transact(...), or open() for a"
          + " session of your own";

  private final Session session;

  /// Bounds connecting and retrying.
  private final Duration timeout;

  /// The deadline for statements, which each call starts separately.
  private final SqlDeadline limit;

  private final SqlConnector connector;
  private final SqlPool pool;

  /// @param timeoutWasSet whether the application set the timeout, which then also applies to
  ///   statements
  SqlClient(Session session, Duration timeout, boolean timeoutWasSet, SqlPoolConfig poolConfig) {
    this(
        session,
        timeout,
        timeoutWasSet ? SqlDeadline.eachWait(timeout) : SqlDeadline.NONE,
        SqlOptions.DEFAULT,
        new SqlPool(session, poolConfig));
  }

  private SqlClient(
      Session session, Duration timeout, SqlDeadline limit, SqlOptions options, SqlPool pool) {
    this.session = session;
    this.timeout = timeout;
    this.limit = limit;
    this.connector = new SqlConnector(session, options, false);
    this.pool = pool;
  }

  /// Returns a view that opens its sessions with different options.
  public SqlClient with(SqlOptions newOptions) {
    return new SqlClient(session, timeout, limit, newOptions, pool);
  }

  SqlClient withTimeout(Duration newTimeout) {
    return new SqlClient(
        session, newTimeout, SqlDeadline.eachWait(newTimeout), connector.options(), pool);
  }

  /// Returns a view whose statements have no client-side deadline, as with the default timeout. The
  /// client's timeout still applies to connecting and retrying.
  public SqlClient withoutDeadline() {
    return new SqlClient(session, timeout, SqlDeadline.NONE, connector.options(), pool);
  }

  /// Returns the asynchronous API, with this view's options and timeout.
  public AsyncSqlClient async() {
    return new AsyncSqlClient(session, this);
  }

  /// Opens a dedicated session, which the caller must close. Tries the routers in turn, within the
  /// client's timeout. The session is not part of the pool. At a connection limit it waits in order
  /// with pooled calls, and the pool's idle sessions make way for it.
  public SqlSession open() {
    return open(connector, limit);
  }

  private SqlSession open(SqlConnector through, SqlDeadline ofCalls) {
    session.requireMayBlock();
    SqlSession opened = pool.openDedicated(through, afterTimeout());
    opened.deadline(ofCalls);
    return opened;
  }

  long afterTimeout() {
    return session.nowNanos() + timeout.toNanos();
  }

  /// Listens to channels of this view's database, in a session of its own. The caller must close
  /// the listener. Blocks until a router listens.
  ///
  /// @param channels case-sensitive names, as for `pg_notify`
  /// @throws IllegalArgumentException if there is no channel, or a name is empty or too long
  /// @throws SqlException 0A000 if the router is of release 0.4.0 or older
  public SqlListener listen(String... channels) {
    Listening listening = listening(channels);
    SqlSession first = listening.subscribe(afterTimeout());
    SqlListener listener = new SqlListener(session, listening);
    session.listen(() -> listening.run(first, listener.handler()));
    return listener;
  }

  Listening listening(String[] channels) {
    SqlConnector through = new SqlConnector(session, connector.options(), true);
    return new Listening(
        session, () -> open(through, SqlDeadline.eachWait(timeout)), List.of(channels));
  }

  /// Returns an id for one call of [#update(SqlRequestId, String, Object...)] or its siblings. It
  /// is valid for the cluster's retry window from now.
  public SqlRequestId newRequestId() {
    return new SqlRequestId(session.separateRequestId());
  }

  /// Runs one statement at most once. If its answer is lost, the client asks again, on another
  /// router if necessary, and returns the stored result. The client's timeout bounds the whole
  /// call, even if it is the default.
  ///
  /// @return the row count
  /// @throws HalcyonException `Ambiguous` if the outcome is still unknown when the call ends. The
  ///   same call with the same id may then be repeated, also by another client
  /// @throws SqlException if the statement fails or could commit more than once; 55000 if the id
  ///   has expired, in which case an earlier call with it may have committed
  public long update(SqlRequestId id, String sql, @Nullable Object... parameters) {
    return awaitUnary(() -> unary().update(id, sql, parameters));
  }

  /// Like [#update(SqlRequestId, String, Object...)], for a statement that returns rows.
  public List<SqlRow> query(SqlRequestId id, String sql, @Nullable Object... parameters) {
    return awaitUnary(() -> unary().query(id, sql, parameters));
  }

  /// Like [#update(SqlRequestId, String, Object...)], for a batch in one transaction and one
  /// request.
  public long[] batch(SqlRequestId id, String sql, List<? extends List<?>> parameters) {
    return awaitUnary(() -> unary().batch(id, sql, parameters));
  }

  private <T> T awaitUnary(Supplier<CompletableFuture<T>> call) {
    session.requireMayBlock();
    return AsyncClient.await(session, call.get());
  }

  UnarySql unary() {
    return new UnarySql(session, connector.options(), timeout);
  }

  /// Runs a query and returns all its rows.
  ///
  /// @throws SqlException if the query fails, and in the cases listed for [#update(String,
  ///   Object...)]
  public List<SqlRow> query(String sql, @Nullable Object... parameters) {
    return statementCall(sql, each -> each.query(sql, parameters)).run();
  }

  /// Runs a query and returns all its rows as records; see [SqlRow#as]. Rows are mapped after the
  /// statement has committed, so use [#transact] if a failure to map them must undo its writes.
  public <T extends Record> List<T> query(
      Class<T> type, String sql, @Nullable Object... parameters) {
    return RecordMapper.of(type).mapAll(query(sql, parameters));
  }

  /// Runs all statements in `sql`.
  ///
  /// @return the row count of the first statement
  /// @throws SqlException 25P01 if `sql` continues or ends a transaction that it did not begin;
  ///   25001 if it leaves a transaction open, which is then rolled back
  public long update(String sql, @Nullable Object... parameters) {
    return statementCall(sql, each -> each.update(sql, parameters)).run();
  }

  /// Runs one statement once for each list of parameters, in order, with far fewer round trips than
  /// separate calls. All executions form one transaction, which is retried as by [#transact]. Rows
  /// that the statement returns are discarded.
  ///
  /// ```java
  /// sql.batch("INSERT INTO users VALUES ($1, $2)", List.of(List.of(1, "Ada"), List.of(2, "Grace")));
  /// ```
  ///
  /// @param parameters for each execution, the values that [SqlSession#execute] takes
  /// @return the row count of each execution
  /// @throws SqlException for the first execution that fails; see [SqlException#batchIndex]
  public long[] batch(String sql, List<? extends List<?>> parameters) {
    return parameters.isEmpty() ? new long[0] : batchCall(sql, parameters).run();
  }

  SqlCall<long[]> batchCall(String sql, List<? extends List<?>> parameters) {
    SqlBatch batch = new SqlBatch(parameters);
    return transactCall(each -> each.batch(sql, batch));
  }

  <T> SqlCall<T> statementCall(String sql, Function<SqlSession, T> call) {
    return selfContained(sql, limit.started(), call);
  }

  /// Like [#statementCall], with a deadline for each wait instead of the whole call.
  <T> SqlCall<T> streamingCall(String sql, Function<SqlSession, T> call) {
    return selfContained(sql, limit, call);
  }

  private <T> SqlCall<T> selfContained(
      String sql, SqlDeadline deadline, Function<SqlSession, T> call) {
    if (SqlText.needsOpenTransaction(sql)) {
      throw SqlException.of(
          SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress" + USE_INSTEAD);
    }
    return new SqlCall<>(
        source(),
        deadline,
        false,
        each -> {
          each.resetAfterNext();
          T result = call.apply(each);
          if (each.transaction() != SqlSession.Transaction.NONE) {
            throw SqlException.of(
                SqlState.ACTIVE_SQL_TRANSACTION,
                "the text left a transaction open, which was rolled back" + USE_INSTEAD);
          }
          return result;
        });
  }

  /// Runs a transaction with automatic retries. It has the session's default isolation level, which
  /// is serializable unless the cluster, database, role or options choose another.
  ///
  /// The client runs the body again after a serialization failure or deadlock, or if the router
  /// becomes unavailable before the commit. It retries with jittered backoff, within the client's
  /// timeout. The body must therefore have no side effects outside its session, and must let
  /// `SqlException` propagate. If the body throws any other exception, the client rolls back and
  /// rethrows it.
  ///
  /// A body that ends the transaction itself is not retried. The session cannot be used after the
  /// body.
  ///
  /// @return the body's result in the attempt that committed
  /// @throws HalcyonException with `Ambiguous` if the connection broke during the commit, or if the
  ///   body failed in a retryable way after it ended the transaction itself
  public <T> T transact(Function<SqlSession, T> body) {
    return transactCall(body).run();
  }

  <T> SqlCall<T> transactCall(Function<SqlSession, T> body) {
    SqlDeadline deadline = limit.started();
    return new SqlCall<>(source(), deadline, true, each -> attempt(each, deadline, body));
  }

  private SqlCall.Source source() {
    return new SqlCall.Source(session, pool, connector, timeout);
  }

  private static <T> T attempt(
      SqlSession each, SqlDeadline deadline, Function<SqlSession, T> body) {
    each.begin(deadline);
    long commits = each.commits();
    try {
      T result = body.apply(each);
      each.commitAndReset();
      return result;
    } catch (SqlException e) {
      throw e.isRetryable() && each.commits() != commits ? partlyCommitted(e) : e;
    } catch (HalcyonException e) {
      throw each.commits() != commits ? partlyCommitted(e) : e;
    }
  }

  /// Running the body again would repeat what it has committed.
  private static HalcyonException partlyCommitted(RuntimeException cause) {
    return new HalcyonException(
        new Failure.Ambiguous(
            "the body of transact ended its transaction itself and then failed, so it is not"
                + " retried; use open() to control transactions: "
                + cause.getMessage()),
        cause);
  }

  SqlPool pool() {
    return pool;
  }

  /// Closes the idle sessions, and fails the calls that wait for a session.
  void close() {
    pool.close();
  }
}
