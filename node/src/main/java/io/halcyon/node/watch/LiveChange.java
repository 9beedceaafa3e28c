package io.halcyon.node.watch;

import io.halcyon.raftstorage.engine.change.Change;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// An applied change. It is buffered and counted once, however many watches have yet to send it.
/// Thread-safe.
final class LiveChange {
  /// The total size of the changes that a node's watches buffer. Thread-safe.
  static final class Total {
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    Total(long bytesMax) {
      this.bytesMax = bytesMax;
    }

    boolean isExceeded() {
      return bytes.get() > bytesMax;
    }
  }

  final Change change;
  final Total total;
  private final AtomicInteger references = new AtomicInteger();

  /// @param entry positioned at a put or a deletion
  LiveChange(EntryReader entry, Total total) {
    boolean deleted = entry.kind() == EffectKind.DELETE;
    byte[] value =
        deleted
            ? new byte[0]
            : Arrays.copyOfRange(
                entry.buffer(), entry.valueOffset(), entry.valueOffset() + entry.valueLength());
    this.change =
        new Change(
            entry.key(), entry.timestamp(), deleted, deleted ? 0 : entry.expiresAtMillis(), value);
    this.total = total;
  }

  static int size(Change change) {
    return change.key().length + change.value().length + 64;
  }

  void retain() {
    if (references.getAndIncrement() == 0) {
      total.bytes.addAndGet(size(change));
    }
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      total.bytes.addAndGet(-size(change));
    }
  }
}
