package io.halcyon.core.memory;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/// A limit on the bytes that concurrent requests hold together. It allocates nothing: callers
/// reserve an estimate before they allocate, and release the same number afterwards.
///
/// A caller that holds a fixed size calls the pool directly. An owner whose size changes keeps a
/// {@link MemoryReservation}, which remembers how much to release.
///
/// Thread-safe and wait-free: a call is one atomic addition, or two if it is refused. Between those
/// two, other threads see the refused bytes as reserved, so a nearly full pool may refuse a request
/// that would fit. It never grants one that does not.
public final class MemoryPool {
  private static final AtomicLongFieldUpdater<MemoryPool> BYTES =
      AtomicLongFieldUpdater.newUpdater(MemoryPool.class, "bytes");

  private final long bytesMax;
  private final @Nullable MemoryPool parent;
  // The pool whose counter this one uses: itself, unless it is a view.
  private final MemoryPool shared;
  private final @Nullable MemoryAccount account;
  private volatile long bytes;

  public MemoryPool(long bytesMax) {
    this(bytesMax, null);
  }

  private MemoryPool(long bytesMax, @Nullable MemoryPool parent) {
    this.bytesMax = bytesMax;
    this.parent = parent;
    this.shared = this;
    this.account = null;
  }

  private MemoryPool(MemoryPool pool, MemoryAccount account) {
    this.bytesMax = pool.bytesMax;
    this.parent = pool.parent;
    this.shared = pool.shared;
    this.account = account;
  }

  /// Returns a pool whose limit is the JVM's maximum heap size divided by `divisor`.
  public static MemoryPool ofHeap(int divisor) {
    return ofHeap(divisor, Long.MAX_VALUE);
  }

  /// Like {@link #ofHeap(int)}, but the limit is at most `bytesMax`.
  public static MemoryPool ofHeap(int divisor, long bytesMax) {
    return new MemoryPool(Math.min(bytesMax, Runtime.getRuntime().maxMemory() / divisor));
  }

  /// Returns a pool whose bytes also count in this one. Only its own limit refuses its requests, so
  /// they take priority over this pool's other users.
  public MemoryPool newSubpool(long subpoolBytesMax) {
    return new MemoryPool(subpoolBytesMax, this);
  }

  /// Returns a view of this pool, with the same limit and counter. What is reserved through it also
  /// counts in `user`, which decides on each {@link #tryReserve}.
  public MemoryPool chargedTo(MemoryAccount user) {
    return new MemoryPool(this, user);
  }

  /// Returns an empty reservation in this pool.
  public MemoryReservation newReservation() {
    return new MemoryReservation(this);
  }

  public long bytesMax() {
    return bytesMax;
  }

  /// Returns the reserved bytes. They exceed the limit only through {@link #forceReserve}, or if an
  /// account allows it.
  public long bytes() {
    return shared.bytes;
  }

  /// Returns whether `count` more bytes would fit now, without reserving them.
  public boolean fits(long count) {
    return shared.bytes + count <= bytesMax;
  }

  /// Returns whether more than the limit is reserved.
  public boolean isExceeded() {
    return !fits(0);
  }

  /// Reserves `count` bytes if they fit, and returns whether it did.
  public boolean tryReserve(long count) {
    long free = bytesMax - BYTES.addAndGet(shared, count);
    if (account == null ? free < 0 : !account.tryAdd(count, free)) {
      BYTES.addAndGet(shared, -count);
      return false;
    }
    if (parent != null) {
      parent.forceReserve(count);
    }
    return true;
  }

  /// Reserves `count` bytes even beyond the limit, for memory that is already allocated or work
  /// that must make progress.
  ///
  /// @return the pool's reserved bytes, including these
  public long forceReserve(long count) {
    if (parent != null) {
      parent.forceReserve(count);
    }
    if (account != null) {
      account.add(count);
    }
    return BYTES.addAndGet(shared, count);
  }

  /// Releases `count` bytes that the caller has reserved.
  ///
  /// @return the bytes that remain reserved in the pool
  public long release(long count) {
    return forceReserve(-count);
  }
}
