package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Keeps new transactions from taking some {@linkplain MetadataLocks metadata locks}, for a bounded
/// time. No catalog lease may be valid meanwhile.
///
/// A request for an exclusive lock does that from the moment at which it is queued, whether or not
/// it is ever granted. Another thread withdraws all requests after three quarters of the limit,
/// whatever the owner is waiting for, which leaves a quarter for a commit.
public final class MovePause implements AutoCloseable {
  /// @param granted the outcome of the request, whose thread owns `holder` until then
  private record Request(StorageTransaction holder, CompletableFuture<Boolean> granted) {}

  private final Storage storage;
  private final Duration limit;
  private final CountDownLatch closed = new CountDownLatch(1);

  // Guarded by this. The newest request is first.
  private final Deque<Request> requests = new ArrayDeque<>();
  private boolean expired;
  private boolean kept;

  private MovePause(Storage storage, Duration limit) {
    this.storage = storage;
    this.limit = limit;
  }

  /// @param limit how long new transactions may wait
  public static MovePause begin(Storage storage, Duration limit) {
    MovePause pause = new MovePause(storage, limit);
    Thread.ofVirtual().name("halcyon-sql-move-pause").start(pause::expireIfDue);
    return pause;
  }

  public Duration limit() {
    return limit;
  }

  /// Makes new transactions wait for a lock, and returns whether its holders have ended in time.
  /// The new ones keep waiting in either case.
  public boolean block(int lockId, Duration wait) {
    try {
      return request(lockId)
          .copy()
          .completeOnTimeout(false, wait.toNanos(), TimeUnit.NANOSECONDS)
          .join();
    } catch (CompletionException e) {
      if (hasExpired()) {
        // The timer has cancelled the request.
        return false;
      }
      throw e.getCause() instanceof HalcyonException failure ? failure : e;
    }
  }

  private synchronized CompletableFuture<Boolean> request(int lockId) {
    if (expired) {
      return CompletableFuture.completedFuture(false);
    }
    // One request keeps its place in the queue; repeated ones would let new transactions overtake.
    StorageTransaction holder = storage.beginLockHolder(limit);
    byte[] key = LeaseStore.metadataLockKey(lockId);
    CompletableFuture<Boolean> granted =
        CompletableFuture.supplyAsync(
            () -> MetadataLocks.await(holder, key, LockStrength.UPDATE),
            Thread::startVirtualThread);
    requests.push(new Request(holder, granted));
    return granted;
  }

  private void expireIfDue() {
    try {
      if (!closed.await(limit.toNanos() / 4 * 3, TimeUnit.NANOSECONDS)) {
        expire();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void expire() {
    if (!kept) {
      expired = true;
      withdraw();
    }
  }

  private synchronized boolean hasExpired() {
    return expired;
  }

  /// Keeps the requests until {@link #close}. Returns false if they have already been withdrawn.
  public synchronized boolean holdUntilClosed() {
    kept = !expired;
    return kept;
  }

  private synchronized void withdraw() {
    for (Request request = requests.poll(); request != null; request = requests.poll()) {
      if (!request.granted().isDone()) {
        request.holder().cancel();
        // The outcome of a cancelled request says nothing.
        var _ = request.granted().exceptionally(_ -> false).join();
      }
      request.holder().rollback();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    withdraw();
  }
}
