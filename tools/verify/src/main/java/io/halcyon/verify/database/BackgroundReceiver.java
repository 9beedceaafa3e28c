package io.halcyon.verify.database;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.verify.database.Streams.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a stream of the Java client on its own thread, as an application does. The client
/// reconnects only while a thread waits for the stream, which must not depend on the workload's
/// rate.
final class BackgroundReceiver implements Streams.Receiver {
  private static final int BUFFERED_MAX = 100_000;

  private final BlockingQueue<Long> values = new LinkedBlockingQueue<>(BUFFERED_MAX);
  private final Thread thread;
  private volatile @Nullable Failure failure;

  /// @param next waits for the stream's next values, and returns none once it is closed
  /// @param close releases the stream; it runs on the receiver's thread
  BackgroundReceiver(Supplier<List<Long>> next, BooleanSupplier isClosed, Runnable close) {
    thread =
        Thread.ofVirtual()
            .name("verify-stream")
            .uncaughtExceptionHandler((_, bug) -> failure = new Failure.Internal(bug.toString()))
            .start(() -> receive(next, isClosed, close));
  }

  private void receive(Supplier<List<Long>> next, BooleanSupplier isClosed, Runnable close) {
    try {
      while (!isClosed.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
        for (long value : next.get()) {
          values.put(value);
        }
      }
      failure = new Failure.Internal("the stream closed without an error");
    } catch (HalcyonException e) {
      failure = e.failure();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      // A pending interrupt would cut the release short.
      var _ = Thread.interrupted();
      close.run();
    }
  }

  @Override
  public Delivery poll() {
    // Read first, so that no value that preceded the failure is left behind.
    Optional<Failure> ended = Optional.ofNullable(failure);
    List<Long> received = new ArrayList<>();
    values.drainTo(received);
    return new Delivery(received, ended);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
