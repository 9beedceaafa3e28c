package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Write;
import io.halcyon.txnwire.LoadClass;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Limits the heap that the locks and intents of transactions use, over all shards that a node
/// leads (docs/internals/admission-control.md#large-transactions). Only requests for many keys are
/// rejected, so that small transactions proceed beside one that has used up the limit. Bulk work
/// leaves a tenth to the rest: routers mark large transactions as such, and all of a tenant that
/// holds many keys. Thread-safe.
public final class LockMemoryLimiter {
  /// Smaller requests are always admitted. This is about a hundred short keys.
  private static final long SMALL_BYTES = 100 * LockTable.LOCK_BYTES;

  private static final int HEAP_DIVISOR = 3;

  private final MemoryPool pool;

  public LockMemoryLimiter(long bytesMax) {
    this(new MemoryPool(bytesMax));
  }

  private LockMemoryLimiter(MemoryPool pool) {
    this.pool = pool;
  }

  public static LockMemoryLimiter ofHeap() {
    return new LockMemoryLimiter(MemoryPool.ofHeap(HEAP_DIVISOR));
  }

  /// Returns a reservation that a shard's leader keeps at the size of its locks and intents.
  MemoryReservation newReservation() {
    return pool.newReservation();
  }

  /// Returns why a request may not lock or write its keys; null if it may.
  @Nullable Failure check(Request request, LoadClass loadClass) {
    long wanted =
        switch (request) {
          case Request.Lock lock -> bytes(lock.keys(), key -> key);
          case Request.Prepare prepare -> bytes(prepare.writes(), Write::key);
          default -> 0;
        };
    long most =
        loadClass == LoadClass.BULK ? FairShare.unreserved(pool.bytesMax()) : pool.bytesMax();
    if (wanted < SMALL_BYTES || pool.bytes() + wanted <= most) {
      return null;
    }
    return new Failure.TxnTooLarge(
        ("open transactions have locked or written more keys than fit in the node's memory"
                + " limit of %d MiB: change fewer rows at once, or give the nodes more memory")
            .formatted(pool.bytesMax() >> 20));
  }

  private static <T> long bytes(List<T> parts, Function<T, Key> keyOf) {
    long bytes = 0;
    for (T part : parts) {
      bytes += LockTable.LOCK_BYTES + keyOf.apply(part).bytes().length;
    }
    return bytes;
  }
}
