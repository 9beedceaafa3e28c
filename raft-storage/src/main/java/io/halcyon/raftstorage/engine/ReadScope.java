package io.halcyon.raftstorage.engine;

import io.halcyon.txn.participant.WouldBlockException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/// How the calling thread reads stores: blocking (the default), from memory only, or from a
/// snapshot. It belongs to the thread because that is what may or may not wait.
public final class ReadScope {
  /// The work of one cache-only scope, in iterator steps: a few milliseconds.
  private static final int STEPS_MAX = 8192;

  /// A task of the read pool that has read more is a large one.
  private static final int SMALL_BYTES = 256 << 10;

  private static final ThreadLocal<ReadScope> CURRENT = ThreadLocal.withInitial(ReadScope::new);

  /// A snapshot that all reads of a scope use.
  ///
  /// @param sequence of {@link NewestRows}, read before the snapshot was taken
  record View(Snapshot snapshot, ReadOptions options, long sequence) {}

  private boolean cacheOnly;
  private int stepsLeft;
  private @Nullable View view;

  // Of the read pool's task; null on other threads.
  private @Nullable Semaphore largeReads;
  private long bytes;

  private ReadScope() {}

  /// Runs `reads` so that they use memtables and caches only, and do bounded work. A store throws
  /// {@link WouldBlockException} for a read that needs more.
  public static <T extends @Nullable Object> T cacheOnly(Supplier<T> reads) {
    ReadScope scope = current();
    if (scope.cacheOnly) {
      return reads.get();
    }
    scope.cacheOnly = true;
    scope.stepsLeft = STEPS_MAX;
    try {
      return reads.get();
    } finally {
      scope.cacheOnly = false;
    }
  }

  /// Runs `reads` so that they may block, even inside {@link #cacheOnly}.
  public static <T> T blocking(Supplier<T> reads) {
    ReadScope scope = current();
    boolean outer = scope.cacheOnly;
    scope.cacheOnly = false;
    try {
      return reads.get();
    } finally {
      scope.cacheOnly = outer;
    }
  }

  /// Runs `reads`, which use no other store, on one snapshot. The caller is inside the gate.
  static <T> T onSnapshot(Database database, long sequence, Supplier<T> reads) {
    ReadScope scope = current();
    View outer = scope.view;
    Snapshot snapshot = database.snapshot();
    try (ReadOptions options = new ReadOptions()) {
      scope.view = new View(snapshot, options.setSnapshot(snapshot), sequence);
      return reads.get();
    } finally {
      scope.view = outer;
      database.release(snapshot);
    }
  }

  /// Runs a task that takes a permit once it has read much, and keeps it to its end.
  static void limited(Semaphore largeReads, Runnable task) {
    ReadScope scope = current();
    scope.largeReads = largeReads;
    scope.bytes = 0;
    try {
      task.run();
    } finally {
      scope.largeReads = null;
      if (scope.bytes > SMALL_BYTES) {
        largeReads.release();
      }
    }
  }

  /// Counts bytes that are copied to the heap; may wait for a permit.
  void copied(int length) {
    if (largeReads != null && !cacheOnly && bytes <= SMALL_BYTES) {
      bytes += Math.max(0, length);
      if (bytes > SMALL_BYTES) {
        largeReads.acquireUninterruptibly();
      }
    }
  }

  static ReadScope current() {
    return CURRENT.get();
  }

  boolean isCacheOnly() {
    return cacheOnly;
  }

  @Nullable View view() {
    return view;
  }

  /// Counts work against the budget of a cache-only scope.
  void charge(int steps) {
    if (cacheOnly) {
      if (stepsLeft < steps) {
        throw new WouldBlockException();
      }
      stepsLeft -= steps;
    }
  }
}
