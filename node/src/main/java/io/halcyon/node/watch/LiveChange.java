package io.halcyon.node.watch;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.raftstorage.engine.change.Change;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/// An applied change. It is buffered and counted once, however many watches have yet to send it.
/// Thread-safe.
final class LiveChange {
  final Change change;
  final MemoryPool pool;
  private final AtomicInteger references = new AtomicInteger();

  /// @param entry positioned at a put or a deletion
  /// @param pool counts the changes that all of a node's watches buffer
  LiveChange(EntryReader entry, MemoryPool pool) {
    boolean deleted = entry.kind() == EffectKind.DELETE;
    byte[] value =
        deleted
            ? new byte[0]
            : Arrays.copyOfRange(
                entry.buffer(), entry.valueOffset(), entry.valueOffset() + entry.valueLength());
    this.change =
        new Change(
            entry.key(), entry.timestamp(), deleted, deleted ? 0 : entry.expiresAtMillis(), value);
    this.pool = pool;
  }

  static int size(Change change) {
    return change.key().length + change.value().length + 64;
  }

  void retain() {
    if (references.getAndIncrement() == 0) {
      pool.forceReserve(size(change));
    }
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      pool.release(size(change));
    }
  }
}
