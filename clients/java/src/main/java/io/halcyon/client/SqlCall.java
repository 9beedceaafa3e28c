package io.halcyon.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Threads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The retry loop of one pooled SQL call. It runs on the caller's thread, or on a new one that
/// starts when the call's turn in the pool has come.
///
/// Used once. Any thread may call [#cancel] and [#withdraw].
final class SqlCall<T> {
  private static final Failure CANCELED = new Failure.Unavailable("the call was canceled");

  /// Where the calls of one view get their sessions.
  ///
  /// @param timeout bounds the wait for a session, and retrying
  record Source(Session session, SqlPool pool, SqlConnector connector, Duration timeout) {}

  private final Source source;
  private final Session session;
  private final SqlPool pool;
  private final SqlDeadline deadline;
  private final long until;
  private final boolean retriesConflicts;
  private final Function<SqlSession, T> work;

  private volatile SqlPool.@Nullable Waiter waiter;
  private volatile boolean repeatable = true;
  private volatile boolean canceled;

  @GuardedBy("this")
  private @Nullable SqlSession running;

  /// @param retriesConflicts whether `work` runs again after a serialization failure or deadlock
  SqlCall(
      Source source, SqlDeadline deadline, boolean retriesConflicts, Function<SqlSession, T> work) {
    this.source = source;
    this.session = source.session();
    this.pool = source.pool();
    this.deadline = deadline;
    this.until = afterTimeout();
    this.retriesConflicts = retriesConflicts;
    this.work = work;
  }

  private long afterTimeout() {
    return session.nowNanos() + source.timeout().toNanos();
  }

  T run() {
    session.requireMayBlock();
    return session.observers().run(CallObservers.Kind.SQL, () -> run(enqueue(until)));
  }

  /// Like [#run()], without blocking. Canceling the future cancels the call.
  CompletableFuture<T> start() {
    return session.observers().start(CallObservers.Kind.SQL, this::submit);
  }

  private CompletableFuture<T> submit() {
    CompletableFuture<T> future = new CompletableFuture<>();
    Runnable task = session.inCallersTrace(() -> runInto(future, Objects.requireNonNull(waiter)));
    HalcyonException refused = session.enter();
    if (refused != null) {
      return CompletableFuture.failedFuture(refused);
    }
    SqlPool.Waiter first = enqueue(until);
    CompletableFuture<?> turn = first.turn();
    if (!turn.isDone()) {
      session.within(Duration.ofNanos(until - session.nowNanos()), turn, () -> pool.expire(first));
    }
    var ignored =
        turn.thenRun(() -> Threads.start("halcyon-sql", task))
            .whenComplete((started, thrown) -> {
              if (thrown != null) {
                fail(future, Objects.requireNonNullElse(thrown.getCause(), thrown));
              }
            });
    cancelWith(future);
    return future;
  }

  private void cancelWith(CompletableFuture<T> future) {
    var ignored =
        future.whenComplete((result, thrown) -> {
          if (future.isCancelled()) {
            cancel();
          }
        });
  }

  private void runInto(CompletableFuture<T> future, SqlPool.Waiter first) {
    T result;
    try {
      result = run(first);
    } catch (Throwable thrown) {
      fail(future, thrown);
      return;
    }
    session.ended();
    future.complete(result);
  }

  private void fail(CompletableFuture<T> future, Throwable thrown) {
    session.ended();
    future.completeExceptionally(canceled ? new CancellationException() : thrown);
  }

  private SqlPool.Waiter enqueue(long waitUntil) {
    SqlPool.Waiter queued = pool.enqueue(source.connector(), waitUntil);
    waiter = queued;
    return queued;
  }

  private T run(SqlPool.Waiter first) {
    SqlPool.Waiter next = first;
    long connectUntil = until;
    for (int conflicts = 0; ; conflicts++) {
      try {
        return pooled(next, connectUntil);
      } catch (SqlException e) {
        if (!retriesConflicts || !e.isRetryable() || !pause(conflicts, until)) {
          throw e;
        }
      }
      connectUntil = deadline.isSet() ? until : afterTimeout();
      next = enqueue(connectUntil);
    }
  }

  /// Runs the work in a pooled session. Retries in another session if the first one closed or was
  /// refused before anything was applied.
  private T pooled(SqlPool.Waiter first, long firstUntil) {
    SqlPool.Waiter next = first;
    long connectUntil = firstUntil;
    for (int attempt = 0; ; attempt++) {
      SqlSession taken = pool.take(next, deadline);
      long commits = taken.commits();
      RuntimeException lost;
      try {
        begin(taken);
        return work.apply(taken);
      } catch (SqlException e) {
        if (!e.isRefusal() || !taken.failover().wasRefused() || taken.commits() != commits) {
          throw e;
        }
        lost = e;
      } catch (HalcyonException e) {
        if (taken.isClosed() && !canceled && !Thread.currentThread().isInterrupted()) {
          taken.failover().blameRouter();
        }
        boolean undone = taken.isClosed() && e.failure() instanceof Failure.Unavailable;
        if (!undone) {
          throw e;
        }
        lost = e;
      } finally {
        end();
        pool.putBack(taken);
      }
      if (attempt == 0 && !deadline.isSet()) {
        connectUntil = afterTimeout(); // a statement without a deadline may have outlasted it
      }
      if (!pause(attempt, connectUntil)) {
        throw session.isClosed() ? new HalcyonException(Session.CLOSED, lost) : lost;
      }
      next = enqueue(connectUntil);
    }
  }

  private synchronized void begin(SqlSession taken) {
    if (canceled) {
      throw new HalcyonException(CANCELED);
    }
    running = taken;
    taken.deadline(deadline);
    taken.failover().repeatableIf(() -> repeatable);
  }

  private synchronized void end() {
    running = null;
  }

  /// Backs off before a retry. Returns false if the call must not be retried.
  private boolean pause(int attempt, long retryUntil) {
    return repeatable && session.pause(session.retry().backoffNanos(attempt), retryUntil);
  }

  /// Prevents retries, because the application has seen a part of the result.
  void forbidRetries() {
    repeatable = false;
  }

  /// Ends the call's wait, or closes its session, whose statement the router then cancels.
  void cancel() {
    withdraw();
    synchronized (this) {
      if (running != null) {
        running.abort();
      }
    }
  }

  /// Ends the call's wait and its retries, but not work that has begun.
  void withdraw() {
    forbidRetries();
    synchronized (this) {
      canceled = true;
    }
    SqlPool.Waiter queued = waiter;
    if (queued != null) {
      pool.withdraw(queued, CANCELED);
    }
  }
}
