package io.halcyon.node.rebalance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Bounds the pages of records that a shard replicates while the next page is read. Every method
/// throws `HalcyonException` if a page was not written, or may not have been. Not thread-safe.
final class RecordWrites {
  private static final int IN_FLIGHT_MAX = 3;
  private static final int TIMEOUT_SECONDS = 10;

  private final ShardId shard;
  private final Deque<CompletableFuture<Boolean>> inFlight = new ArrayDeque<>();

  RecordWrites(ShardId shard) {
    this.shard = shard;
  }

  /// Waits for the oldest write if too many are in flight.
  void add(CompletableFuture<Boolean> write) {
    inFlight.add(write);
    if (inFlight.size() > IN_FLIGHT_MAX) {
      await(shard, inFlight.remove());
    }
  }

  void awaitAll() {
    while (!inFlight.isEmpty()) {
      await(shard, inFlight.remove());
    }
  }

  static void await(ShardId shard, CompletableFuture<Boolean> write) {
    boolean written;
    try {
      written = write.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    } catch (ExecutionException | TimeoutException e) {
      throw new HalcyonException(new Failure.Ambiguous("moved records were not written in time"));
    }
    if (!written) {
      throw new HalcyonException(
          new Failure.Unavailable("shard " + shard + " does not take these records now"));
    }
  }
}
