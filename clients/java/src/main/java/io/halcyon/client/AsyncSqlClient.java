package io.halcyon.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The calls of a [SqlClient], without blocking. They share its options, timeout, retries and
/// session pool, and a future fails with what the blocking call would throw. Concurrent calls run
/// in different sessions, in no particular order.
///
/// A call that waits for a session needs no thread. One that has a session gets a thread: a virtual
/// one on Java 21 and later. Callbacks may also run on the client's network thread, so they must
/// not block. Parameters are copied before a method returns. Calls beyond the client's
/// `outstandingMax` fail with `Overloaded`.
///
/// Canceling a returned future ends the call's wait, or cancels its statement. As that does not
/// wait for the router, a write may still commit.
///
/// Thread-safe.
public final class AsyncSqlClient {
  private final Session session;
  private final SqlClient blocking;

  AsyncSqlClient(Session session, SqlClient blocking) {
    this.session = session;
    this.blocking = blocking;
  }

  /// See [SqlClient#query(String, Object...)].
  public CompletableFuture<List<SqlRow>> query(String sql, @Nullable Object... parameters) {
    return start(sql, parameters, (each, values) -> each.query(sql, values));
  }

  /// See [SqlClient#query(Class, String, Object...)].
  public <T extends Record> CompletableFuture<List<T>> query(
      Class<T> type, String sql, @Nullable Object... parameters) {
    return start(sql, parameters, (each, values) -> each.query(type, sql, values));
  }

  /// See [SqlClient#update(String, Object...)].
  public CompletableFuture<Long> update(String sql, @Nullable Object... parameters) {
    return start(sql, parameters, (each, values) -> each.update(sql, values));
  }

  /// See [SqlClient#batch(String, List)].
  public CompletableFuture<long[]> batch(String sql, List<? extends List<?>> parameters) {
    return parameters.isEmpty()
        ? CompletableFuture.completedFuture(new long[0])
        : start(() -> blocking.batchCall(sql, parameters));
  }

  /// See [SqlClient#query(SqlRequestId, String, Object...)]. Calls with an id need no thread, and
  /// canceling one only ends its retries.
  public CompletableFuture<List<SqlRow>> query(
      SqlRequestId id, String sql, @Nullable Object... parameters) {
    return orFailed(() -> blocking.unary().query(id, sql, parameters));
  }

  /// See [SqlClient#update(SqlRequestId, String, Object...)].
  public CompletableFuture<Long> update(
      SqlRequestId id, String sql, @Nullable Object... parameters) {
    return orFailed(() -> blocking.unary().update(id, sql, parameters));
  }

  /// See [SqlClient#batch(SqlRequestId, String, List)].
  public CompletableFuture<long[]> batch(
      SqlRequestId id, String sql, List<? extends List<?>> parameters) {
    return orFailed(() -> blocking.unary().batch(id, sql, parameters));
  }

  /// Like [SqlClient#listen], but passes the events to a handler. The future completes once a
  /// router listens, and the caller must close its result. Canceling the future stops listening.
  public CompletableFuture<Listening> listen(ListenHandler handler, String... channels) {
    return orFailed(() -> {
      Listening listening = blocking.listening(channels);
      long until = blocking.afterTimeout();
      CompletableFuture<Listening> future = new CompletableFuture<>();
      session.listen(() -> listening.subscribeAndRun(until, future, handler));
      return future;
    });
  }

  /// See [SqlClient#transact]. The body runs on the call's own thread, and may block.
  public <T> CompletableFuture<T> transact(Function<SqlSession, T> body) {
    return start(() -> blocking.transactCall(body));
  }

  /// Returns a publisher that runs the query for each subscriber, and sends rows only on demand.
  /// The router pauses the query while the subscriber lags behind.
  ///
  /// A subscription holds a pooled session until it ends or is canceled. `onNext` runs on the
  /// call's own thread and may block. A timeout that was set explicitly bounds each wait for rows.
  /// The query is retried only until its first row is delivered, so no row arrives twice. Canceling
  /// a subscription is like [closing a result][SqlResult#close]: a statement that has begun and may
  /// write runs to its end.
  ///
  /// @throws IllegalArgumentException if a parameter's class has no SQL type
  /// @throws SqlException 22021 if a parameter has an invalid character
  public Flow.Publisher<SqlRow> stream(String sql, @Nullable Object... parameters) {
    return publisher(Function.identity(), sql, parameters);
  }

  /// Like [#stream(String, Object...)], with each row as a record; see [SqlRow#as].
  public <T extends Record> Flow.Publisher<T> stream(
      Class<T> type, String sql, @Nullable Object... parameters) {
    return publisher(RecordMapper.of(type)::map, sql, parameters);
  }

  private <T> Flow.Publisher<T> publisher(
      Function<SqlRow, T> mapper, String sql, @Nullable Object[] parameters) {
    Object[] values = SqlParameters.encoded(parameters);
    return subscriber -> {
      SqlSubscription<T> subscription = new SqlSubscription<>(session, subscriber, mapper);
      subscription.start(() ->
          blocking.streamingCall(sql, each -> subscription.deliver(each.execute(sql, values))));
    };
  }

  private <T> CompletableFuture<T> start(
      String sql, @Nullable Object[] parameters, BiFunction<SqlSession, Object[], T> statement) {
    return start(() -> {
      Object[] values = SqlParameters.encoded(parameters);
      return blocking.statementCall(sql, each -> statement.apply(each, values));
    });
  }

  private static <T> CompletableFuture<T> start(Supplier<SqlCall<T>> call) {
    return orFailed(() -> call.get().start());
  }

  private static <T> CompletableFuture<T> orFailed(Supplier<CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (SqlException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
