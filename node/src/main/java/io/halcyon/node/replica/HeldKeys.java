package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Bounds what the locks and intents of transactions take of a node's heap, over all shards that it
/// leads (docs/internals/admission-control.md#large-transactions). Only requests for many keys are
/// refused, so that small transactions go on beside one that has taken all. Thread-safe.
public final class HeldKeys {
  /// As much as a hundred short keys.
  private static final long SMALL_BYTES = 100 * LockTable.LOCK_BYTES;

  private static final int HEAP_PART = 3;

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  public HeldKeys(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public static HeldKeys ofHeap() {
    return new HeldKeys(Runtime.getRuntime().maxMemory() / HEAP_PART);
  }

  /// A shard holds so many bytes more; fewer, if negative.
  void changed(long by) {
    if (by != 0) {
      bytes.addAndGet(by);
    }
  }

  /// Returns why a request may not take its keys; null if it may.
  @Nullable Failure refusal(Request request) {
    long wanted =
        switch (request) {
          case Request.Lock lock -> bytes(lock.keys(), key -> key);
          case Request.Prepare prepare -> bytes(prepare.writes(), Write::key);
          default -> 0;
        };
    if (wanted < SMALL_BYTES || bytes.get() + wanted <= bytesMax) {
      return null;
    }
    return new Failure.TxnTooLarge(
        ("open transactions have locked or written more keys than fit in the node's memory"
                + " limit of %d MiB: change fewer rows at once, or give the nodes more memory")
            .formatted(bytesMax >> 20));
  }

  private static <T> long bytes(List<T> parts, Function<T, Key> keyOf) {
    long bytes = 0;
    for (T part : parts) {
      bytes += LockTable.LOCK_BYTES + keyOf.apply(part).bytes().length;
    }
    return bytes;
  }
}
