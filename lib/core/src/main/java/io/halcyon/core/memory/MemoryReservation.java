package io.halcyon.core.memory;

/// The bytes that one owner, such as a statement or a session, holds in a {@link MemoryPool}.
///
/// One thread at a time may change it. Any thread may call {@link #bytes}.
public final class MemoryReservation {
  private final MemoryPool pool;
  private volatile long bytes;

  MemoryReservation(MemoryPool pool) {
    this.pool = pool;
  }

  public long bytes() {
    return bytes;
  }

  /// Reserves `count` more bytes if they fit in the pool, and returns whether it did.
  public boolean tryGrow(long count) {
    long before = bytes;
    if (!pool.tryReserve(count)) {
      return false;
    }
    bytes = before + count;
    return true;
  }

  /// Reserves `count` more bytes even beyond the pool's limit.
  public void forceGrow(long count) {
    forceResize(bytes + count);
  }

  /// Releases `count` of the reserved bytes.
  public void shrink(long count) {
    forceResize(bytes - count);
  }

  /// Grows or shrinks to `size` bytes, and returns whether it did. Shrinking always succeeds.
  ///
  /// @param guaranteedBytes the size up to which growing succeeds even if the pool is full, so that
  ///   owners that never release their memory cannot starve this one
  public boolean tryResize(long size, long guaranteedBytes) {
    if (size > bytes && size > guaranteedBytes) {
      return tryGrow(size - bytes);
    }
    forceResize(size);
    return true;
  }

  /// Grows or shrinks to `size` bytes, even beyond the pool's limit.
  public void forceResize(long size) {
    long before = bytes;
    // In this order, other threads never see bytes here that the pool does not count.
    if (size > before) {
      pool.forceReserve(size - before);
      bytes = size;
    } else if (size < before) {
      bytes = size;
      pool.release(before - size);
    }
  }

  /// Releases all reserved bytes. The reservation can grow again afterwards.
  public void releaseAll() {
    forceResize(0);
  }
}
