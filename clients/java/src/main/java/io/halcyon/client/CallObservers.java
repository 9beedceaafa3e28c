package io.halcyon.client;

import io.halcyon.core.hlc.SystemClock;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reports the duration and outcome of a client's calls, retries included. Without an observer it
/// measures nothing. Thread-safe.
final class CallObservers {
  enum Kind {
    KV,
    TRANSACTION,
    SQL
  }

  interface Observer {
    /// May run on an event loop.
    ///
    /// @param thrown null if the call succeeded
    void onCall(Kind kind, long nanos, @Nullable Throwable thrown);
  }

  private final Set<Observer> observers = new CopyOnWriteArraySet<>();

  /// Does nothing if an equal observer is present.
  void add(Observer observer) {
    observers.add(observer);
  }

  <T> T run(Kind kind, Supplier<T> call) {
    if (observers.isEmpty()) {
      return call.get();
    }
    long began = SystemClock.INSTANCE.monotonicNanos();
    T result;
    try {
      result = call.get();
    } catch (RuntimeException e) {
      report(kind, began, e);
      throw e;
    }
    report(kind, began, null);
    return result;
  }

  /// Returns the call's own future, so that canceling it reaches the call.
  <T> CompletableFuture<T> start(Kind kind, Supplier<CompletableFuture<T>> call) {
    if (observers.isEmpty()) {
      return call.get();
    }
    long began = SystemClock.INSTANCE.monotonicNanos();
    CompletableFuture<T> future = call.get();
    var ignored = future.whenComplete((result, thrown) -> report(kind, began, thrown));
    return future;
  }

  private void report(Kind kind, long began, @Nullable Throwable thrown) {
    long nanos = SystemClock.INSTANCE.monotonicNanos() - began;
    observers.forEach(observer -> observer.onCall(kind, nanos, thrown));
  }
}
