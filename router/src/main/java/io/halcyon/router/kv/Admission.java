package io.halcyon.router.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.memory.MemoryPool;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Limits the operations and bytes in flight through this router. Excess requests are shed at once,
/// not queued. Bulk work is shed first, then new requests. Transactions in progress are shed last,
/// because other transactions wait for their locks. Thread-safe and lock-free.
public final class Admission {
  /// The fractions of the limits below which each kind of work is admitted.
  private static final double BULK_FRACTION = 0.5;

  private static final double NEW_FRACTION = 0.875;

  private static final int BYTES_PER_RETRY_DELAY = 64 << 10;

  private final AdmissionConfig config;
  private final AtomicLong operations = new AtomicLong();
  private final MemoryPool memory;
  private volatile boolean closed;

  public Admission(AdmissionConfig config) {
    this.config = config;
    this.memory = new MemoryPool(config.bytesMax());
  }

  /// Admits a new operation. If it is admitted, the caller must call {@link #release} once with the
  /// same size.
  ///
  /// @return null if admitted, otherwise the failure
  public @Nullable Failure admit(int size) {
    return admitNew(size, NEW_FRACTION);
  }

  /// Like {@link #admit}, for low-priority work such as a restore.
  public @Nullable Failure admitBulk(int size) {
    return admitNew(size, BULK_FRACTION);
  }

  private @Nullable Failure admitNew(int size, double fraction) {
    if (closed) {
      return new Failure.Unavailable("the router is shutting down");
    }
    if (operations.get() >= fraction * config.operationsMax()) {
      return overloaded(operations.get() + " operations", size);
    }
    return memory.bytes() >= fraction * config.bytesMax()
        ? overloaded(memory.bytes() + " bytes", size)
        : admitInProgress(size);
  }

  private Failure overloaded(String what, int size) {
    // The cost of a rejection is proportional to the request's size.
    Duration retryAfter =
        config.retryAfter().multipliedBy(Math.max(1, size / BYTES_PER_RETRY_DELAY));
    return new Failure.Overloaded("the router has " + what + " in flight", retryAfter);
  }

  /// Admits a request of work that is already in progress. This also succeeds during shutdown, so
  /// that the work can finish.
  ///
  /// @return null if admitted, otherwise the failure
  public @Nullable Failure admitInProgress(int size) {
    if (operations.incrementAndGet() > config.operationsMax()) {
      operations.decrementAndGet();
      return overloaded(config.operationsMax() + " operations", size);
    }
    if (!memory.tryReserve(size)) {
      operations.decrementAndGet();
      return overloaded(config.bytesMax() + " bytes", size);
    }
    return null;
  }

  /// Releases the capacity of an admitted operation.
  public void release(int size) {
    memory.release(size);
    operations.decrementAndGet();
  }

  /// Admits nothing new from now on.
  public void close() {
    closed = true;
  }

  /// Returns how many operations are in flight.
  public long operations() {
    return operations.get();
  }

  /// Returns how many bytes of requests are in flight.
  public long bytes() {
    return memory.bytes();
  }
}
