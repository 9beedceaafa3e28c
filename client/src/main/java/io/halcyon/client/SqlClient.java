package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// SQL: PostgreSQL's dialect, on sessions of the same client.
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
/// Statements that fail throw {@link SqlException}; {@link HalcyonException} says that no router
/// could be reached in time, or that one was lost and may have done what it was told (`Ambiguous`).
/// What it cannot have done is asked of another.
///
/// Each call borrows a pooled session, which is reset afterwards: a role, settings, temporary
/// tables, advisory locks and other session state last only for that call. A transaction cannot
/// span calls either; use [#transact] or [#open].
///
/// A timeout that was set on the client is the deadline of each call. The statement is then
/// canceled, and the call fails with `DeadlineExceeded`, or with `Ambiguous` if it may have
/// written. The default timeout bounds only connecting and retrying.
///
/// Thread-safe.
public final class SqlClient {
  private static final String USE_INSTEAD =
      "; each call of SqlClient runs in a pooled session, so use transact(...), or open() for a"
          + " session of your own";

  private final Session session;

  /// Bounds connecting and retrying.
  private final Duration timeout;

  /// Bounds statements; not started.
  private final SqlDeadline limit;

  private final SqlOptions options;
  private final SqlPool pool;
  private final AtomicInteger router;

  /// @param timeoutWasSet whether the application chose the timeout, which then ends statements too
  SqlClient(Session session, Duration timeout, boolean timeoutWasSet) {
    this(
        session,
        timeout,
        timeoutWasSet ? SqlDeadline.eachWait(timeout) : SqlDeadline.NONE,
        SqlOptions.DEFAULT,
        new SqlPool());
  }

  private SqlClient(
      Session session, Duration timeout, SqlDeadline limit, SqlOptions options, SqlPool pool) {
    this.session = session;
    this.timeout = timeout;
    this.limit = limit;
    this.options = options;
    this.pool = pool;
    this.router = new AtomicInteger(session.anyRouter());
  }

  /// Returns SQL whose sessions begin with other options.
  public SqlClient with(SqlOptions newOptions) {
    return new SqlClient(session, timeout, limit, newOptions, pool);
  }

  SqlClient withTimeout(Duration newTimeout) {
    return new SqlClient(session, newTimeout, SqlDeadline.eachWait(newTimeout), options, pool);
  }

  /// Returns SQL whose statements may run for any time, as under the default timeout. The client's
  /// timeout still bounds connecting and retrying.
  public SqlClient withoutDeadline() {
    return new SqlClient(session, timeout, SqlDeadline.NONE, options, pool);
  }

  /// Opens a session, to be closed by the caller; tries one router after another, within the
  /// client's timeout.
  public SqlSession open() {
    return open(session.nowNanos() + timeout.toNanos());
  }

  private SqlSession open(long until) {
    for (int attempt = 0; ; attempt++) {
      if (session.isClosed()) {
        throw new HalcyonException(Session.CLOSED);
      }
      int tried = router.get();
      SqlSession opened = new SqlSession(session.sql().open(tried), options, session::traceparent);
      boolean usable = false;
      try {
        var timer =
            session.later(Duration.ofNanos(Math.max(1, until - session.nowNanos())), opened::close);
        try {
          opened.open();
        } finally {
          timer.cancel(false);
        }
        opened.deadline(limit);
        usable = true;
        return opened;
      } catch (HalcyonException e) {
        pauseOrGiveUp(e, tried, attempt, until);
      } finally {
        if (!usable) {
          opened.close();
        }
      }
    }
  }

  private void pauseOrGiveUp(HalcyonException failed, int tried, int attempt, long until) {
    boolean passes =
        failed.failure() instanceof Failure.Unavailable
            || failed.failure() instanceof Failure.Overloaded
            || failed.failure() instanceof Failure.DeadlineExceeded;
    int routers = session.sql().routers();
    router.compareAndSet(tried, (tried + 1) % routers);
    // All routers are asked before the first pause.
    long pause = attempt + 1 < routers ? 0 : session.jittered(session.retry().pauseNanos(attempt));
    if (!passes || session.nowNanos() + pause - until >= 0 || !session.pause(pause)) {
      throw failed;
    }
  }

  /// Runs a query, and returns all its rows.
  ///
  /// @throws SqlException also as [#update] does
  public List<SqlRow> query(String sql, @Nullable Object... parameters) {
    return selfContained(sql, each -> each.query(sql, parameters));
  }

  /// Runs a text to its end.
  ///
  /// @return how many rows its first statement has changed
  /// @throws SqlException 25P01 if the text continues or ends a transaction that it did not begin;
  ///   25001 if it leaves a transaction open, which is rolled back
  public long update(String sql, @Nullable Object... parameters) {
    return selfContained(sql, each -> each.update(sql, parameters));
  }

  private <T> T selfContained(String sql, Function<SqlSession, T> call) {
    if (SqlText.needsOpenTransaction(sql)) {
      throw SqlException.of("25P01", "there is no transaction in progress" + USE_INSTEAD);
    }
    return pooled(
        limit.started(),
        session.nowNanos() + timeout.toNanos(),
        each -> {
          each.resetAfterNext();
          T result = call.apply(each);
          if (each.transaction() != SqlSession.Transaction.NONE) {
            throw SqlException.of(
                "25001", "the text left a transaction open, which was rolled back" + USE_INSTEAD);
          }
          return result;
        });
  }

  /// Runs a transaction: serializable unless it says otherwise.
  ///
  /// The body is run again when the transaction loses to another or its router is lost before the
  /// commit, with jittered pauses and within the client's timeout; so it must have no effects but
  /// through its session, and must let `SqlException` pass. An exception rolls back, and is thrown.
  /// A result that is closed before its end is cancelled, which fails the transaction (57014). A
  /// body that ends the transaction itself is not run again.
  ///
  /// @return what the body returned in the attempt that took effect
  /// @throws HalcyonException `Ambiguous` if the router was lost while it committed
  public <T> T transact(Function<SqlSession, T> body) {
    SqlDeadline deadline = limit.started();
    long until = session.nowNanos() + timeout.toNanos();
    for (int attempt = 0; ; attempt++) {
      try {
        return pooled(
            deadline,
            deadline.isSet() ? until : session.nowNanos() + timeout.toNanos(),
            each -> attempt(each, body));
      } catch (SqlException e) {
        if (!e.isRetryable() || !pause(attempt, until)) {
          throw e;
        }
      }
    }
  }

  private static <T> T attempt(SqlSession each, Function<SqlSession, T> body) {
    each.update("BEGIN");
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

  /// Does work in a pooled session; again in another, if that one has ended and nothing was done.
  ///
  /// @param until when to stop connecting and retrying
  private <T> T pooled(SqlDeadline deadline, long until, Function<SqlSession, T> work) {
    for (int attempt = 0; ; attempt++) {
      SqlSession taken = pool.take(options, deadline);
      if (taken == null) {
        deadline.requireTimeLeft();
        taken = open(until);
      }
      try {
        taken.deadline(deadline);
        return work.apply(taken);
      } catch (HalcyonException e) {
        boolean undone = taken.isClosed() && e.failure() instanceof Failure.Unavailable;
        if (!undone || !pause(attempt, until)) {
          throw e;
        }
      } finally {
        pool.putBack(taken);
      }
    }
  }

  /// Waits before another attempt; returns false if there is to be none.
  private boolean pause(int attempt, long until) {
    long pause = session.jittered(session.retry().pauseNanos(attempt));
    return session.nowNanos() + pause - until < 0 && session.pause(pause);
  }

  /// Closes the sessions that nobody uses.
  void close() {
    pool.close();
  }
}
