package io.halcyon.rpc.memory;

import io.halcyon.core.tenant.Tenant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The memory that one request or stream has reserved in a {@link MessageMemoryPool}. It *uses*
/// some of the bytes that it holds, and can use the rest without waiting. A closed reservation
/// holds nothing. Its waits are refused, and its other requests succeed without reserving memory.
/// Thread-safe; never blocks.
public final class MessageReservation implements AutoCloseable {
  record Wait(long bytes, long untilNanos, Runnable granted, Runnable refused) {}

  private record Stall(long sinceNanos, Runnable evict) {}

  private final MessageMemoryPool pool;
  final Tenant tenant;

  // Guarded by the pool.
  long held;
  long used;
  List<Wait> waits = List.of();

  // Each flag is written before the other is read. So either the pool sees the reservation as
  // closed, or `close` sees that it must notify the pool. Most reservations never touch the pool.
  private volatile boolean touchedPool;
  private volatile boolean closed;

  private volatile boolean awaited;
  private volatile @Nullable Stall stall;

  MessageReservation(MessageMemoryPool pool, Tenant tenant) {
    this.pool = pool;
    this.tenant = tenant;
  }

  /// Reserves more bytes if the pool's queueing rules allow that now; returns whether it did.
  public boolean tryReserve(long bytes) {
    touchedPool = true;
    return pool.tryReserve(this, bytes);
  }

  /// Like {@link #tryReserve}, but waits until the bytes are available. The pool's timer calls
  /// exactly one of the two callbacks.
  ///
  /// @param untilNanos the deadline on the monotonic clock; with several concurrent waits, the
  ///   first one's deadline applies
  /// @param refused called when the deadline has passed or the reservation is closed
  public void reserveAsync(long bytes, long untilNanos, Runnable granted, Runnable refused) {
    touchedPool = true;
    pool.await(this, new Wait(bytes, untilNanos, granted, refused));
  }

  /// Like {@link #reserveAsync}, with a timeout of {@link MessageMemoryPool#DEFAULT_TIMEOUT}.
  public void reserveAsyncWithDefaultTimeout(long bytes, Runnable granted, Runnable refused) {
    reserveAsync(
        bytes, pool.nowNanos() + MessageMemoryPool.DEFAULT_TIMEOUT.toNanos(), granted, refused);
  }

  /// Reserves more bytes if they fit or the pool is empty, bypassing the queues. It is for callers
  /// that reject a request instead of waiting.
  public boolean tryReserveUnqueued(long bytes) {
    touchedPool = true;
    return pool.tryReserveUnqueued(this, bytes);
  }

  /// Reserves more bytes unconditionally, for memory that is already allocated. Other requests then
  /// wait longer.
  public void forceReserve(long bytes) {
    touchedPool = true;
    pool.use(this, bytes);
  }

  /// Marks all held bytes as unused, but keeps them for reuse.
  public void markUnused() {
    if (touchedPool) {
      pool.shrink(this, 0, Long.MAX_VALUE);
    }
  }

  /// Releases all but this many bytes.
  public void shrinkTo(long bytes) {
    if (touchedPool) {
      pool.shrink(this, bytes, bytes);
    }
  }

  /// Releases this many used bytes, and all unused bytes.
  public void release(long bytes) {
    synchronized (pool) {
      shrinkTo(Math.max(0, used - bytes));
    }
  }

  /// Marks that holders may be waiting for this request, for example for its lock, so it must not
  /// queue behind them.
  public void markAwaited() {
    awaited = true;
  }

  public boolean isAwaited() {
    return awaited;
  }

  /// Marks that the holder cannot progress until its peer reads or writes.
  ///
  /// @param evict makes the holder release its memory soon; the pool's timer calls it if the stall
  ///   lasts while other requests lack memory
  public void markStalled(Runnable evict) {
    if (touchedPool && stall == null) {
      stall = new Stall(pool.nowNanos(), evict);
    }
  }

  /// Marks that the peer has made progress.
  public void markProgress() {
    if (touchedPool) {
      stall = null;
    }
  }

  /// Returns whether new large requests in the pool would have to wait.
  public boolean isPoolUnderPressure() {
    return pool.isUnderPressure();
  }

  @Override
  public void close() {
    closed = true;
    if (touchedPool) {
      pool.close(this);
    }
  }

  public boolean isClosed() {
    return closed;
  }

  /// Returns the additional bytes that the reservation must hold in order to use `bytes` more.
  long shortfall(long bytes) {
    return closed ? 0 : Math.max(0, used + bytes - held);
  }

  long stalledNanos(long nowNanos) {
    Stall now = stall;
    return now == null ? 0 : nowNanos - now.sinceNanos;
  }

  void evict() {
    Stall now = stall;
    stall = null;
    if (now != null) {
      now.evict.run();
    }
  }
}
