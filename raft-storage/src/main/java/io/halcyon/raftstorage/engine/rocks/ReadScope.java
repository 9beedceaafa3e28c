package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.txn.participant.WouldBlockException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/// The calling thread's read mode: blocking (the default), cache-only, or on a snapshot. The mode
/// is thread-local because whether a read may block depends on its thread.
public final class ReadScope {
  /// The work budget of one cache-only scope, in iterator steps. It amounts to a few milliseconds.
  private static final int STEPS_MAX = 8192;

  /// A read pool task that has read more than this counts as a large read.
  private static final int SMALL_BYTES = 256 << 10;

  private static final ThreadLocal<ReadScope> CURRENT = ThreadLocal.withInitial(ReadScope::new);

  /// A snapshot that all reads of a scope use.
  ///
  /// @param sequence of {@link NewestRows}, read before the snapshot was taken
  public record View(Snapshot snapshot, ReadOptions options, long sequence) {}

  private boolean cacheOnly;
  private int stepsLeft;
  private @Nullable View view;

  // The permits for large reads while a read pool task runs; null on other threads.
  private @Nullable Semaphore largeReads;
  private long bytes;
  private boolean sharing;
  // Created when the thread first shares an iterator, and then kept for its buffers.
  private @Nullable SharedIterator shared;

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

  /// Runs `reads` so that their cache-only scans share one iterator. The caller must return soon,
  /// because the iterator pins files and keeps its store from closing.
  public static void sharingIterator(Runnable reads) {
    ReadScope scope = current();
    boolean outer = scope.sharing;
    scope.sharing = true;
    try {
      reads.run();
    } finally {
      scope.sharing = outer;
      if (scope.shared != null) {
        scope.shared.close();
      }
    }
  }

  /// Returns the iterator that a scan may borrow now; null if there is none.
  @Nullable SharedIterator sharedIterator() {
    if (!sharing || !cacheOnly || view != null) {
      return null;
    }
    if (shared == null) {
      shared = new SharedIterator();
    }
    return shared;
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
  public static <T> T onSnapshot(Database database, long sequence, Supplier<T> reads) {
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

  /// Runs a task that acquires a permit once it becomes a large read, and holds the permit until it
  /// finishes.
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

  public static ReadScope current() {
    return CURRENT.get();
  }

  boolean isCacheOnly() {
    return cacheOnly;
  }

  public @Nullable View view() {
    return view;
  }

  /// Throws {@link WouldBlockException} in a cache-only scope. For work that is too long for one,
  /// even if its data is in memory.
  public static void requireBlocking() {
    if (current().cacheOnly) {
      throw new WouldBlockException();
    }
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
