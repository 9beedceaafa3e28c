package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a query for one subscriber. The call's thread reads a row ahead and then waits for
/// demand, so the session's flow control holds the router back.
///
/// Signals are serial, because the call starts after `onSubscribe` has returned, and its outcome
/// follows its last row. Thread-safe.
final class SqlSubscription<T> implements Flow.Subscription {
  /// How often a wait for demand checks whether the client has been closed.
  private static final long CLOSE_CHECK_MILLIS = 500;

  private final Session session;
  private final Flow.Subscriber<? super T> subscriber;
  private final Function<SqlRow, T> mapper;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  private long demand; // guarded by the lock
  private volatile boolean stopped;
  private volatile boolean canceled;
  private volatile @Nullable IllegalArgumentException misuse;
  private volatile @Nullable SqlCall<?> call;
  private volatile @Nullable SqlResult reading;

  SqlSubscription(
      Session session, Flow.Subscriber<? super T> subscriber, Function<SqlRow, T> mapper) {
    this.session = session;
    this.subscriber = Objects.requireNonNull(subscriber);
    this.mapper = mapper;
  }

  /// @param query returns the call that passes its result to [#deliver]
  void start(Supplier<SqlCall<?>> query) {
    subscriber.onSubscribe(this);
    CompletableFuture<?> outcome;
    try {
      SqlCall<?> made = query.get();
      call = made;
      outcome = stopped ? CompletableFuture.completedFuture(null) : made.start();
    } catch (RuntimeException e) {
      outcome = CompletableFuture.failedFuture(e);
    }
    var ignored = outcome.whenComplete((result, thrown) -> finish(thrown));
  }

  /// Passes the rows of the first statement to the subscriber, and waits for the other statements.
  ///
  /// @return the number of rows
  long deliver(SqlResult result) {
    long rows = 0;
    reading = result;
    try (result) {
      if (stopped) {
        throw new CancellationException();
      }
      for (SqlRow row = result.next(); row != null; row = result.next()) {
        T item = mapper.apply(row);
        awaitDemand();
        if (rows++ == 0) {
          Objects.requireNonNull(call).forbidRetries();
        }
        subscriber.onNext(item);
      }
      result.finish();
    } finally {
      reading = null;
    }
    return rows;
  }

  private void awaitDemand() {
    lock.lock();
    try {
      while (demand == 0 && !stopped && !session.isClosed()) {
        var ignored = changed.await(CLOSE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
      }
      if (stopped) {
        throw new CancellationException();
      }
      if (session.isClosed()) {
        throw new HalcyonException(Session.CLOSED);
      }
      demand--;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(
          new Failure.Unavailable("interrupted while waiting for demand"), e);
    } finally {
      lock.unlock();
    }
  }

  private void finish(@Nullable Throwable thrown) {
    Throwable failure = misuse == null ? thrown : misuse;
    if (canceled) {
      return;
    }
    if (failure == null) {
      subscriber.onComplete();
    } else {
      subscriber.onError(failure);
    }
  }

  @Override
  public void request(long rows) {
    if (rows <= 0) {
      misuse = new IllegalArgumentException("a request must be positive: " + rows);
      stop();
    } else {
      addDemand(rows);
    }
  }

  private void addDemand(long rows) {
    lock.lock();
    try {
      demand = demand + rows < 0 ? Long.MAX_VALUE : demand + rows;
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void cancel() {
    canceled = true;
    stop();
  }

  /// Closes the result as [SqlResult#close] does, on the call's thread.
  private void stop() {
    stopped = true;
    SqlCall<?> running = call;
    if (running != null) {
      running.withdraw();
    }
    SqlResult result = reading;
    if (result != null) {
      result.markUnread();
    }
    addDemand(0); // wakes the call's thread
  }
}
