package io.halcyon.router.kv;

import io.halcyon.core.failure.Failure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Bounds what is in flight through this router, by operations and by bytes; what does not fit is
/// shed at once rather than queued. Bulk work is shed first, then new requests; transactions under
/// way come last, since others wait for their locks. Thread-safe and lock-free.
public final class Admission {
  /// Shares of the bounds that may be in use for work of a kind to be admitted.
  private static final double BULK_SHARE = 0.5;

  private static final double NEW_SHARE = 0.875;

  private static final int BYTES_OF_A_PAUSE = 64 << 10;

  private final AdmissionConfig config;
  private final AtomicLong operations = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private volatile boolean closed;

  public Admission(AdmissionConfig config) {
    this.config = config;
  }

  /// Admits an operation, or says why not. Whoever was admitted calls {@link #release} once with
  /// the same size.
  ///
  /// @return null when admitted
  public @Nullable Failure admit(int size) {
    return admitNew(size, NEW_SHARE);
  }

  /// The same for what has time, such as a restore.
  public @Nullable Failure admitBulk(int size) {
    return admitNew(size, BULK_SHARE);
  }

  private @Nullable Failure admitNew(int size, double share) {
    if (closed) {
      return new Failure.Unavailable("the router is shutting down");
    }
    if (operations.get() >= share * config.operationsMax()) {
      return overloaded(operations.get() + " operations", size);
    }
    return bytes.get() >= share * config.bytesMax()
        ? overloaded(bytes.get() + " bytes", size)
        : admitUnderWay(size);
  }

  private Failure overloaded(String what, int size) {
    // To be refused costs as much as the request is long.
    Duration pause = config.retryAfter().multipliedBy(Math.max(1, size / BYTES_OF_A_PAUSE));
    return new Failure.Overloaded("the router has " + what + " in flight", pause);
  }

  /// Admits a part of something that is under way already: also at shutdown, so that it can end.
  ///
  /// @return null when admitted
  public @Nullable Failure admitUnderWay(int size) {
    if (operations.incrementAndGet() > config.operationsMax()) {
      operations.decrementAndGet();
      return overloaded(config.operationsMax() + " operations", size);
    }
    if (bytes.addAndGet(size) > config.bytesMax()) {
      release(size);
      return overloaded(config.bytesMax() + " bytes", size);
    }
    return null;
  }

  /// Gives the place of what was admitted back.
  public void release(int size) {
    bytes.addAndGet(-size);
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
    return bytes.get();
  }
}
