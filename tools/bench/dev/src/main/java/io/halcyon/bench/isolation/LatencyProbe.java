package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Waits;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Repeats an operation on its own thread and records the longest latency. A failed operation is
/// retried, and its latency runs from the first attempt to the success, so failing fast hides no
/// outage. Thread-safe; the lock is this object.
final class LatencyProbe implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(20);

  interface Operation {
    void run() throws SQLException;
  }

  /// What happened between two calls of {@link #take}.
  ///
  /// @param longestMillis includes the age of an operation that has not succeeded yet
  record Window(double longestMillis, long completed, long errors, String lastError) {
    static final Window EMPTY = new Window(0, 0, 0, "");

    Window plus(Window other) {
      return new Window(
          Math.max(longestMillis, other.longestMillis),
          completed + other.completed,
          errors + other.errors,
          other.errors > 0 ? other.lastError : lastError);
    }

    String detail() {
      return completed
          + " operations"
          + (errors == 0 ? "" : ", " + errors + " errors: " + lastError);
    }
  }

  private final Operation operation;
  private final LongSupplier nanos;
  private volatile boolean closed;
  private Window window = Window.EMPTY;
  private boolean pending;
  private long pendingSinceNanos;

  LatencyProbe(Operation operation, LongSupplier nanos) {
    this.operation = operation;
    this.nanos = nanos;
  }

  static LatencyProbe start(Operation operation) {
    LatencyProbe probe = new LatencyProbe(operation, System::nanoTime);
    Thread.ofPlatform().daemon().name("latency-probe").start(probe::repeat);
    return probe;
  }

  private void repeat() {
    while (!closed) {
      attempt();
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  void attempt() {
    began();
    try {
      operation.run();
      succeeded();
    } catch (SQLException | RuntimeException e) {
      failed(e);
    }
  }

  private synchronized void began() {
    if (!pending) {
      pending = true;
      pendingSinceNanos = nanos.getAsLong();
    }
  }

  private synchronized void succeeded() {
    window = window.plus(new Window(pendingMillis(), 1, 0, ""));
    pending = false;
  }

  private synchronized void failed(Exception cause) {
    window = window.plus(new Window(0, 0, 1, String.valueOf(cause.getMessage())));
  }

  private double pendingMillis() {
    return pending ? (nanos.getAsLong() - pendingSinceNanos) / 1e6 : 0;
  }

  /// Returns the current window and starts a new one.
  synchronized Window take() {
    Window taken = window.plus(new Window(pendingMillis(), 0, 0, ""));
    window = Window.EMPTY;
    return taken;
  }

  /// As {@link #take}, after waiting for the operation in progress, so that its whole latency
  /// counts.
  Window takeAfterNextSuccess() throws InterruptedException {
    long before = completed();
    Waits.until(() -> completed() > before, Waits.TIMEOUT);
    return take();
  }

  private synchronized long completed() {
    return window.completed();
  }

  /// Does not wait for the operation in progress, which ends when its connection is closed.
  @Override
  public void close() {
    closed = true;
  }
}
