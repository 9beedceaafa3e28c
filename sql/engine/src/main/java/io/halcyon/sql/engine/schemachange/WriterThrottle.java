package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier;
import io.halcyon.sql.engine.lock.MovePause;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Slows the writers of a table whose copy they outrun: another thread makes new ones wait in one
/// {@link MovePause} after the other, and lets them through in between. The pauses get longer until
/// it is closed, because a transaction may write any amount once it is through.
///
/// Owned by the job's thread.
final class WriterThrottle implements AutoCloseable {
  /// Long enough for each waiting transaction to ask for its locks again.
  private static final Duration GAP = Duration.ofMillis(250);

  /// The lengths of the successive pauses, as multiples of the first. The last one repeats.
  private static final List<Integer> LENGTHS =
      List.of(1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 4, 4, 4, 8, 8, 16, 16, 30);

  private final Storage storage;
  private final Supplier<SchemaChangeBarrier> barriers;
  private final List<Integer> locks;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final Duration firstLimit;
  private @Nullable CompletableFuture<?> pausing;

  /// @param locks the metadata locks that the writers need
  WriterThrottle(
      Storage storage,
      Supplier<SchemaChangeBarrier> barriers,
      List<Integer> locks,
      Duration firstLimit) {
    this.firstLimit = firstLimit;
    this.storage = storage;
    this.barriers = barriers;
    this.locks = locks;
  }

  /// Does nothing if it has been started.
  ///
  /// @throws HalcyonException if a pause has failed
  void start() {
    if (pausing == null) {
      pausing = CompletableFuture.runAsync(this::pauseUntilClosed, Thread::startVirtualThread);
    } else if (pausing.isDone()) {
      join(pausing);
    }
  }

  boolean isStarted() {
    return pausing != null;
  }

  private void pauseUntilClosed() {
    try (SchemaChangeBarrier barrier = barriers.get()) {
      int count = 0;
      do {
        Duration limit =
            firstLimit.multipliedBy(LENGTHS.get(Math.min(count++, LENGTHS.size() - 1)));
        barrier.fenceAndAwaitLeases(Duration.ZERO);
        try (MovePause pause = MovePause.begin(storage, limit)) {
          for (int lock : locks) {
            // The queued request is enough; open transactions go on.
            var _ = pause.block(lock, Duration.ZERO);
          }
          var _ = isClosedWithin(limit.multipliedBy(3).dividedBy(4));
        }
      } while (!isClosedWithin(GAP));
    }
  }

  private boolean isClosedWithin(Duration time) {
    return closed.copy().completeOnTimeout(false, time.toNanos(), TimeUnit.NANOSECONDS).join();
  }

  private static void join(CompletableFuture<?> pausing) {
    try {
      pausing.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof HalcyonException failure ? failure : e;
    }
  }

  @Override
  public void close() {
    closed.complete(true);
    if (pausing != null) {
      join(pausing);
    }
  }
}
