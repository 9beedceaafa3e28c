package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the calls in progress in the native library, so that a store is not freed while in use.
/// Also records the first fatal failure, after which all calls are rejected.
///
/// Thread-safe. Costs two atomic additions per operation.
public final class StoreGate {
  private static final long CLOSED = Long.MIN_VALUE / 2;

  private final AtomicLong users = new AtomicLong();
  private final AtomicReference<@Nullable Failure> fatal = new AtomicReference<>();
  private final CountDownLatch drained = new CountDownLatch(1);

  /// Enters the gate. Each successful call must be paired with one {@link #leave}.
  ///
  /// @throws HalcyonException if the store is closed or has failed; the caller is then not inside
  public void enter() {
    if (users.incrementAndGet() <= 0) {
      leave();
      throw new HalcyonException(new Failure.Unavailable("the replica's store is closed"));
    }
    Failure failure = fatal.get();
    if (failure != null) {
      leave();
      throw new HalcyonException(failure);
    }
  }

  public void leave() {
    if (users.decrementAndGet() == CLOSED) {
      drained.countDown();
    }
  }

  /// Runs a call inside the gate. Fails as {@link #enter} does.
  public <T extends @Nullable Object> T call(Supplier<T> call) {
    enter();
    try {
      return call.get();
    } finally {
      leave();
    }
  }

  /// Rejects all further calls. Only the first failure is reported.
  public void fail(Failure failure) {
    fatal.compareAndSet(null, failure);
  }

  public @Nullable Failure failure() {
    return fatal.get();
  }

  /// Rejects new calls and waits for those in progress. Returns false if the gate was already
  /// closed.
  boolean close() {
    long before = users.getAndUpdate(n -> n < 0 ? n : n + CLOSED);
    if (before < 0) {
      return false;
    }
    boolean interrupted = false;
    while (before > 0 && drained.getCount() > 0) {
      try {
        drained.await();
      } catch (InterruptedException e) {
        // Keep waiting: freeing the store during a read would crash the process.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return true;
  }
}
